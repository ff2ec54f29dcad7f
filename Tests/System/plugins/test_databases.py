"""Database plugins: dynamic users, static roles, root rotation and failures."""

import json
import time
from concurrent import futures

import pytest

from harness.waiting import eventually

from .databases import PuppetDatabase
from .puppets import await_end, error_of, has_lease, is_running, revoke


@pytest.fixture(scope="module")
def shared(site, node):
    return PuppetDatabase(site, node).register().connect(port=5, hosts=["a", "b"], options={"tls": True})


@pytest.fixture
def database(site, node):
    return PuppetDatabase(site, node).register().connect()


def pid_of(database):
    return database.calls("create user", name=database.new_user()["data"]["username"])[0]["pid"]


class TestConnections:
    def test_the_plugin_gets_its_fields_with_their_types(self, shared):
        fields = {"port": 5, "hosts": ["a", "b"], "options": {"tls": True}}
        assert shared.calls("connect")[0]["config"] == fields | {"username": "admin", "password": "first password"}

    def test_its_fields_are_not_called_ignored(self, shared):
        answer = shared.try_to_connect("own", region="eu")
        assert (answer.status, answer.headers.get("x-coffer-warning")) == (204, None)

    def test_what_the_plugin_adds_is_stored(self, shared):
        assert shared.read("config/main")["connection_details"]["flavour"] == "default"

    def test_the_password_is_not_shown(self, shared):
        assert "first password" not in json.dumps(shared.read("config/main"))

    def test_a_wrong_password_is_refused_without_being_quoted(self, shared):
        assert "does not have the password [password]" in error_of(shared.try_to_connect("wrong", password="guessed"))
        assert shared.answer("GET", "config/wrong").status == 404

    def test_the_test_of_the_login_can_be_left_out(self, shared):
        assert shared.try_to_connect("untested", password="guessed", verify_connection=False).status in (200, 204)

    def test_a_connection_keeps_the_highest_version(self, site, node):
        database = PuppetDatabase(site, node).register(version="v1.9.0").register(version="v1.10.0").connect()
        assert database.register(version="v2.0.0").read("config/main")["plugin_version"] == "v1.10.0"

    def test_an_entry_that_a_connection_uses_is_not_removed(self, root, shared):
        assert shared.path in error_of(root.answer("DELETE", shared.catalog_path))

    def test_it_is_removed_after_the_connection(self, root, database):
        root.request("DELETE", f"{database.path}/config/main")
        assert root.answer("DELETE", database.catalog_path).status == 204

    def test_a_deleted_connection_keeps_its_plugin_until_its_last_lease_has_ended(self, root, database):
        with futures.ThreadPoolExecutor() as pool, database.hanging("create user"):
            creation = pool.submit(database.new_user)
            database.await_call("create user")
            root.request("DELETE", f"{database.path}/config/main")
        lease = creation.result()
        assert "its leases" in error_of(root.answer("DELETE", database.catalog_path))
        assert revoke(root, lease).status == 204
        assert lease["data"]["username"] not in database.accounts
        assert root.answer("DELETE", database.catalog_path).status == 204
        eventually(lambda: not any(is_running(each["pid"]) for each in database.calls("start")), "all processes end")

    def test_another_namespace_cannot_use_the_plugin(self, root, shared):
        root.write("sys/namespaces/tenant")
        root.write("tenant/sys/mounts/db", type="database")
        fields = {"plugin_name": shared.name, "username": "tenant", "verify_connection": False}
        error_of(root.answer("POST", "tenant/db/config/main", fields))
        assert [each for each in shared.calls("connect") if each["login"][0] == "tenant"] == []

    def test_a_reload_replaces_the_process(self, root, shared):
        before = pid_of(shared)
        root.write("sys/plugins/reload/backend", plugin=shared.name)
        await_end(before)
        assert pid_of(shared) != before

    @pytest.mark.parametrize("path", ["{mount}/config/main", "sys/mounts/{mount}"])
    def test_no_process_outlives_its_connection(self, root, database, path):
        database.new_user()
        root.request("DELETE", path.format(mount=database.path))
        eventually(lambda: not any(is_running(each["pid"]) for each in database.calls("start")), "all processes end")


class TestDynamicUsers:
    def test_the_client_gets_the_account(self, shared):
        login = shared.new_user()["data"]
        assert shared.accounts[login["username"]] == login["password"]

    def test_the_statements_keep_their_placeholders(self, shared):
        (report,) = shared.calls("create user", name=shared.new_user()["data"]["username"])
        assert (report["statements"], report["display_name"]) == (["creation; {{name}}"], "root")

    def test_a_renewal_moves_the_expiry(self, root, shared):
        lease, before = shared.new_user(), int(time.time())
        root.write("sys/leases/renew", lease_id=lease["lease_id"], increment=2000)
        (report,) = shared.calls("set expiry", name=lease["data"]["username"], statements=["renew; {{name}}"])
        assert before + 2000 <= report["expires"] <= time.time() + 2100

    def test_a_revocation_deletes_the_account(self, root, shared):
        lease = shared.new_user()
        revoke(root, lease)
        assert shared.calls("delete user", name=lease["data"]["username"], statements=["revocation; {{name}}"])

    def test_a_failed_revocation_keeps_the_lease(self, root, shared):
        lease = shared.new_user()
        with shared.ordered("delete user", fail="the database is away", early=True):
            assert "the database is away" in error_of(revoke(root, lease))
            assert has_lease(root, lease)

    def test_the_account_of_a_client_that_has_hung_up_is_deleted(self, node, database):
        report = database.hang_up(node, "creds/app", "create user")
        database.await_call("delete user", name=report["name"])


class TestStaticRoles:
    @staticmethod
    def adopt(database):
        fields = {"db_name": "main", "username": "service", "rotation_period": "24h", "rotation_statements": ["rotate"]}
        return database.root.request("POST", f"{database.path}/static-roles/service", fields)

    @pytest.fixture(scope="class")
    def response(self, shared):
        return self.adopt(shared)

    def test_the_password_is_said_to_be_not_checked(self, response):
        assert "not checked" in " ".join(response["warnings"])

    def test_the_role_has_a_new_password(self, shared, response):
        assert shared.read("static-creds/service")["password"] == shared.accounts["service"] != "known"

    def test_a_rotation_replaces_it(self, shared, response):
        before = shared.accounts["service"]
        shared.write("rotate-role/service")
        assert shared.read("static-creds/service")["password"] == shared.accounts["service"] != before

    def test_the_plugin_gets_the_statements(self, shared, response):
        assert shared.calls("set password", name="service")[0]["statements"] == ["rotate"]

    @pytest.mark.parametrize("failure", [{"fail": "no response"}, {"crash": True}], ids=["error", "crash"])
    def test_a_lost_response_loses_no_password(self, database, failure):
        self.adopt(database)
        database.orders["set password"] = failure | {"once": True}
        database.answer("POST", "rotate-role/service")
        lost = database.calls("set password")[1]["password"]
        eventually(lambda: database.answer("POST", "rotate-role/service").status < 300, "a rotation succeeds")
        assert database.calls("set password")[2]["password"] == lost
        assert database.read("static-creds/service")["password"] == database.accounts["service"]


class TestRootRotation:
    def test_the_server_goes_on_with_the_new_password(self, database):
        database.new_user()
        database.write("rotate-root/main")
        assert (database.accounts["admin"] != "first password", database.try_to_issue().status) == (True, 200)

    @pytest.mark.parametrize("tests_logins", [True, False], ids=["tests logins", "takes any password"])
    @pytest.mark.parametrize("early", [True, False], ids=["before the change", "after the change"])
    @pytest.mark.parametrize("failure", [{"fail": "no response"}, {"crash": True}], ids=["error", "crash"])
    def test_a_failure_loses_neither_password(self, site, node, failure, early, tests_logins):
        database = PuppetDatabase(site, node, tests_logins).register().connect()
        database.orders["set password"] = failure | {"early": early, "once": True}
        database.answer("POST", "rotate-root/main")
        # Another rotation needs the right password, and first finishes the earlier one.
        eventually(lambda: database.answer("POST", "rotate-root/main").status < 300, "a rotation succeeds")
        assert database.try_to_issue().status == 200

    def test_writing_another_login_during_a_rotation_does_not_lose_the_new_password(self, database, background):
        fields = {"username": "service", "password": "known"}
        with database.hanging("set password"):
            rotation = background(database.answer, "POST", "rotate-root/main")
            database.await_call("set password")
            write = background(database.answer, "POST", "config/main", fields)
            database.await_call("connect", login=["service", "known"])
            assert not futures.wait([write], timeout=0.5).done
        assert rotation.result().status == 204
        assert write.result().status >= 400
        assert database.try_to_issue().status == 200

    @pytest.mark.parametrize("tests_logins", [True, False], ids=["tests logins", "takes any password"])
    def test_a_server_that_is_killed_after_the_change_finishes_it(self, own_site, background, tests_logins):
        server = own_site.start()
        database = PuppetDatabase(own_site, server, tests_logins).register().connect()
        with database.hanging("set password"):
            background(database.answer, "POST", "rotate-root/main")
            database.await_call("set password")
            server.kill()
        eventually(lambda: database.accounts["admin"] != "first password", "the database changes the password")
        server.start()
        eventually(lambda: database.try_to_issue().status == 200, "the server has the right password")


class TestOutage:
    """The plugin crashes while it creates a user, and then at each start."""

    @pytest.fixture(scope="class")
    def crashed(self, site, node):
        database = PuppetDatabase(site, node).register().connect()
        database.lease = database.new_user()
        database.orders |= {"start": {"crash": True}, "create user": {"crash": True, "once": True}}
        database.response = database.try_to_issue()
        return database

    def test_the_request_gets_503(self, crashed):
        assert crashed.response.status == 503

    def test_later_ones_get_503_with_the_reason(self, root, crashed):
        root.is_refused("GET", f"{crashed.path}/creds/app", None, 503, "the plugin of this connection")

    def test_there_is_a_problem(self, crashed):
        crashed.await_problem()

    def test_a_lease_waits(self, root, crashed):
        assert (revoke(root, crashed.lease).status, has_lease(root, crashed.lease)) == (503, True)

    def test_the_problem_ends_without_a_request(self, crashed):
        del crashed.orders["start"]
        eventually(lambda: "plugin_failing" not in crashed.problems(), "the problem ends")

    def test_the_request_was_not_repeated(self, crashed):
        assert len(crashed.calls("create user")) == 2

    def test_the_lease_is_revoked_then(self, root, crashed):
        revoke(root, crashed.lease)
        assert crashed.lease["data"]["username"] not in crashed.accounts
