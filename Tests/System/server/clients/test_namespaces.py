"""Clients keep namespaces apart."""

import json

import pytest

from harness.people import person
from harness.waiting import eventually

READ = 'path "kv/data/*" { capabilities = ["read"] }'
FILES = """
group "staff" { member_entities = ["ann"] }
policy "dev" { policy = "path \\"nothing\\" { capabilities = [\\"read\\"] }" }
rate_limit "inner" {
  path = "team/inner/kv/"
  rate = 1000
}
namespace "team" {
  custom_metadata = { owner = "ann" }
  auth_method "kubernetes" { type = "kubernetes" }
  mount "kv" { type = "kv-v2" }
  app_defaults { kv_mount = "kv" }
  app "wiki" {
    generate "key" {}
  }
}
namespace "team" {
  namespace "inner" {
    mount "kv" { type = "kv-v2" }
    policy "dev" { policy = "path \\"kv/data/*\\" {\\n capabilities = [\\"read\\"]\\n}" }
    group "staff" {
      policies      = ["dev"]
      member_groups = ["../../staff"]
    }
  }
}
"""


@pytest.fixture(scope="module")
def ann(root):
    return person(root, "ann", "dev")


@pytest.fixture
def applied(root, ann, terminal):
    """The files are applied with the rights that the command itself names."""
    terminal.put("main.hcl", FILES)
    root.write("sys/policies/acl/files", policy=terminal.run("config", "apply", "-output-policy").stdout)
    terminal.run("config", "apply", who=root.login("auth/token/create", policies=["files"]))
    for namespace in ("team", "team/inner"):
        root.write(f"{namespace}/kv/data/x", data={"v": namespace})


def test_files_create_nested_namespaces_with_a_member_from_the_root(applied, root, ann, terminal):
    assert terminal.run("config", "plan").stdout == "No changes.\n"
    assert root.read("sys/namespaces/team")["custom_metadata"] == {"owner": "ann"}
    assert ann.read("team/inner/kv/data/x")["data"] == {"v": "team/inner"}
    ann.is_refused("GET", "team/kv/data/x")
    assert root.read("team/kv/data/wiki/config")["data"]["key"]
    assert "namespace: team\n" in terminal.run("app", "manifests", "team/wiki").stdout
    assert '["team/inner/"]' in terminal.run("config", "diagram").stdout


def test_an_export_makes_another_server_equal(applied, terminal, server):
    terminal.run("config", "export", "all")
    assert '["../../staff"]' in terminal.text("all/namespace-team.hcl")
    assert terminal.run("config", "plan", "-prune", "all").stdout == "No changes.\n"
    terminal.run("write", "identity/entity", "name=ann", VAULT_ADDR=server.url)
    terminal.run("config", "apply", "all", VAULT_ADDR=server.url, USERPASS_ANN_PASSWORD="correct-horse")
    terminal.run("config", "export", "again", VAULT_ADDR=server.url)
    assert terminal.text("again/namespace-team.hcl") == terminal.text("all/namespace-team.hcl")


def user_with(password):
    return (
        'auth_method "userpass" { type = "userpass" }\n'
        f'userpass_user "userpass" "bob" {{ password = "{password}" }}\n'
    )


def test_similar_namespaces_get_their_own_variables(terminal, server):
    def run(*words, **variables):
        return terminal.run(*words, VAULT_ADDR=server.url, **variables)

    codes = {"team-b": "2D", "team_b": "5F"}
    user = user_with("${env.FIRST}")
    terminal.put("main.hcl", "".join(f'namespace "{name}" {{\n{user}}}\n' for name in codes))
    run("config", "apply", FIRST="correct-horse")
    run("config", "export", "all")
    for name in codes:
        run("delete", f"{name}/auth/userpass/users/bob")
    passwords = {f"ns_team_{code}b__USERPASS_BOB_PASSWORD": f"password-of-{name}" for name, code in codes.items()}
    run("config", "apply", "all", **passwords)
    for name in codes:
        run("write", f"{name}/auth/userpass/login/bob", f"password=password-of-{name}")


def test_a_reference_is_relative_to_its_block(terminal, server):
    def run(*words, **options):
        return terminal.run(*words, VAULT_ADDR=server.url, **options)

    run("namespace", "create", "tenant")
    for prefix in ("", "tenant/"):
        run("write", f"{prefix}sys/mounts/store", "type=kv-v2")
    run("kv", "put", "store/db", "password=password-of-root")
    user = user_with("${kv.store/db#password}")
    terminal.put("main.hcl", f'{user}namespace "tenant" {{\n{user}}}\n')
    assert '"tenant/store/data/db"' in run("config", "apply", "-output-policy").stdout
    assert "no such secret. Nothing was changed" in run("config", "apply", status=1).stderr
    run("kv", "put", "-namespace=tenant", "store/db", "password=password-of-tenant")
    run("config", "apply")
    run("write", "auth/userpass/login/bob", "password=password-of-root")
    run("write", "tenant/auth/userpass/login/bob", "password=password-of-tenant")


def test_export_and_apply_skip_a_locked_namespace(terminal, server):
    def run(*words, **options):
        return terminal.run(*words, VAULT_ADDR=server.url, **options)

    inner = "".join(f'namespace "{name}" {{\n mount "of-{name}" {{ type = "kv" }}\n}}\n' for name in "ab")
    terminal.put("main.hcl", f'namespace "top" {{\n{inner}}}\n')
    run("config", "apply")
    run("namespace", "lock", "-namespace=top", "a")
    assert "namespaces: top/a/ (locked)" in run("config", "export", "all", status=2).stderr
    text = terminal.text("all/namespace-top.hcl")
    assert 'namespace "a" {}' in text and 'mount "of-b"' in text

    terminal.put("main.hcl", terminal.text("main.hcl").replace("of-", "new-"))
    for command, status in (("plan", 2), ("drift", 1), ("apply", 2)):
        assert "namespaces: top/a/ (locked)" in run("config", command, "main.hcl", status=status).stderr
    assert "new-b/" in run("secrets", "list", "-namespace=top/b").stdout


def test_a_tenant_exports_and_prunes_with_its_own_token(root, terminal):
    root.write("sys/namespaces/own")
    everything = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }'
    root.write("own/sys/policies/acl/admin", policy=everything)
    tenant = {"who": root.login("own/auth/token/create", policies=["admin"]), "VAULT_NAMESPACE": "own"}
    terminal.run("config", "export", "files", **tenant)
    root.write("own/sys/policies/acl/old", policy=READ)
    terminal.put("files/kv.hcl", 'mount "kv" { type = "kv" }')
    assert "1 to create, 0 to change, 1 to delete" in terminal.run("config", "apply", "-prune", **tenant).stdout
    assert "-namespace=root" in terminal.run("audit", "list", status=2, **tenant).stderr


def test_pruning_deletes_only_the_namespace_that_is_named(root, terminal):
    for path in ("sys/namespaces/p", "p/sys/namespaces/old"):
        root.write(path)
    terminal.put("main.hcl", 'namespace "p" {\n namespace "new" {}\n}')
    for flags in ([], ["-allow-destroy=sys/namespaces/old"]):
        plan = terminal.run("config", "apply", "-prune", *flags, status=1).stdout
        assert "-allow-destroy=p/sys/namespaces/old" in plan
    assert root.request("LIST", "p/sys/namespaces")["data"]["keys"] == ["old/"]
    terminal.run("config", "apply", "-allow-destroy=p/sys/namespaces/old")
    assert root.request("LIST", "p/sys/namespaces")["data"]["keys"] == ["new/"]


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ('namespace "a/b" {}', "cannot be the name of a namespace"),
        ('namespace "root" {}', "cannot be the name of a namespace"),
        ('namespace "a" { seal = "x" }', 'has no field "seal"'),
        ('namespace "a" {\n rate_limit "x" {}\n}', "main.hcl:2: rate_limit must be outside"),
        ('namespace "a" {}\nmount "a/kv" { type = "kv" }', "overlaps"),
        ('namespace "a" { custom_metadata = { a = "b" } }\n' * 2, "already sets the fields"),
    ],
)
def test_mistakes_in_files_are_refused(terminal, text, error):
    terminal.put("main.hcl", text)
    assert error in terminal.run("config", "plan", status=1).stderr


def test_policy_commands_keep_equal_names_apart(applied, root, ann, terminal):
    cases = [
        {"policies": [policy], "namespace": namespace, "operation": "read", "path": "kv/data/x", "expect": expect}
        for policy, namespace, expect in (
            ("team/inner/:dev", "team/inner", "allow"),
            ("team/inner/:dev", "team", "deny"),
            ("dev", "team/inner", "deny"),
        )
    ]
    terminal.put("cases.json", json.dumps({"cases": cases}))
    assert "3 checks, 0 failed" in terminal.run("policy", "test", "-server", "cases.json").stdout
    explained = terminal.run("policy", "explain", "-ns=team/inner", "-policy=dev", "read", "kv/data/x").stdout
    assert "of the request: team/inner/" in explained and "team/inner/:dev, line 1" in explained

    root.write("sys/audit/file", type="file", options={"file_path": str(terminal.folder / "audit.log")})
    for client in (ann, root.login("team/inner/auth/token/create", policies=["dev"])):
        client.read("team/inner/kv/data/x")
    root.request("DELETE", "sys/audit/file")
    terminal.put("other", READ.replace("kv/", "other/"))
    simulate = ("policy", "simulate", "-audit=audit.log", "-server", "-format=json")
    assert json.loads(terminal.run(*simulate, "-policy=dev=other").stdout)["unchanged"] == 2
    denied = json.loads(terminal.run(*simulate, "-policy=team/inner/:dev=other", status=2).stdout)["denied"]
    assert [change["path"] for change in denied] == ["team/inner/kv/data/x"] * 2


def test_the_agent_hears_of_changes_below_the_namespace_of_its_login(applied, root, terminal):
    root.write("sys/policies/acl/agent", policy='path "team/*" { capabilities = ["read"] }')
    who = root.login("auth/token/create", policies=["agent"])
    terminal.agent(who, {"outer": "kv/x", "inner": "inner/kv/x"}, vault={"namespace": "team"})

    def arrives(*values):
        eventually(lambda: (terminal.text("outer"), terminal.text("inner")) == values, "the files are current")

    arrives("team", "team/inner")
    # The start of the stream can bring the first change without an event.
    for value in ("second", "third"):
        for namespace in ("team", "team/inner"):
            root.write(f"{namespace}/kv/data/x", data={"v": namespace + value})
        arrives("team" + value, "team/inner" + value)


def test_the_agent_refuses_a_secret_id_that_a_neighbour_has_wrapped(root, terminal):
    role = "auth/approle/role/web"
    files = {"role_id_file_path": "role", "secret_id_file_path": "secret"}
    settings = files | {"secret_id_response_wrapping_path": f"{role}/custom-secret-id"}
    method = {"type": "approle", "namespace": "home", "exit_on_err": True, "config": settings}
    login = {"method": method, "sink": [{"type": "file", "config": {"path": "token"}}]}
    terminal.put("agent.json", json.dumps({"exit_after_auth": True, "auto_auth": login}))
    terminal.put("role", "web")
    for name, status in (("home", 0), ("thief", 1)):
        root.write(f"sys/namespaces/{name}")
        root.write(f"{name}/sys/auth/approle", type="approle")
        root.write(f"{name}/{role}", role_id="web")
        answer = root.request(
            "POST", f"{name}/{role}/custom-secret-id", {"secret_id": "stolen"}, [("X-Vault-Wrap-TTL", "60")]
        )
        terminal.put("secret", answer["wrap_info"]["token"])
        done = terminal.run("agent", "-config=agent.json", status=status)
    assert f"made at thief/{role}" in done.stdout + done.stderr


def test_the_proxy_caches_and_revokes_by_namespace(root, terminal):
    for name in ("left", "right"):
        root.write(f"sys/namespaces/{name}")
        root.write(f"{name}/sys/mounts/pki", type="pki")
        root.write(f"{name}/pki/root/generate/internal", common_name="CA", key_type="ec", ttl="48h")
        root.write(f"{name}/pki/roles/web", allow_any_name=True, key_type="ec", ttl="1h", generate_lease=True)
    proxy = terminal.proxy(root)

    def lease(name):
        answer = proxy.request("POST", "/v1/pki/issue/web", {"common_name": "web"}, [("X-Vault-Namespace", name)])
        return answer.json["lease_id"]

    left, right = lease("left"), lease("right")
    assert left != right and lease("left") == left
    assert proxy.request("PUT", "/v1/left/sys/leases/revoke-prefix/pki", {}).status < 300
    assert lease("left") != left and lease("right") == right


def test_a_tenants_revocation_leaves_the_roots_leases_in_the_proxy(root, terminal):
    root.write("sys/mounts/ca", type="pki")
    root.write("ca/root/generate/internal", common_name="CA", key_type="ec", ttl="48h")
    root.write("ca/roles/web", allow_any_name=True, key_type="ec", ttl="1h", generate_lease=True)
    root.write("sys/namespaces/revoker")
    proxy = terminal.proxy(root)

    def lease():
        return proxy.request("POST", "/v1/ca/issue/web", {"common_name": "web"}).json["lease_id"]

    first = lease()
    assert proxy.request("PUT", "/v1/revoker/sys/leases/revoke-prefix/ca", {}).status < 300
    assert lease() == first


def test_a_misspelled_namespace_is_not_taken_for_a_missing_secret(root, terminal):
    root.write("sys/namespaces/research")
    assert "namespace not found" in terminal.run("kv", "get", "-namespace=reserch", "kv/x", status=2).stderr
