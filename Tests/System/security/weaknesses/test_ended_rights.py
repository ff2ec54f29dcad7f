"""Rights end when the server learns of it."""

import contextlib
import subprocess

import pytest

from harness.client import Client
from harness.issuer import Issuer


@pytest.mark.parametrize("bound", [{}, {"groups": "ops"}])
def test_a_refused_login_ends_memberships(server, tmp_path, bound):
    root = Client(server, server.root)
    with contextlib.closing(Issuer(tmp_path)) as issuer:
        root.write("sys/auth/jwt", type="jwt")
        root.write("auth/jwt/config", oidc_discovery_url=issuer.url, default_role="r")
        role = {"role_type": "jwt", "user_claim": "sub", "groups_claim": "groups", "bound_audiences": "c"}
        root.write("auth/jwt/role/r", **role, bound_claims=bound)
        group = root.write("identity/group", type="external", policies="ops")["id"]
        accessor = root.read("sys/auth/jwt")["accessor"]
        alias = root.write("identity/group-alias", name="ops", mount_accessor=accessor, canonical_id=group)["id"]
        member = issuer.token(sub="ann", aud="c", groups=["ops"])
        ann = root.login("auth/jwt/login", jwt=member)

        def policies_after(**claims):
            root.is_refused("POST", "auth/jwt/login", {"jwt": issuer.token(sub="ann", **claims)}, 400, "")
            ann.write("auth/token/renew-self")
            return ann.read("auth/token/lookup-self").get("identity_policies")

        assert policies_after(aud="other") == policies_after(aud="c", exp=1) == ["ops"]
        assert policies_after(aud="c", _claim_names={"groups": "src1"}) == ["ops"]
        assert policies_after(aud="c", hasgroups=True) == ["ops"]
        assert not policies_after(aud="c")
        root.login("auth/jwt/login", jwt=member)
        root.request("DELETE", f"identity/group-alias/id/{alias}")
        assert not policies_after(aud="other")


def test_a_secret_id_ends_when_its_role_is_narrowed(server):
    root = Client(server, server.root)
    root.write("sys/auth/approle", type="approle")
    root.write("auth/approle/role/r", role_id="r", token_bound_cidrs="127.0.0.0/8")
    login = {"role_id": "r", "secret_id": "s"}
    root.write("auth/approle/role/r/custom-secret-id", secret_id="s", token_bound_cidrs="127.0.0.0/9")
    root.login("auth/approle/login", **login)
    root.write("auth/approle/role/r", token_bound_cidrs="127.0.0.0/24")
    root.is_refused("POST", "auth/approle/login", login, 400, "subset")


@pytest.mark.parametrize(
    ("words", "route"), [(["disable", "ci"], "sys/auth/ci"), (["move", "auth/ci", "auth/cd"], "sys/remount")]
)
def test_the_help_names_the_tokens_that_outlive_their_auth_method(server, words, route):
    def coffer(*arguments):
        environment = {"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root}
        return subprocess.check_output([server.binary, *arguments], env=environment, text=True)

    root, logins = Client(server, server.root), {}
    root.write("sys/auth/ci", type="userpass")
    for kind in ("service", "batch"):
        root.write(f"auth/ci/users/{kind}", password="p", token_type=kind)
        logins[kind] = root.login(f"auth/ci/login/{kind}", password="p")
    coffer("auth", *words)
    logins["service"].is_refused("GET", "auth/token/lookup-self")
    root.write("identity/entity/id/" + logins["batch"].read("auth/token/lookup-self")["entity_id"], disabled=True)
    logins["batch"].is_refused("GET", "auth/token/lookup-self")
    for text in (coffer("auth", words[0], "-help"), coffer("path-help", route)):
        assert "Batch tokens cannot be revoked" in text
