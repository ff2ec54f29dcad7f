"""Before a restore, the server names the passwords that it has rotated since the snapshot."""

from harness.client import Client
from harness.directory import ROOT, Directory

from ..command_line import CommandLine
from .nodes import SNAPSHOT, ask

ROTATIONS = "sys/storage/raft/snapshot-rotations"
RESTORE = ["operator", "raft", "snapshot", "restore"]


def connect(root, database, mount, *names):
    """Each name is a connection with its own login, and has a static role."""
    url = f"postgresql://{{{{username}}}}:{{{{password}}}}@127.0.0.1:{database.port}/postgres?sslmode=disable"
    settings = {"plugin_name": "postgresql-database-plugin", "allowed_roles": "*", "connection_url": url}
    root.write(f"{mount.removesuffix('db')}sys/mounts/db", type="database")
    for name in names:
        database.query(f"create role {name} login superuser password 'first'; create role {name}_app login")
        root.write(f"{mount}/config/{name}", username=name, password="first", **settings)
        root.write(f"{mount}/static-roles/{name}", db_name=name, username=f"{name}_app", rotation_period="24h")


def test_the_command_names_what_was_rotated_since(servers, database, tmp_path):
    node, file = servers.start(extra='namespace_allowed_networks = ["127.0.0.1/32"]'), tmp_path / "a.snap"
    root, cli = Client(node, node.root), CommandLine(node)
    connect(root, database, "db", "earlier", "later", "never")
    root.write("db/rotate-root/earlier")
    file.write_bytes(ask(node, "GET", SNAPSHOT).body)
    assert cli.run(*RESTORE, file).stderr == ""

    root.write("db/rotate-root/later")
    root.write("db/rotate-role/later")
    root.write("db/config/later", allowed_roles="later")
    root.write("sys/namespaces/team")
    connect(root, database, "team/db", "tenant")
    assert root.read(ROTATIONS)["own_logins"] == ["db/config/earlier", "db/config/later"]
    done = cli.run(*RESTORE, file)
    named = [line.strip() for line in done.stderr.splitlines() if line.startswith("  ")]
    assert (done.returncode, done.stdout) == (0, "") and "locks it out" in done.stderr, done
    assert named == ["db/config/later", "db/static-roles/later", "team/db/static-roles/tenant"]


def test_directories_name_their_logins_and_accounts(server, request):
    directory, root = Directory(), Client(server, server.root)
    request.addfinalizer(directory.remove)
    deploy = f"uid=deploy,ou=services,{ROOT}"
    root.write("sys/mounts/ldap", type="ldap")
    root.write("ldap/config", url=directory.url, binddn=f"cn=vault,{ROOT}", bindpass="vault-pw")
    root.write("ldap/static-role/app", username="deploy", dn=deploy, rotation_period="24h")
    password = root.read("ldap/static-cred/app")["password"]
    root.write("sys/auth/ldap", type="ldap")
    root.write("auth/ldap/config", url=directory.url, binddn=deploy, bindpass=password, userdn=ROOT)
    assert root.read(ROTATIONS) == {"own_logins": [], "accounts": ["ldap/static-role/app"], "unknown": []}
    root.write("ldap/rotate-root")
    root.write("auth/ldap/config/rotate-root")
    root.write("auth/ldap/config", userattr="uid")
    assert root.read(ROTATIONS)["own_logins"] == ["auth/ldap/config", "ldap/config"]
    assert not any(root.read(ROTATIONS + "?since=2200-01-01T00:00:00Z").values())


def test_a_token_that_may_only_restore_does_so_with_one_use(servers, tmp_path):
    node, file = servers.start(), tmp_path / "a.snap"
    root = Client(node, node.root)
    root.write("sys/policies/acl/restorer", policy='path "sys/storage/raft/snapshot" { capabilities = ["update"] }')
    token = root.login("auth/token/create", policies=["restorer"], num_uses=1).token
    file.write_bytes(ask(node, "GET", SNAPSHOT).body)
    assert root.answer("GET", ROTATIONS + "?since=yesterday").status == 400
    done = CommandLine(node).run(*RESTORE, file, VAULT_TOKEN=token)
    assert done.returncode == 0 and "it is unknown whether passwords were rotated" in done.stderr, done
