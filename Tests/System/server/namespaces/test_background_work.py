"""Mounts do their background work in every namespace."""

import contextlib
import socket

import pytest

from harness.client import Client
from harness.postgresql import Cluster
from harness.waiting import eventually


@pytest.fixture(scope="module")
def database():
    cluster = Cluster()
    yield cluster
    cluster.remove()


@pytest.fixture
def root(servers):
    server = servers.start(extra='namespace_allowed_networks = ["127.0.0.1/32"]')
    return Client(server, server.root)


def connect(root, name, port, mount="db"):
    root.write(
        f"{name}/{mount}/config/main",
        plugin_name="postgresql-database-plugin",
        connection_url="postgresql://{{username}}:{{password}}@"
        + f"127.0.0.1:{port}/postgres?sslmode=disable&connect_timeout=60",
        username="root",
        password="rootpw",
        allowed_roles="*",
        verify_connection=False,
    )


def rotate_regularly(root, database, name, parent=""):
    database.query(f"CREATE ROLE {name} LOGIN")
    root.write(f"{parent}sys/namespaces/{name}")
    root.write(f"{parent}{name}/sys/mounts/db", type="database")
    connect(root, parent + name, database.port)
    root.write(f"{parent}{name}/db/static-roles/app", db_name="main", username=name, rotation_period="5s")


def await_rotation(database, name):
    query = f"SELECT rolpassword FROM pg_authid WHERE rolname = '{name}'"
    before = database.query(query)
    eventually(lambda: database.query(query) != before, f"the password of {name} changes", every=0.3)


def test_work_goes_on_after_a_restart_without_any_request(root, database):
    rotate_regularly(root, database, "unused")
    root.server.stop()
    root.server.start()
    await_rotation(database, "unused")


def test_silent_databases_delay_no_lease_of_another_mount_of_the_tenant(root, database):
    def lease(mount):
        root.write(f"team/sys/mounts/{mount}", type="database")
        connect(root, "team", database.port, mount)
        root.write(f"team/{mount}/roles/app", db_name="main", creation_statements='CREATE ROLE "{{name}}"')
        return root.request("GET", f"team/{mount}/creds/app")

    def revoke(lease):
        assert (
            root.answer("POST", "team/sys/leases/revoke", {"lease_id": lease["lease_id"], "sync": False}).status == 202
        )

    root.write("sys/namespaces/team")
    healthy = lease("healthy")
    with socket.create_server(("127.0.0.1", 0)) as silent:
        for mount in (f"stuck{number}" for number in range(9)):
            stuck = lease(mount)
            connect(root, "team", silent.getsockname()[1], mount)
            revoke(stuck)
        revoke(healthy)
        query = f"SELECT rolname FROM pg_roles WHERE rolname = '{healthy['data']['username']}'"
        eventually(lambda: not database.query(query), "the user of the healthy mount is deleted")
        # None of the other revocations has had to fail for that.
        assert root.read("team/sys/leases/count?type=retrying")["lease_count"] == 0


@pytest.mark.long
def test_a_silent_database_does_not_hold_up_other_tenants(root, database):
    rotate_regularly(root, database, "stuck")
    rotate_regularly(root, database, "healthy")
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent.settimeout(60)
        connect(root, "stuck", silent.getsockname()[1])
        with contextlib.closing(silent.accept()[0]) as attempt:
            assert attempt.recv(4096)
            await_rotation(database, "healthy")
            # The other rotation is still waiting.
            with pytest.raises(BlockingIOError):
                attempt.recv(1, socket.MSG_DONTWAIT)


@pytest.mark.long
def test_the_children_of_one_tenant_cannot_take_all_threads(root, database):
    rotate_regularly(root, database, "neighbour")
    root.write("sys/namespaces/parent")
    with socket.create_server(("127.0.0.1", 0)) as silent, contextlib.ExitStack() as attempts:
        for number in range(32):
            rotate_regularly(root, database, f"child{number}", "parent/")
            connect(root, f"parent/child{number}", silent.getsockname()[1])
        silent.settimeout(60)
        first = attempts.enter_context(silent.accept()[0])
        assert first.recv(4096)
        silent.settimeout(6)
        with contextlib.suppress(TimeoutError):
            while True:
                attempts.enter_context(silent.accept()[0])
        await_rotation(database, "neighbour")
        with pytest.raises(BlockingIOError):
            first.recv(1, socket.MSG_DONTWAIT)
