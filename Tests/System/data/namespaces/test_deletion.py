"""A deletion leaves no database user and no stored key, whatever interrupts it."""

import contextlib
import itertools
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.postgresql import Cluster, Way
from harness.waiting import HANG_LIMIT, eventually

from .tenants import RAW, await_deletion, create, holder, operator, stored_keys


@pytest.fixture(scope="module")
def database():
    started = Cluster()
    yield started
    started.remove()


@pytest.fixture(scope="module")
def root(module_servers):
    return operator(module_servers.start(extra=RAW + 'namespace_allowed_networks = ["127.0.0.1/32"]'))


def traces(root):
    folders = ("namespaces/", "core/namespaces/", "core/quotas/", "sys/lease/", "sys/token/")
    return set().union(*(stored_keys(root, folder) for folder in folders))


@pytest.fixture(autouse=True)
def nothing_remains(root):
    # The first token creates keys that stay.
    holder(root, "").write("auth/token/revoke-self")
    before = traces(root)
    yield
    assert traces(root) - before == set()


def tenant_with_users(root, port, revocation='DROP ROLE IF EXISTS "{{name}}"'):
    """The tenant `a`. One database user belongs to its token, and one to a token of the root."""
    create(root, "a")
    root.request("POST", "sys/quotas/rate-limit/a", {"path": "a/", "rate": 1000})
    root.write("a/sys/mounts/db", type="database")
    url = f"postgresql://root:rootpw@127.0.0.1:{port}/postgres?sslmode=disable"
    root.write("a/db/config/pg", plugin_name="postgresql-database-plugin", connection_url=url, allowed_roles="*")
    creation = 'CREATE ROLE "{{name}}"'
    root.write("a/db/roles/app", db_name="pg", creation_statements=creation, revocation_statements=revocation)
    tenant = holder(root, "a/")
    tenant.write("a/cubbyhole/note", text="mine")
    return tenant, {client.read("a/db/creds/app")["username"] for client in (tenant, root)}


def existing(database, users):
    return users & set(database.query("SELECT rolname FROM pg_roles"))


@pytest.mark.parametrize("places", [[1], pytest.param(range(4), marks=pytest.mark.long)], ids=["one", "each"])
@pytest.mark.parametrize("is_after", [False, True])
def test_a_kill_during_the_revocations(root, database, places, is_after):
    for place in places:
        with contextlib.closing(Way(database.port)) as way:
            tenant, users = tenant_with_users(root, way.port)
            way.flowing.clear()
            way.arm(place, is_after, root.server.kill)
            root.request("DELETE", "sys/namespaces/a")
            way.flowing.set()
            assert way.happened.wait(HANG_LIMIT)
            root.server.start()
            await_deletion(root, "a")
        assert not existing(database, users)
        tenant.is_refused("GET", "auth/token/lookup-self")


@pytest.mark.parametrize("left", [35, 20, 4], ids=["after the mark", "between mounts", "before the record"])
def test_a_kill_during_the_removal_of_mounts(root, left):
    table = f"namespaces/{create(root, 'a')}/core/mounts/"
    for number in range(30):
        root.write(f"a/sys/mounts/kv{number}", type="kv")
    root.request("DELETE", "sys/namespaces/a")
    eventually(lambda: len(stored_keys(root, table)) <= left, "mounts are removed", every=0)
    root.server.kill()
    root.server.start()
    await_deletion(root, "a")


def test_requests_in_flight_leave_nothing(root):
    create(root, "a")
    writes = [
        ("kv/{}", {"a": "b"}),
        ("auth/token/create-orphan", {"policies": ["default"]}),
        ("identity/entity", {}),
        ("sys/mounts/m{}", {"type": "kv-v2"}),
    ]
    busy = threading.Barrier(len(writes) + 1, timeout=HANG_LIMIT)

    def write(path, fields):
        for number in itertools.count():
            if (status := root.answer("POST", "a/" + path.format(number), fields).status) >= 300:
                return status
            if number == 2:
                busy.wait()

    with ThreadPoolExecutor(len(writes)) as pool:
        ends = [pool.submit(write, *each) for each in writes]
        busy.wait()
        root.request("DELETE", "sys/namespaces/a")
    assert {end.result() for end in ends} == {404}
    await_deletion(root, "a")


@pytest.mark.parametrize("remedy", ["repair", "force"])
def test_a_failed_revocation_keeps_the_namespace(root, database, remedy):
    tenant, users = tenant_with_users(root, database.port, f'SELECT * FROM t_{remedy}; DROP ROLE "{{{{name}}}}"')
    root.request("DELETE", "sys/namespaces/a")
    eventually(lambda: f"t_{remedy}" in root.read("sys/namespaces/a").get("deletion_error", ""), "GET says why")
    root.server.kill()
    root.server.start()
    assert root.read("sys/namespaces/a")["tainted"]
    root.is_refused("GET", "a/kv/x", status=404, error="namespace not found")
    root.is_refused("POST", "sys/namespaces/a", status=400, error="being deleted")
    tenant.is_refused("GET", "auth/token/lookup-self")
    deleter = holder(root, "", 'path "sys/namespaces/a" { capabilities = ["delete"] }')
    if remedy == "repair":
        database.query("CREATE TABLE t_repair ()")
        deleter.request("DELETE", "sys/namespaces/a")
    else:
        deleter.is_refused("DELETE", "sys/namespaces/a?force=true", error="sudo")
        root.request("DELETE", "sys/namespaces/a?force=true")
    deleter.write("auth/token/revoke-self")
    await_deletion(root, "a")
    assert existing(database, users) == (users if remedy == "force" else set())
