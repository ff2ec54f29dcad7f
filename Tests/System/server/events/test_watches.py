"""Watches: what the holder of secrets learns, and what it does not."""

import contextlib
import json

import pytest

from harness.client import Client
from harness.program import Silence
from harness.subscribers import Lines
from harness.waiting import HANG_LIMIT, eventually
from kubernetes.processes import Background

pytestmark = pytest.mark.independent

POLICY = 'path "secret/data/app" { capabilities = ["read"] }\npath "pki/issue/app" { capabilities = ["update"] }'


@pytest.fixture
def root(server):
    root = Client(server, server.root)
    root.write("sys/policies/acl/app", policy=POLICY)
    root.write("secret/data/app", data={"key": "first"})
    root.write("sys/mounts/pki", type="pki")
    root.write("pki/root/generate/internal", common_name="ca", key_type="ec", ttl="700h")
    root.write("pki/roles/app", allow_any_name=True, key_type="ec", ttl="24h", generate_lease=True)
    return root


@pytest.fixture
def watch(server):
    """Returns a function that returns the next report with news."""
    with contextlib.ExitStack() as clients:

        def start(client, *paths):
            stream = clients.enter_context(contextlib.closing(Lines(server.port, client.token, timeout=HANG_LIMIT)))
            stream.subscribe("kv*?watch=1s" + "".join(f"&path={path}" for path in paths))

            def news():
                for _ in range(30):
                    line = json.loads(stream.line() or "{}")
                    report = {name: value for name, value in line.get("watch", line).items() if value != []}
                    if report:
                        return report
                raise Silence("no news")

            return news

        yield start


def holder(root, **more):
    return root.login("auth/token/create", policies=["app"], **more)


def issue(client):
    return client.request("POST", "pki/issue/app", {"common_name": "app"})


def test_a_watch_reports_writes_metadata_and_rights(root, watch):
    path, changed = "secret/data/app", {"changed": ["secret/data/app"]}
    news = watch(holder(root), path, "secret/data/foreign", "pki/cert/ca")
    assert news() == {"covered": [path], "owns_leases": True}
    root.write("secret/data/foreign", data={"key": "other"})
    root.write(path, data={"key": "second"})
    assert news() == changed
    root.write("secret/metadata/app", custom_metadata={"owner": "shop"})
    assert news() == changed
    root.write("sys/policies/acl/app", policy='path "other" { capabilities = ["read"] }')
    assert news() == {**changed, "owns_leases": True}
    root.write("sys/policies/acl/app", policy=POLICY)
    assert news() == {**changed, "covered": [path], "owns_leases": True}
    root.write("sys/policies/acl/app", policy='path "sys/events/subscribe/*" { capabilities = ["deny"] }')
    assert "errors" in news()


def test_a_holder_learns_of_its_own_leases_only(root, watch):
    own, other = holder(root), holder(root)
    leases = [issue(client)["lease_id"] for client in (other, own)]
    news = watch(own, "pki/issue/app")
    news()
    for lease in leases:
        root.write("sys/leases/revoke", lease_id=lease)
    assert news() == {"ended_leases": leases[1:]}


def test_a_token_revokes_its_own_leases_only(root):
    own, other = holder(root), holder(root)
    lease = {"lease_id": issue(own)["lease_id"]}
    other.is_refused("POST", "sys/leases/revoke-self", lease)
    root.write("sys/policies/acl/app", policy='path "sys/leases/revoke" { capabilities = ["deny"] }')
    own.is_refused("POST", "sys/leases/revoke-self", lease)
    root.write("sys/policies/acl/app", policy=POLICY)
    own.write("sys/leases/revoke-self", **lease)
    root.is_refused("POST", "sys/leases/lookup", lease, 400, "invalid lease")


@pytest.mark.parametrize(
    "query", ["watch=0.1s", "watch=2m", "watch=1s&filter=operation==write", "watch=1s&namespaces=*"]
)
def test_a_watch_refuses_what_it_would_ignore(root, query):
    root.is_refused("GET", f"sys/events/subscribe/kv*?{query}", None, 400, "watch")


def test_exec_tells_that_its_secrets_are_outdated(binary, root, server, postgresql):
    url = f"postgresql://root:rootpw@127.0.0.1:{postgresql.port}/postgres?sslmode=disable"
    root.write("sys/mounts/db", type="database")
    root.write("db/config/main", plugin_name="postgresql-database-plugin", allowed_roles="*", connection_url=url)
    for role, limits in (("short", {"default_ttl": "3s", "max_ttl": "4s"}), ("long", {})):
        root.write(f"db/roles/{role}", db_name="main", creation_statements='CREATE ROLE "{{name}}"', **limits)
    variables = ["-env=A=secret/app#key", "-env=B=db/creds/short#username", "-env=C=db/creds/long#username"]
    environment = {"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root, "PATH": "/usr/bin:/bin"}
    with Background([binary, "exec", *variables, "--", "sh", "-c", "echo started; exec sleep 100"], environment) as run:

        def says(*texts):
            with open(run.file.name) as log:
                return any(all(text in line for text in texts) for line in log)

        eventually(lambda: says("started"), "the program starts")
        root.write("secret/data/app", data={"key": "second"})
        root.write("sys/leases/revoke-prefix/db/creds/long")
        eventually(lambda: says("db/creds/short", "cannot be renewed"), "it tells the end of a lease")
        for path in ("secret/app", "db/creds/long"):
            eventually(lambda path=path: says(path, "was revoked or replaced"), f"it tells of {path}")
        run.stop()
