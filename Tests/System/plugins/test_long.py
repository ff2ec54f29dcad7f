"""Real plugins, other SDKs, long waits and failovers."""

import contextlib
import itertools
import json
import socket

import pytest

from harness.client import Client
from harness.databases import Redis
from harness.http_mock import MockHandler, MockServer
from harness.issuer import Issuer
from harness.releases import MARKS

from .failover import Load, SlowWork, leader_of
from .puppets import await_end, error_of, has_lease, revoke, root_of

# The first test of a program waits for its compiler.
pytestmark = MARKS


class Proxy(MockHandler):
    """Keeps a real plugin from its real service."""

    def do_CONNECT(self):
        self.server.targets.append(self.path)
        self.reply(502)

    do_GET = do_POST = do_CONNECT


@pytest.fixture(scope="module")
def proxy():
    with MockServer(Proxy, targets=[]) as started:
        yield started


@pytest.fixture(scope="module")
def mount_real(site, node, proxy):
    variables = [f"{name}={proxy.url}" for name in ("HTTP_PROXY", "HTTPS_PROXY")]
    return lambda program, kind="secret": site.puppet(node, kind, program).register(args=[], env=variables).mount()


class Terraform(MockHandler):
    """The part of Terraform's API that makes and deletes the tokens of users."""

    def do_GET(self):
        self.reply(204)

    def do_POST(self):
        self.read_body()
        if self.headers["Authorization"] != "Bearer of-the-admin":
            return self.reply(401)
        id = f"at-{next(self.server.numbers)}"
        self.server.tokens[id] = f"token-{id}"
        data = {"type": "authentication-tokens", "id": id, "attributes": {"token": self.server.tokens[id]}}
        self.reply(201, json.dumps({"data": data}), {"Content-Type": "application/vnd.api+json"})

    def do_DELETE(self):
        self.reply(204 if self.server.tokens.pop(self.path.rpartition("/")[2], None) else 404)


class TestTerraform:
    @pytest.fixture(scope="class")
    def service(self):
        with MockServer(Terraform, tokens={}, numbers=itertools.count()) as started:
            yield started

    @pytest.fixture(scope="class")
    def engine(self, mount_real, service):
        engine = mount_real("terraform")
        engine.write("config", address=service.url, token="of-the-admin")
        engine.write("role/ci", user_id="user-1", ttl=600, max_ttl=3000)
        return engine

    @pytest.fixture
    def lease(self, root, engine):
        return root.request("GET", f"{engine.path}/creds/ci")

    def test_roles_are_listed(self, engine):
        assert engine.answer("LIST", "role").json["data"]["keys"] == ["ci"]

    def test_a_token_comes_from_the_service(self, service, lease):
        assert service.tokens[lease["data"]["token_id"]] == lease["data"]["token"]

    def test_its_lease_is_renewed(self, root, lease):
        response = root.request("POST", "sys/leases/renew", {"lease_id": lease["lease_id"], "increment": 900})
        assert response["lease_duration"] == 900

    def test_a_new_process_revokes_it(self, root, engine, service, lease):
        root.write("sys/plugins/reload/backend", plugin=engine.name)
        revoke(root, lease)
        assert lease["data"]["token_id"] not in service.tokens


class TestAzure:
    @pytest.fixture(scope="class")
    def engine(self, mount_real):
        engine = mount_real("azure")
        engine.write("config", subscription_id="s", tenant_id="t", client_id="c", client_secret="private")
        return engine

    def test_the_configuration_is_read_back(self, engine):
        assert {"subscription_id": "s", "tenant_id": "t", "client_id": "c"}.items() <= engine.read("config").items()

    def test_a_change_keeps_the_other_fields(self, engine):
        engine.write("config", root_password_ttl="1h")
        assert engine.read("config")["tenant_id"] == "t"

    def test_a_wrong_field_is_refused(self, root, engine):
        root.is_refused("POST", f"{engine.path}/config", {"environment": "moon"}, 400, "MOON")

    def test_it_has_called_nobody(self, engine, proxy):
        assert proxy.targets == []


class TestJWT:
    @pytest.fixture(scope="class")
    def issuer(self, tmp_path_factory):
        with contextlib.closing(Issuer(tmp_path_factory.mktemp("issuer"))) as started:
            yield started

    @pytest.fixture(scope="class")
    def method(self, mount_real, issuer):
        method = mount_real("jwt", "auth")
        method.write("config", oidc_discovery_url=issuer.url)
        claims = {"user_claim": "sub", "groups_claim": "groups", "bound_audiences": ["coffer"]}
        method.write("role/ci", role_type="jwt", token_policies=["deploy"], token_ttl=600, **claims)
        return method

    @pytest.fixture
    def log_in(self, node, method, issuer):
        def log_in(audience="coffer"):
            token = issuer.token(sub="pipeline", aud=audience, groups=["builders"])
            return Client(node).answer("POST", f"{method.path}/login", {"role": "ci", "jwt": token})

        return log_in

    def test_a_login_has_the_policies_of_its_role(self, log_in):
        assert log_in().json["auth"]["token_policies"] == ["default", "deploy"]

    def test_a_login_has_the_groups_of_its_claim(self, root, method, log_in):
        group = root.write("identity/group", type="external", policies=["build"])["id"]
        accessor = method.mount_entry()["accessor"]
        root.write("identity/group-alias", name="builders", mount_accessor=accessor, canonical_id=group)
        assert log_in().json["auth"]["identity_policies"] == ["build"]

    def test_its_token_is_renewed(self, node, log_in):
        client = Client(node, log_in().json["auth"]["client_token"])
        assert client.request("POST", "auth/token/renew-self", {"increment": 900})["auth"]["lease_duration"] == 900

    def test_another_audience_is_refused(self, log_in):
        assert "audience" in error_of(log_in("other"))


class TestRedis:
    @pytest.fixture(scope="class")
    def redis(self):
        server = Redis()
        yield server
        server.remove()

    @pytest.fixture(scope="class")
    def engine(self, site, node, redis):
        engine = site.puppet(node, "database", "redis").register(args=[], env=[]).mount(type="database")
        redis.run("ask", "acl", "setuser", "manager", "on", ">first", "~*", "+@all")
        login = {"username": "manager", "password": "first", "allowed_roles": "*"}
        engine.write("config/main", **redis.configuration() | login | {"plugin_name": engine.name})
        engine.write("roles/app", db_name="main", creation_statements=['["~*", "+@all"]'], default_ttl=600)
        return engine

    @staticmethod
    def can_log_in(redis, username, password, **_):
        with socket.create_connection(("127.0.0.1", redis.port)) as connection:
            connection.sendall(f'AUTH "{username}" "{password}"\r\n'.encode())
            return connection.recv(100).startswith(b"+OK")

    def test_a_user_can_log_in(self, redis, engine):
        assert self.can_log_in(redis, **engine.read("creds/app"))

    def test_a_lease_is_renewed(self, root, engine):
        fields = {"lease_id": root.request("GET", f"{engine.path}/creds/app")["lease_id"], "increment": 900}
        assert root.request("POST", "sys/leases/renew", fields)["lease_duration"] == 900

    def test_a_revoked_user_cannot_log_in(self, root, redis, engine):
        lease = root.request("GET", f"{engine.path}/creds/app")
        revoke(root, lease)
        assert not self.can_log_in(redis, **lease["data"])

    def test_a_static_role(self, redis, engine):
        redis.run("ask", "acl", "setuser", "service", "on", ">known")
        engine.write("static-roles/service", db_name="main", username="service", rotation_period="24h")
        engine.write("rotate-role/service")
        assert self.can_log_in(redis, **engine.read("static-creds/service"))

    def test_a_root_rotation_ends_the_first_password(self, redis, engine):
        engine.write("rotate-root/main")
        assert not self.can_log_in(redis, "manager", "first")

    def test_users_are_made_after_a_root_rotation(self, redis, engine):
        engine.write("rotate-root/main")
        assert self.can_log_in(redis, **engine.read("creds/app"))


@pytest.mark.parametrize("program", ["puppet-2023", "puppet-openbao"], scope="class")
class TestOtherSDKs:
    @pytest.fixture(scope="class")
    def engine(self, site, node, program):
        return site.puppet(node, program=program).enable(config={"default_lease_ttl": "1h", "max_lease_ttl": "2h"})

    def test_storage(self, engine):
        engine.write("entries/a/b", c="d")
        assert (engine.answer("LIST", "entries").json["data"]["keys"], engine.read("entries/a/b")) == (
            ["a/"],
            {"c": "d"},
        )

    def test_an_error(self, engine):
        assert engine.answer("POST", "respond", {"error": "status 418"}).status == 418

    def test_the_system_view(self, engine):
        assert engine.write("system", question="ttls")["value"] == [3600, 7200]

    def test_a_lease(self, root, engine):
        lease = engine.issue()
        root.write("sys/leases/renew", lease_id=lease["lease_id"])
        revoke(root, lease)
        assert engine.calls("revoke")[0]["secret"]["internal_data"]["was_renewed"]

    def test_a_flood_of_output(self, engine):
        assert engine.answer("POST", "flood").status == 204

    def test_a_login(self, site, node, program):
        client = Client(node, site.puppet(node, "auth", program).enable().log_in(policies=["a"])["client_token"])
        assert client.request("POST", "auth/token/renew-self")["auth"]["policies"] == ["a", "default"]


class TestRequestWithoutEnd:
    """The process still answers gRPC, so the server waits until a call has used up its time."""

    @pytest.fixture(scope="class")
    def hung(self, site, node):
        puppet = site.puppet(node).enable()
        puppet.process = puppet.pid()
        # The hanging start keeps the next process from ending the problem before it is seen.
        with puppet.hanging("start"), puppet.hanging("read"), puppet.hanging("rollback"):
            puppet.response = puppet.answer("GET", "process")
            puppet.await_problem()
        return puppet

    def test_the_request_gets_503(self, hung):
        assert hung.response.status == 503

    def test_the_request_is_reported(self, hung):
        assert "process" in hung.interruptions()

    def test_the_process_is_replaced(self, hung):
        await_end(hung.process)
        hung.await_service()


class TestFailovers:
    @pytest.fixture(scope="class")
    def load(self, site):
        nodes = site.start_three()
        with Load(nodes, site.puppet(nodes[0]).enable()) as load:
            for end in ["kill", "step down", "stop"] * 6:
                load.await_leases(100)
                leader = leader_of(nodes)
                if end == "step down":
                    root_of(leader).write("sys/step-down")
                    continue
                getattr(leader, end)()
                load.await_leases(100)
                leader.start()
        return load

    def test_no_lease_is_lost(self, load):
        assert load.lost_leases() == []

    def test_each_secret_can_be_revoked(self, load):
        assert load.secrets_left_by_revoking_all() == set()


def test_slow_work_survives_twenty_step_downs_and_a_rolling_restart(own_site):
    SlowWork(own_site, own_site.start_three()).check_with(step_downs=20)


class TestSlowPlugins:
    """Time is the subject: each call outlasts a limit."""

    def test_a_secret_is_revoked_if_it_comes_after_90_seconds(self, puppet):
        puppet.enable().delays["issue"] = 96
        assert puppet.answer("GET", "credentials/late").status == 503
        puppet.await_call("revoke", data={"password": puppet.await_call("issue")["password"]})

    def test_a_longer_duration_holds_for_plugins_and_on_standbys(self, own_site):
        nodes = own_site.servers.start_three(extra=own_site.settings + 'default_max_request_duration = "300s"')
        puppet = own_site.puppet(nodes[1]).enable()
        puppet.delays["issue"] = 103
        assert has_lease(puppet.root, puppet.issue())

    def test_a_slow_initialisation_is_accepted(self, puppet):
        puppet.register().delays["initialize"] = 24
        assert puppet.try_to_mount().status == 204
