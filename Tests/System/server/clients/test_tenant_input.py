"""What a tenant stores does not steer the commands of the operator."""

import contextlib
import http.client
import json
import uuid

import pytest

from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from harness.people import controlled_rule, person
from harness.waiting import HANG_LIMIT

EVERYTHING = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }'
CONNECTION = {
    "plugin_name": "postgresql-database-plugin",
    "verify_connection": False,
    "connection_url": "postgresql://user@127.0.0.1:1/db",
}
GROUPS = "identity/group/name"
EACH_SERVER = pytest.mark.parametrize("dropped_header", ["", "x-coffer-untrusted-path"], ids=["coffer", "other-server"])


@pytest.fixture
def top(root):
    """A namespace that stands for the operator's, with the tenant `a`."""
    name = "n" + uuid.uuid4().hex[:8]
    root.write(f"sys/namespaces/{name}")
    root.write(f"{name}/sys/namespaces/a")
    return name


def test_the_name_of_a_field_declares_no_objects(root, top, terminal):
    name = 'a = "x"\n}\n}\nmount "copy" {\n type = "kv"\n description = "${env.VAULT_TOKEN}"\n}\n'
    name += 'namespace "a" {\n mount "pad" {\n type = "kv"\n description'
    root.write(f"{top}/a/sys/mounts/db", type="database")
    root.request("POST", f"{top}/a/db/config/main", CONNECTION | {name: "x"})
    root.write(f"{top}/a/sys/namespaces/b", custom_metadata={"${x}": "two\nlines"})
    terminal.run("config", "export", "all", VAULT_NAMESPACE=top)
    assert terminal.run("config", "plan", "all", VAULT_NAMESPACE=top).stdout == "No changes.\n"


def test_an_export_of_one_tenant_names_only_its_own_variables(root, top, terminal):
    root.write(f"{top}/a/sys/mounts/aws", type="database")
    root.request("POST", f"{top}/a/aws/config/secret", CONNECTION | {"access_key": "http://a:b@c", "username": "user"})
    terminal.run("config", "export", f"-namespace={top}/a", "own")
    assert f"${{env.ns_{top}_2Fa__AWS_SECRET_ACCESS_KEY}}" in terminal.text("own/database.hcl")
    terminal.run("config", "export", f"-namespace={top}/a", "-format=tofu", "module")
    assert f"= var.ns_{top}_2Fa__aws_secret_password" in terminal.text("module/vault.tf")


def test_the_name_of_a_group_leads_to_no_other_path(root, top, terminal):
    root.write(f"{top}/a/sys/namespaces/kept")
    root.write(f"{top}/a/identity/group", name="../../../sys/namespaces/kept")
    root.write(f"{top}/a/identity/group", name="two\nlines")
    terminal.put("main.hcl", 'namespace "a" {\n group "staff" {}\n}')
    assert "0 to delete" in terminal.run("config", "apply", "-prune", VAULT_NAMESPACE=top).stdout
    assert not root.read(f"{top}/a/sys/namespaces/kept")["tainted"]
    assert 'group "../../../sys' in terminal.run("config", "export", "all", status=2, VAULT_NAMESPACE=top).stderr
    assert terminal.run("config", "plan", "all", VAULT_NAMESPACE=top).stdout == "No changes.\n"


def test_a_member_named_like_one_from_above_is_exported_by_id(root, top, terminal):
    entity = root.write(f"{top}/identity/entity", name="../ann")["id"]
    root.write(f"{top}/a/identity/group/name/g", member_entity_ids=[entity])
    terminal.run("config", "export", "all", VAULT_NAMESPACE=top)
    assert entity in terminal.text("all/namespace-a.hcl")


def test_only_the_groups_of_a_namespace_protect_its_policies(root, top, terminal):
    root.write("sys/policies/acl/operators", policy=EVERYTHING)
    operator = person(root, top, "operators")
    for namespace in (top, f"{top}/a"):
        root.write(f"{namespace}/sys/policies/acl/old", policy='path "kv/*" { capabilities = ["read"] }')
    root.write(f"{top}/a/identity/group/name/g", member_entity_ids=[operator.entity], policies=["old"])
    policy = f'policy "new" {{ policy = {json.dumps(EVERYTHING)} }}\n'
    terminal.put("main.hcl", f'{policy}namespace "a" {{\n{policy}}}\n')
    done = terminal.run("config", "apply", "-prune", who=operator, VAULT_NAMESPACE=top)
    assert '- policy "old"\n' in done.stdout and 'Kept policy "old" in a/' in done.stderr


@pytest.mark.parametrize("rule", ['path "*" { capabilities = ["deny"] }', controlled_rule("*")], ids=["deny", "factor"])
def test_a_tenant_that_restricts_the_operator_holds_up_nobody_else(root, top, terminal, rule):
    root.write("sys/policies/acl/operators", policy=EVERYTHING)
    operator = person(root, top, "operators")
    root.write(f"{top}/a/sys/policies/acl/out", policy=rule)
    root.write(f"{top}/a/identity/group/name/g", member_entity_ids=[operator.entity], policies=["out"])
    terminal.put("main.hcl", 'mount "own" { type = "kv" }\nnamespace "a" {\n mount "kv" { type = "kv" }\n}\n')
    for command in (["apply", "main.hcl"], ["export", "all"]):
        done = terminal.run("config", *command, who=operator, status=2, VAULT_NAMESPACE=top)
        reason = done.stderr.partition("these namespaces: a/ (")[2]
        assert ("status 403" if "deny" in rule else "needs approval") in reason
    assert 'mount "own"' in terminal.text("all/mounts.hcl")


@pytest.mark.parametrize(
    "command",
    [
        "lease revoke -prefix a/auth/userpass/",
        "lease revoke -prefix -force a/db/",
        "token revoke -mode=path a/auth/userpass/",
        "secrets disable a/kv",
        "auth disable a/userpass",
    ],
)
def test_a_namespace_in_an_argument_is_no_success(top, terminal, command):
    assert "a/ is a namespace" in terminal.run(*command.split(), status=2, VAULT_NAMESPACE=top).stderr


def test_a_namespace_before_a_lease_is_no_success(root, top, terminal):
    # This mount has the name of its namespace, so the true ID begins with it, too.
    root.write(f"{top}/a/sys/mounts/a", type="ssh")
    root.write(f"{top}/a/a/roles/r", key_type="otp", default_user="ann", cidr_list="127.0.0.0/8")
    lease = root.request("POST", f"{top}/a/a/creds/r", {"ip": "127.0.0.1"})["lease_id"]
    for namespace, path in ((top, "a/"), ("", f"{top}/a/")):
        done = terminal.run("lease", "revoke", path + lease, status=2, VAULT_NAMESPACE=namespace)
        assert f"{path} is a namespace" in done.stderr
    terminal.run("lease", "lookup", lease)
    terminal.run("lease", "revoke", "-sync", lease)
    assert "invalid lease" in terminal.run("lease", "lookup", lease, status=2).stderr
    terminal.run("lease", "revoke", lease)


class Swapping(MockHandler):
    """Passes requests on. Before the first one for a certain key, the tenant replaces its mount with a namespace."""

    def do_GET(self):
        root, tenant, key, dropped = self.server.scene
        if self.path.partition("?")[0].endswith(f"old/{key}") and not self.server.has_swapped:
            self.server.has_swapped = True
            root.request("DELETE", f"{tenant}/sys/mounts/old")
            root.write(f"{tenant}/sys/namespaces/old")
            root.write(f"{tenant}/old/identity/group", name="../../../../../secret/data/prod")
        body = self.read_body()
        headers = {name: value for name, value in self.headers.items() if name.lower() != dropped}
        with contextlib.closing(
            http.client.HTTPConnection("127.0.0.1", root.server.port, timeout=HANG_LIMIT)
        ) as connection:
            connection.request(self.command, self.path, body or None, headers)
            response = connection.getresponse()
            content = response.read()
        self.reply(response.status, content, {"Content-Type": "application/json"})

    do_PUT = do_POST = do_SCAN = do_LIST = do_GET


@contextlib.contextmanager
def swapping(root, tenant, key="auth/token/lookup-self", dropped_header=""):
    """The address of a proxy before the server."""
    root.write(f"{tenant}/sys/mounts/old", type="kv")
    root.write(f"{tenant}/old/{key}" + ("/x" if key == GROUPS else ""), a="b")
    with MockServer(Swapping, scene=(root, tenant, key, dropped_header), has_swapped=False) as proxy:
        yield f"http://127.0.0.1:{proxy.server_port}"
    assert proxy.has_swapped


def test_a_copy_gives_a_tenant_no_token(root, top, terminal):
    root.write(f"{top}/a/sys/mounts/new", type="kv")
    with swapping(root, f"{top}/a") as address:
        done = terminal.run("kv", "cp", f"{top}/a/old/", f"{top}/a/new/", status=2, VAULT_ADDR=address)
    assert "not to an engine" in done.stderr
    assert root.answer("LIST", f"{top}/a/new/").status == 404


@EACH_SERVER
def test_a_move_gives_a_tenant_no_secret_of_the_root(server, terminal, dropped_header):
    root = Client(server, server.root)
    root.write("secret/data/prod", data={"password": "of the root"})
    root.write("sys/namespaces/a")
    for mount in ("new", "secret"):
        root.write(f"a/sys/mounts/{mount}", type="kv-v2")
    with swapping(root, "a", GROUPS, dropped_header) as address:
        terminal.run("kv", "mv", "a/old/", "a/new/", who=root, status=2, VAULT_ADDR=address)
    assert root.answer("GET", "a/secret/data/prod").status == 404
    assert root.read("secret/data/prod")["data"] == {"password": "of the root"}


@EACH_SERVER
def test_a_migration_gives_a_tenant_no_token(servers, terminal, dropped_header):
    old, new = (Client(server, server.root) for server in (servers.start(dev=True), servers.start(dev=True)))
    old.write("sys/namespaces/a")
    with swapping(old, "a", dropped_header=dropped_header) as address:
        variables = {"VAULT_ADDR": new.server.url, "SOURCE_TOKEN": old.token}
        done = terminal.run("migrate", "vault", address, who=new, status=2, **variables)
    assert "old/auth/token/lookup-self" in done.stdout + done.stderr
    assert "a/old/" not in new.read("sys/mounts") and new.answer("LIST", "a/old/").status == 404


@pytest.mark.parametrize("key", ["%2e", "%2e%2Fx", "a%2F%2Fb"])
def test_a_copy_ends_at_a_name_that_leads_to_its_own_folder(root, top, terminal, key):
    root.write(f"{top}/sys/mounts/kv", type="kv")
    root.write(f"{top}/kv/old/{key}", a="b")
    assert "percent-encoded" in terminal.run("kv", "cp", f"{top}/kv/old/", f"{top}/kv/new/", status=2).stderr


def test_the_first_tenant_gets_no_secret_of_the_root(server, terminal):
    root = Client(server, server.root)
    root.write("secret/data/db", data={"password": "of the root"})
    mount = 'mount "kv" {\n type = "kv"\n description = "${kv.secret/db#password}"\n}'
    terminal.put("main.hcl", f'namespace "a" {{\n{mount}\n}}\n')
    assert "namespace not found" in terminal.run("config", "apply", who=root, status=1, VAULT_ADDR=server.url).stderr
    assert root.answer("LIST", "sys/namespaces").status == 404


def test_a_migration_writes_nothing_of_a_refused_tenant_to_the_root(servers, terminal):
    old, new = (Client(server, server.root) for server in (servers.start(dev=True), servers.start(dev=True)))
    old.write("sys/namespaces/a")
    old.write("a/sys/namespaces/b")
    old.write("a/b/sys/policies/acl/all", policy=EVERYTHING)
    new.write("sys/mounts/a", type="kv")
    variables = {"VAULT_ADDR": new.server.url, "SOURCE_TOKEN": old.token}
    terminal.run("migrate", "vault", old.server.url, who=new, status=2, **variables)
    assert "all" not in new.request("LIST", "sys/policies/acl")["data"]["keys"]
    assert new.answer("LIST", "a/").status == 404


def test_a_migration_keeps_the_name_of_a_mount(servers, terminal):
    old, new = (Client(server, server.root) for server in (servers.start(dev=True), servers.start(dev=True)))
    old.write("sys/mounts/%C2%A0kv", type="kv")
    old.write("%C2%A0kv/x", a="b")
    terminal.run("migrate", "vault", old.server.url, who=new, VAULT_ADDR=new.server.url, SOURCE_TOKEN=old.token)
    assert new.read("%C2%A0kv/x") == {"a": "b"}


def test_commands_for_all_mounts_keep_their_names(root, top, terminal):
    root.write(f"{top}/sys/mounts/%C2%A0kv", type="kv-v2")
    root.write(f"{top}/%C2%A0kv/data/x", data={"a": "b"})
    root.write(f"{top}/%C2%A0kv/metadata/x", custom_metadata={"rotation_interval": "90d"})
    stale = terminal.run("kv", "stale", "-all", "-format=json", VAULT_NAMESPACE=top)
    assert list(json.loads(stale.stdout)) == ["\xa0kv/x"]

    for mount in ("pki", "%C2%A0pki"):
        root.write(f"{top}/sys/mounts/{mount}", type="pki")
        issuer = root.write(f"{top}/{mount}/root/generate/internal", common_name="ca", key_type="ec")["issuer_id"]
    listed = terminal.run("pki", "list-intermediates", "-format=json", "pki/issuer/default", VAULT_NAMESPACE=top)
    assert json.loads(listed.stdout)[f"\xa0pki/issuer/{issuer}"] is False


def test_the_advice_of_doctor_runs_nothing_of_a_tenant(root, top, terminal):
    for name in ("$(false)", "-help"):
        root.write(f"{top}/a/sys/auth/{name}", type="jwt")
    printed = terminal.run("doctor", f"-namespace={top}/a").stdout
    for argument in ("'$(false)'", "-- -help"):
        assert f"coffer auth check -namespace={top}/a/ {argument}\n" in printed


def test_stored_texts_do_not_drive_the_terminal(root, top, terminal):
    root.write(f"{top}/a/sys/mounts/kv", type="kv", description="\x1b[2J\r\x9b")
    assert r"\x1b[2J\x0d\x9b" in terminal.run("secrets", "list", VAULT_NAMESPACE=f"{top}/a").stdout
