"""The test of a client's secret, with the real programs."""

from pathlib import Path

import pytest

from harness.authentik import Authentik
from harness.providers import Gitea, Keycloak

from .mount import Mount

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]

REDIRECT_URIS = [Authentik.REDIRECT_URI]


def tells_secrets_apart(server, provider, issuer, client_id, secret, replace_secret):
    mount = Mount(server, "oidc")
    settings = {"oidc_discovery_url": issuer, "oidc_client_id": client_id, "default_role": "people"}
    settings["oidc_discovery_ca_pem"] = Path(provider.tls.authority).read_text()
    mount.root.write("sys/auth/oidc", type="oidc")
    mount.root.write("auth/oidc/role/people", user_claim="sub", allowed_redirect_uris=REDIRECT_URIS)
    assert mount.write(**settings, oidc_client_secret="null").startswith("200 oidc_client_secret is stored, but logins")
    assert mount.write(**settings, oidc_client_secret=secret) == "204"
    assert mount.write(oidc_client_secret="typo").startswith("400 the provider refuses")
    mount.bring_made_up_code()
    assert mount.checks()["client"] == "ok" and mount.problems() == []

    secret = replace_secret()
    # Both providers refuse the client before they look at the code.
    mount.bring_made_up_code()
    mount.await_failure()
    assert mount.write(oidc_client_secret=secret) == "204"
    mount.await_recovery()


def test_keycloak(server, tmp_path):
    with Keycloak(tmp_path).start() as keycloak:
        client = {"id": "coffer", "clientId": "coffer", "secret": "a&b: c+d", "redirectUris": REDIRECT_URIS}
        keycloak.administer("realms", {"realm": "home", "enabled": True, "clients": [client]})

        def replace_secret():
            return keycloak.administer("realms/home/clients/coffer/client-secret", {"type": "secret"})["value"]

        issuer = f"https://127.0.0.1:{keycloak.port}/realms/home"
        tells_secrets_apart(server, keycloak, issuer, "coffer", client["secret"], replace_secret)


def test_gitea(server, tmp_path):
    with Gitea(tmp_path).start() as gitea:
        fields = {"name": "coffer", "redirect_uris": REDIRECT_URIS, "confidential_client": True}
        client = gitea.ask("user/applications/oauth2", fields)

        def replace_secret():
            return gitea.ask(f"user/applications/oauth2/{client['id']}", fields, "PATCH")["client_secret"]

        issuer = f"https://127.0.0.1:{gitea.port}"
        tells_secrets_apart(server, gitea, issuer, client["client_id"], client["client_secret"], replace_secret)
