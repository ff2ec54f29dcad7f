"""Plugins that HashiCorp's Vault has run, after a migration. That program must be on PATH or in $HASHICORP_VAULT."""

import pytest

from data.migrate import test_live_vault
from data.migrate.server import Server, Vault, migrate
from harness.client import Client
from harness.ports import free_port
from harness.program import Connection
from harness.releases import MARKS
from harness.waiting import eventually

from .databases import PuppetDatabase
from .puppets import revoke, root_of

pytestmark = MARKS
vault = test_live_vault.vault


class Installation:
    """A Vault with plugins that has stopped, and the servers that take its port. It stands for the current one."""

    def __init__(self, site, vault):
        self.site, self.port, self.root = site, free_port(), None
        self.snapshot, data = site.top / f"vault-{self.port}.snap", site.top / f"vault-{self.port}"
        data.mkdir()
        with Vault(vault, site.top, data, self.port, site.settings) as old:
            started = old.require("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
            self.keys, self.root = started["keys"], started["root_token"]
            old.unseal(self.keys)
            eventually(lambda: root_of(self).answer("POST", "cubbyhole/a", {"a": "b"}).status == 204, "Vault writes")
            self.fill()
            old.save_snapshot(self.snapshot, self.root)

    def connection(self, token, timeout):
        return Connection(self.port, token, timeout)

    def fill(self):
        self.engine = engine = self.site.puppet(self).enable()
        self.uuid = engine.read("process")["uuid"]
        engine.write("entries/a", value="of Vault")
        self.leases = {name: engine.issue(name) for name in ("renewed", "revoked")}
        self.method = self.site.puppet(self, "auth").enable()
        self.login = self.method.log_in(policies=["a"], internal_data={"user": "ada"})
        self.database = PuppetDatabase(self.site, self).register().connect()
        self.user = self.database.new_user()
        self.rotating = self.begin_rotations()
        self.versioned, self.pinned = self.site.puppet(self), self.site.puppet(self)
        for puppet in (self.versioned, self.pinned):
            for version in ("v1.0.0", "v2.0.0", "v3.0.0"):
                puppet.register(version=version, args=[version])
            puppet.mount(config={"plugin_version": "v1.0.0"})
        self.versioned.issue("abandoned")
        root_of(self).write(f"sys/plugins/pins/secret/{self.pinned.name}", version="v2.0.0")

    def begin_rotations(self):
        """The databases get their new passwords, but Vault does not learn that."""
        static, own = (PuppetDatabase(self.site, self).register().connect() for _ in range(2))
        static.write("static-roles/service", db_name="main", username="service", rotation_period="24h")
        for database, path in ((static, "rotate-role/service"), (own, "rotate-root/main")):
            database.orders["set password"] = {"fail": "no response"}
            database.answer("POST", path)
        return static, own

    def migrate(self, binary):
        """Returns the warnings, which come before the report."""
        self.data = self.site.top / f"coffer-{self.port}"
        done = migrate(binary, self.data, self.snapshot, self.keys)
        assert done.returncode == 0, done.stderr
        return done.stderr

    def start(self, binary):
        server = Server(binary, self.site.top, self.data, self.port, self.site.settings)
        self.site.servers.enter_context(server).unseal(self.keys)


class TestMigration:
    @pytest.fixture(scope="class")
    def moved(self, site, vault, binary):
        moved = Installation(site, vault)
        moved.warnings = moved.migrate(binary)
        for database in moved.rotating:
            database.orders.clear()
        moved.start(binary)
        return moved

    def test_the_programs_to_bring_are_named(self, site, moved):
        assert any(moved.engine.name in line and site.checksum in line for line in moved.warnings.splitlines())

    def test_the_catalog_is_kept(self, site, moved):
        entry = root_of(moved).read(moved.method.catalog_path)
        assert (entry["command"], entry["args"], entry["sha256"]) == ("puppet", ["auth"], site.checksum)

    def test_the_storage_is_kept(self, moved):
        assert moved.engine.read("entries/a") == {"value": "of Vault"}

    def test_the_uuid_is_kept(self, moved):
        assert moved.engine.read("process")["uuid"] == moved.uuid

    @pytest.mark.parametrize(("name", "version"), [("versioned", "v1.0.0"), ("pinned", "v2.0.0")])
    def test_a_mount_runs_its_version_or_the_pinned_one(self, moved, name, version):
        puppet = getattr(moved, name)
        assert puppet.calls("start", pid=puppet.pid())[0]["arguments"] == [version]

    def test_a_lease_is_renewed(self, moved):
        lease = moved.leases["renewed"]
        root_of(moved).write("sys/leases/renew", lease_id=lease["lease_id"])
        assert moved.engine.calls("renew", path="credentials/renewed", data=lease["data"])

    def test_a_lease_is_revoked(self, moved):
        lease = moved.leases["revoked"]
        assert revoke(root_of(moved), lease).status == 204
        (report,) = moved.engine.calls("revoke", path="credentials/revoked", data=lease["data"])
        assert report["secret"]["internal_data"] == {"account": "internal to the puppet"}

    def test_a_login_is_renewed_by_the_plugin(self, moved):
        Client(moved, moved.login["client_token"]).write("auth/token/renew-self")
        assert [each["auth"]["internal_data"] for each in moved.method.calls("renew", path="login")] == [
            {"user": "ada"}
        ]

    def test_a_login_is_revoked(self, moved):
        client = Client(moved, moved.login["client_token"])
        client.write("auth/token/revoke-self")
        client.is_refused("GET", "auth/token/lookup-self")

    def test_a_new_login_has_the_same_entity(self, moved):
        assert moved.method.log_in()["entity_id"] == moved.login["entity_id"]

    def test_a_database_user_is_renewed(self, moved):
        root_of(moved).write("sys/leases/renew", lease_id=moved.user["lease_id"])
        assert moved.database.calls("set expiry", name=moved.user["data"]["username"])

    def test_a_database_user_is_deleted(self, moved):
        revoke(root_of(moved), moved.user)
        assert moved.user["data"]["username"] not in moved.database.accounts

    def test_the_rotation_of_a_static_role_is_finished(self, moved):
        database = moved.rotating[0]
        password = database.accounts["service"]
        eventually(lambda: database.read("static-creds/service")["password"] == password, "the role has the password")

    def test_a_root_rotation_is_finished(self, moved):
        database = moved.rotating[1]
        assert database.accounts["admin"] != "first password"
        eventually(lambda: database.try_to_issue().status == 200, "the connection has the password")
