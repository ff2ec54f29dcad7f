"""What the server says about access must be what real requests get. COFFER_MODEL_SEED chooses other policies."""

import collections
import contextlib
import json
import os
import random
import subprocess

import pytest

from harness.client import Client
from harness.directory import ROOT, Directory
from harness.issuer import Issuer
from harness.waiting import HANG_LIMIT

SEED = int(os.environ.get("COFFER_MODEL_SEED", "1"))
SECRET = "secret/data/a"


@pytest.fixture
def root(server):
    return Client(server, server.root)


@pytest.fixture(scope="module")
def issuer(tmp_path_factory):
    with contextlib.closing(Issuer(tmp_path_factory.mktemp("issuer"))) as started:
        yield started


def rule(path, *capabilities, more=""):
    return f'path "{path}" {{ capabilities = {json.dumps(capabilities)} {more} }}\n'


def policy(root, name, *rules):
    root.write("sys/policies/acl/" + name, policy="".join(rules))
    return name


def enable(root, *types):
    for name in types:
        root.write("sys/auth/" + name, type=name)
    return {path[:-1]: mount["accessor"] for path, mount in root.read("sys/auth").items()}


def rows(answer):
    assert answer["complete"], answer["gaps"]
    return {row["id"] or row["path"]: row for row in answer["holders"]}


def who_can(root, path):
    return rows(root.read("sys/policies/who-can?path=" + path))


def sources(policies):
    return {one["name"]: {(s["kind"], s["name"]) for s in one["sources"] if s["kind"] != "token"} for one in policies}


def coffer(server, *arguments, text=None):
    environment = {"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root, "HOME": server.folder}
    command = [server.binary, "policy", *arguments]
    return subprocess.run(
        command, env=environment, input=text, capture_output=True, text=True, timeout=HANG_LIMIT, check=False
    )


def prepare_logins(root, issuer):
    """Returns for each role its fields, and the path and fields of a login."""
    key = subprocess.check_output(["openssl", "pkey", "-pubout", "-in", issuer.file], text=True)
    root.write("auth/jwt/config", jwt_validation_pubkeys=[key])
    local = {"local_validation": True, "disable_local_ca_jwt": True, "pem_keys": [key], "issuer": issuer.url}
    root.write("auth/kubernetes/config", kubernetes_host=issuer.url, **local)
    account = {"kubernetes.io": {"namespace": "shop", "serviceaccount": {"name": "web", "uid": "1"}}}
    return {
        "auth/userpass/users/ann": ({"password": "pa55"}, "auth/userpass/login/ann", {"password": "pa55"}),
        "auth/approle/role/job": (
            {"role_id": "job-id", "bind_secret_id": False, "secret_id_bound_cidrs": "127.0.0.1/32"},
            "auth/approle/login",
            {"role_id": "job-id"},
        ),
        "auth/jwt/role/staff": (
            {"role_type": "jwt", "user_claim": "sub", "bound_audiences": "a", "groups_claim": "groups"},
            "auth/jwt/login",
            {"role": "staff", "jwt": issuer.token(sub="bo", aud="a", groups=["outside"])},
        ),
        "auth/kubernetes/role/web": (
            {"bound_service_account_names": "web", "bound_service_account_namespaces": "shop", "audience": "a"},
            "auth/kubernetes/login",
            {"role": "web", "jwt": issuer.token(sub="system:serviceaccount:shop:web", aud="a", **account)},
        ),
    }


def requests_for(key):
    return {
        "read": ("GET", "secret/data/" + key, None),
        "update": ("POST", "secret/data/" + key, {"data": {}}),
        "delete": ("DELETE", "secret/data/" + key, None),
        "destroy": ("POST", "secret/destroy/" + key, {"versions": [1]}),
    }


@pytest.mark.parametrize("rounds", [6, pytest.param(60, marks=pytest.mark.long)])
def test_the_answers_agree_with_real_requests(root, issuer, rounds):
    accessors = enable(root, "userpass", "approle", "jwt", "kubernetes")
    logins, dice, seen = prepare_logins(root, issuer), random.Random(SEED), collections.Counter()
    requests = {}
    for key in ("ann/db", "shop/db", "bo/db"):
        root.write("secret/data/" + key, data={})
        requests["secret/data/" + key] = requests_for(key)
    # A route that needs sudo, and one with another name and other spellings.
    requests |= {path: {"read": ("GET", path, None)} for path in ("sys/audit", "sys/policy/P0")}
    paths = ["secret/*", "secret/data/*", "secret/+/shop/*", "secret/data/+/db", "secret/data/ann/db", "sys/*"]
    paths += ["sys/audit", "sys/policies/acl/p0", "sys/policy/*"]
    for method, value in [("userpass", "name"), ("jwt", "name"), ("kubernetes", "metadata.service_account_namespace")]:
        paths.append(f"secret/data/{{{{identity.entity.aliases.{accessors[method]}.{value}}}}}/*")
    names = [f"p{number}" for number in range(8)]
    outside = root.write("identity/group", name="outside", type="external")["id"]
    root.write("identity/group-alias", name="outside", mount_accessor=accessors["jwt"], canonical_id=outside)
    inner = root.write("identity/group", name="inner")["id"]
    root.write("identity/group", name="outer", member_group_ids=[inner, outside])

    def capabilities():
        return ["deny"] if dice.random() < 0.2 else dice.sample(["read", "update", "delete", "sudo"], 3)

    for number in range(rounds):
        for name in names:
            policy(root, name, *(rule(path, *capabilities()) for path in dice.sample(paths, 2)))
        for role, (fields, _, _) in logins.items():
            root.write(role, token_policies=dice.sample(names, 2), **fields)
        tokens = {role: root.request("POST", path, fields)["auth"] for role, (_, path, fields) in logins.items()}
        entities = [token["entity_id"] for token in tokens.values()]
        # In every other round identities add nothing, so that the row of a role is the whole truth.
        extra = number % 2
        for path in [f"entity/id/{id}" for id in entities] + [f"group/name/{name}" for name in ("outside", "outer")]:
            root.write("identity/" + path, policies=dice.sample(names, extra))
        root.write("identity/group/name/inner", member_entity_ids=dice.sample(entities, 2))

        with_tokens, real, held = {path: who_can(root, path) for path in requests}, {}, {}
        for role, token in tokens.items():
            client = Client(root.server, token["client_token"])
            for path, actions in requests.items():
                statuses = {action: client.answer(*request).status for action, request in actions.items()}
                assert set(statuses.values()) <= {200, 204, 403, 404}
                real[role, path] = {action for action, status in statuses.items() if status != 403}
                seen.update((path, status == 403) for status in statuses.values())
            own = client.read("auth/token/lookup-self")
            held[token["entity_id"]] = {*own["policies"], *own.get("identity_policies", [])}
            client.write("auth/token/revoke-self")

        # Without tokens, only its aliases tell what an entity gets.
        for path, actions in requests.items():
            answer = who_can(root, path)
            for role, token in tokens.items():
                wanted, where = real[role, path], (number, role, path)
                assert token["accessor"] not in answer
                for row in (with_tokens[path].get(token["accessor"], {}), answer.get(token["entity_id"], {})):
                    assert actions.keys() & row.get("allowed", []) == wanted, where
                row = answer.get(role, {"allowed": [], "possible": [], "conditions": []})
                if not extra and "jwt" in role and "template" in row["conditions"]:
                    assert wanted <= {*row["allowed"], *row["possible"]}, where
                elif not extra:
                    assert actions.keys() & row["allowed"] == wanted, where
        for id, wanted in held.items():
            assert sources(root.read("sys/policies/effective/" + id)["policies"]).keys() == wanted
        for name in names:
            holders = rows(root.read("sys/policies/holders/" + name))
            assert holders.keys() & held == {id for id in held if name in held[id]}
    everybody = rows(root.read("sys/policies/holders/default"))
    assert [everybody[id]["details"]["login_names"] for id in entities] == [["ann"], ["job"], ["bo"], ["shop/web"]]
    assert "job-id" not in json.dumps(everybody)
    assert len(seen) == 2 * len(requests), "each path must have been allowed and refused"


def test_a_directory_gives_certain_and_possible_policies(root, servers):
    directory = Directory()
    servers.callback(directory.remove)
    enable(root, "ldap")
    places = {"userdn": f"ou=people,{ROOT}", "userattr": "uid", "groupdn": f"ou=groups,{ROOT}"}
    root.write("auth/ldap/config", url=directory.url, token_policies="common", **places)
    root.write("auth/ldap/users/ann", policies="own", groups="local")
    root.write("auth/ldap/groups/local", policies="local")
    root.write("auth/ldap/groups/staff", policies=policy(root, "staff", rule(SECRET, "read")))
    token = root.request("POST", "auth/ldap/login/ann", {"password": "ann-pw"})["auth"]
    path = "sys/policies/effective/" + token["entity_id"]
    assert sorted(sources(root.read(path)["policies"])) == token["policies"]
    assert [one["id"] for one in root.read(path)["tokens"]] == [token["accessor"]]
    assert {"auth/ldap/groups/staff", token["entity_id"]} <= who_can(root, SECRET).keys()
    root.write("auth/token/revoke-accessor", accessor=token["accessor"])
    method = {("auth_method", "ldap/")}
    certain = {"common": method, "default": method, "own": {("user", "ann")}, "local": {("group_mapping", "local")}}
    assert sources(root.read(path)["policies"]) == certain
    assert sources(root.read(path)["possible_policies"]) == {"staff": {("group_mapping", "staff")}}


def test_every_type_of_auth_method_is_read(root, issuer):
    enable(root, *(name for name in root.read("sys/plugins/catalog")["auth"] if name != "token"))
    command = ["openssl", "req", "-x509", "-key", issuer.file, "-subj", "/CN=a"]
    roles = {
        "auth/aws/role/a": {"auth_type": "ec2", "bound_ami_id": "ami-1"},
        "auth/azure/role/a": {"bound_service_principal_ids": "a"},
        "auth/gcp/role/a": {"type": "iam", "bound_service_accounts": "*", "bound_projects": "a"},
        "auth/cert/certs/a": {"certificate": subprocess.check_output(command, text=True)},
        "auth/oidc/role/a": {"user_claim": "sub", "allowed_redirect_uris": issuer.url},
    }
    holders = {path: fields | {"token_policies": "team"} for path, fields in roles.items()} | {
        "auth/github/map/teams/a": {"value": "other, Team"},
        "auth/github/map/users/a": {"value": "team"},
        "auth/token/roles/glob": {"allowed_policies_glob": "te*"},
        "auth/token/roles/all-but": {"allowed_policies_glob": "*", "disallowed_policies": "other"},
        "auth/token/roles/choice": {"allowed_policies": "team,never"},
        "sys/emergency-access/a": {"policies": "team"},
    }
    policy(root, "team", rule(SECRET, "read"))
    policy(root, "never", rule(SECRET, "deny"))
    for path, fields in holders.items():
        root.write(path, **fields)
    root.write("auth/token/roles/not", allowed_policies_glob="*", disallowed_policies="team")
    root.write("auth/token/roles/none", disallowed_policies="other")
    assert rows(root.read("sys/policies/holders/TEAM")).keys() == holders.keys()
    assert who_can(root, SECRET).keys() == {*holders, root.read("auth/token/lookup-self")["accessor"]}


def test_says_what_depends_on_a_login_or_a_request(root):
    accessor = enable(root, "kubernetes")["kubernetes"]
    template = f"secret/data/{{{{identity.entity.aliases.{accessor}.metadata.service_account_namespace}}}}"
    policy(root, "own", rule(template, "read"))
    for name, namespaces in {"any": "*", "one": "a", "both": "a,b", "other": "b"}.items():
        bounds = {"bound_service_account_names": "*", "bound_service_account_namespaces": namespaces}
        root.write("auth/kubernetes/role/" + name, token_policies="own", **bounds)
    policy(root, "wrapped", rule(SECRET, "read", more="min_wrapping_ttl = 60"))
    id = root.write("identity/entity", name="wrapped", policies="wrapped")["id"]
    root.write("identity/entity-alias", name="two\nlines", canonical_id=id, mount_accessor=accessor)
    root.write("identity/entity", name="disabled", policies="wrapped", disabled=True)
    found = [row for row in who_can(root, SECRET).values() if row["kind"] != "token"]
    assert {row["name"]: (row["allowed"], row["possible"], row["conditions"]) for row in found} == {
        "any": ([], ["read"], ["template"]),
        "one": (["read"], [], []),
        "both": (["read"], [], ["template"]),
        "wrapped": (["read"], [], ["parameters"]),
    }
    assert root.read("sys/policies/who-can?path=sys/health")["open_to"] == "everybody"
    for path, error in {"secret/a": SECRET, "nowhere/a": "nothing is mounted", "a%00": "control"}.items():
        root.is_refused("GET", "sys/policies/who-can?path=" + path, status=400, error=error)
    printed = coffer(root.server, "who-can", SECRET).stdout
    assert "read?" in printed and 'service_account_namespaces=["a","b"]' in printed
    assert "auth/kubernetes/role/other" in coffer(root.server, "holders", "own").stdout
    assert "entity wrapped" in coffer(root.server, "effective", "wrapped").stdout
    root.write(f"identity/entity/id/{id}", name="entity_0123abcd")
    assert "entity two lines (entity_0123abcd)" in coffer(root.server, "effective", id).stdout
    assert coffer(root.server, "effective", "nobody@example.com").returncode == 2


def test_needs_sudo_and_names_nothing_that_is_denied(root):
    id = root.write("identity/entity", name="boss", policies="team")["id"]
    root.write("auth/token/create", policies=["team"])
    client = root.login("auth/token/create", policies=[policy(root, "asks", rule("sys/policies/*", "read"))])
    for path in ("holders/team", "effective/" + id, "who-can?path=" + SECRET):
        client.is_refused("GET", "sys/policies/" + path)
    denials = rule("identity/entity/name/boss", "deny"), rule("auth/token/accessors*", "deny")
    policy(root, "asks", rule("sys/policies/*", "read", "sudo"), *denials)
    holders = client.read("sys/policies/holders/team")["holders"]
    assert [(row["kind"], row.get("name"), row.get("id")) for row in holders] == [
        ("entity", None, None),
        ("token", None, None),
    ]
    client.is_refused("GET", "sys/policies/effective/" + id)


@pytest.mark.long
def test_a_list_that_is_cut_says_so(root):
    for _ in range(2001):
        root.write("auth/token/create", policies=["team"])
    result = coffer(root.server, "holders", "-format=json", "team")
    assert result.returncode == 2 and "Only 2000 of 2001" in result.stderr
    assert len(json.loads(result.stdout)["holders"]) == 2000


def findings(client, text):
    return [one["kind"] for one in client.write("sys/policies/check", policy=text, check_paths=True)["findings"]]


def test_finds_rules_that_cannot_match(root):
    root.write("sys/mounts/deep/pki", type="pki")
    for path, capabilities, expected in [
        ("secret/team/*", "read", "missing_data"),
        ("secret/team/*", "deny", "missing_data"),
        ("secret/{{identity.entity.name}}/*", "read", "missing_data"),
        ("secrets/data/*", "read", "no_mount"),
        ("auth/userpass/*", "read", "no_mount"),
        ("deep/pki/isue/+", "update", "no_route"),
        ("deep/pki/issue/web", "read", "unused_capability"),
        ("deep/pki/issue/web", "create", "unused_capability"),
        ("secret/data/team/*", "read list", "unused_capability"),
        ("a" * 600, "read", "unchecked"),
        ("deep/+/issue/w*", "create update", ""),
        ("deep/pki/roles", "list", ""),
        ("secret/metadata", "list", ""),
        ("secret/+/team/*", "read list", ""),
        ("{{identity.entity.name}}/data/a", "read", ""),
        ("sec*", "patch", ""),
        ("*", "create read update patch delete list sudo", ""),
    ]:
        assert findings(root, rule(path, *capabilities.split())) == expected.split(), path
    assert findings(root, rule(SECRET, "read") * 1001) == ["unchecked"]
    stranger = root.login("auth/token/create", policies=["default"])
    for path in ("secret/team/*", "secret/data/*", "secrets/*"):
        assert findings(stranger, rule(path, "read")) == ["unchecked"]
    assert coffer(root.server, "check", "-", text=root.read("sys/policies/acl/default")["policy"]).returncode == 0
    result = coffer(root.server, "check", "-", text=rule("secret/team/*", "read"))
    assert result.returncode == 2 and '"secret/data/team/*"' in result.stdout


def test_a_check_that_runs_out_of_time_says_once_where_it_ended(root):
    # Each rule is compared with all routes of all mounts, so the time ends in the middle of a rule.
    for number in range(30):
        root.write(f"sys/mounts/pki{number}", type="pki")
    text = rule("+/issue/" + "a" * 400, "update") * 1001
    [end] = root.write("sys/policies/check", policy=text, check_paths=True)["findings"]
    assert end["kind"] == "unchecked" and "and the later rules were not checked" in end["text"]


def test_an_explanation_mentions_the_missing_data(root):
    client = root.login("auth/token/create", policies=[policy(root, "team", rule("secret/team/*", "read"))])
    client.is_refused("GET", "secret/data/team/db")
    [id] = root.request("LIST", "sys/policies/explain")["data"]["keys"]
    assert 'line 1 of the policy "team" lacks "data/"' in coffer(root.server, "explain", "-request=" + id).stdout
    for path, has_hint in {SECRET: False, "secret/data/": False, "secret/a": True}.items():
        question = {"policies": "team", "operation": "read", "path": path}
        assert ("hint" in root.request("POST", "sys/policies/explain", question)["data"]) == has_hint
