"""A tenant neither holds up the others nor passes for them."""

import contextlib
import socket
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from harness.people import person
from harness.waiting import HANG_LIMIT, eventually

BUSY = {"status": 503, "error": "too many requests are waiting"}


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start(extra='namespace_allowed_networks = ["127.0.0.1/32"]\nmax_outbound_requests = 4')
    client = Client(server, server.root)
    for path in ("sys/namespaces/a", "a/sys/namespaces/child", "sys/namespaces/b"):
        client.write(path)
    return client


def test_silent_directories_leave_outbound_requests_to_others(root):
    password = {"password": "x"}
    with ThreadPoolExecutor() as pool, contextlib.ExitStack() as sockets:
        silent = sockets.enter_context(socket.create_server(("127.0.0.1", 0)))
        silent.settimeout(HANG_LIMIT)

        def hang(namespace):
            root.write(namespace + "sys/auth/ldap", type="ldap")
            root.write(namespace + "auth/ldap/config", url=f"ldap://127.0.0.1:{silent.getsockname()[1]}", userdn="dc=x")
            pool.submit(root.answer, "POST", namespace + "auth/ldap/login/ann", password)
            sockets.enter_context(silent.accept()[0])

        hang("a/")
        hang("a/child/")
        root.write("a/sys/auth/kubernetes", type="kubernetes")
        for path in ("sys/kubernetes/check", "auth/kubernetes/role/x/admission", "auth/ldap/login/bob"):
            root.is_refused("POST", "a/" + path, password, **BUSY)
        hang("b/")
        root.is_refused("POST", "b/auth/ldap/login/bob", password, **BUSY)
        hang("")
    root.write("a/sys/leases/revoke-prefix/nothing")


class StuckBroker(MockHandler):
    """RabbitMQ's management API, whose deletions wait."""

    def do_PUT(self):
        self.read_body()
        self.reply(204)

    def do_DELETE(self):
        self.server.deletions.append(self.path)
        self.server.released.wait(2 * HANG_LIMIT)
        self.do_PUT()


@pytest.fixture
def broker():
    with MockServer(StuckBroker, deletions=[], released=threading.Event()) as server:
        yield server
        server.released.set()


def test_the_children_of_one_tenant_share_its_lease_workers(root, broker):
    connection = {"connection_uri": f"http://127.0.0.1:{broker.server_port}", "username": "u", "password": "p"}
    for namespace, role in (("a/", "tenant"), ("a/child/", "tenant"), ("", "operator")):
        root.write(namespace + "sys/mounts/mq", type="rabbitmq")
        template = role + "{{random 8}}"
        root.write(
            namespace + "mq/config/connection", **connection, verify_connection=False, username_template=template
        )
        root.write(namespace + "mq/roles/app", tags="management")
        for _ in range(4):
            root.read(namespace + "mq/creds/app")
        assert root.answer("POST", namespace + "sys/leases/revoke-prefix/mq", {"sync": False}).status == 202

    def workers(role):
        return sum(role in path for path in broker.deletions)

    eventually(lambda: workers("operator") == 4 and workers("tenant") >= 4, "all workers wait")
    # The tenant has four. Only the first worker of its second mount can come on top.
    assert workers("tenant") <= 5


def test_a_wrapping_token_tells_its_namespace(root):
    def origin(namespace):
        wrapped = root.request("POST", namespace + "sys/wrapping/wrap", {"v": "1"}, [("X-Vault-Wrap-TTL", "60")])
        return root.write("b/sys/wrapping/lookup", token=wrapped["wrap_info"]["token"]).get("namespace_path")

    assert (origin("a/"), origin("")) == ("a/", None)


def test_a_tenant_cannot_inflate_the_lookups_of_a_member_from_above(root):
    root.write("sys/auth/userpass", type="userpass")
    ann = person(root, "ann", "dev")
    members = [ann.read("auth/token/lookup-self")["entity_id"]]
    root.write("a/identity/group", member_entity_ids=members, policies=[f"{n:0500}" for n in range(300)])
    # These are too large only with their quotes and commas.
    root.write("a/child/identity/group", member_entity_ids=members, policies=[f"{n:0130}" for n in range(1000)])
    root.write("b/identity/group", member_entity_ids=members, policies=["dev"])
    assert list(ann.read("auth/token/lookup-self")["external_namespace_policies"].values()) == [["dev"]]
