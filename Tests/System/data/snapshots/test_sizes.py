"""Only free space limits a restore, once the token has passed the policy."""

import contextlib
import select
import subprocess

import pytest

from harness.client import Client
from harness.faults import Clock
from harness.programs import find
from harness.server_certificate import ServerCertificate
from harness.slow_clock import SlowClock
from harness.waiting import eventually

from .nodes import SNAPSHOT, ask, command, fill, growth, value
from .schedules import Backup

RESTORE = ("operator", "raft", "snapshot", "restore")
LIMIT = "max_request_size = 600000"


def token_for(node, *paths, **settings):
    root = Client(node, node.root)
    policy = "".join(f'path "{path.removeprefix("/v1/")}" {{ capabilities = ["update"] }}\n' for path in paths)
    root.write("sys/policies/acl/restorer", policy=policy)
    return root.login("auth/token/create", policies=["restorer"], **settings).token


def change(node):
    eventually(lambda: ask(node, "PUT", "kv/a", {"v": "newer"}).status == 204, "it takes a write")


@pytest.fixture(scope="module")
def nodes(module_servers, tmp_path_factory):
    """A leader and a standby, and a snapshot beyond their limit. With TLS, the command uses HTTP/2."""
    tls = ServerCertificate(tmp_path_factory.mktemp("tls"), ["127.0.0.1"])
    leader = module_servers.start(listener=LIMIT, tls=tls)
    leader.snapshot = fill(leader, megabytes=2)
    return {"leader": leader, "standby": module_servers.start(node="two", joins=leader, listener=LIMIT, tls=tls)}


def curl(node, protocol, token, snapshot, *flags):
    words = [find("curl"), "-s", "-o/dev/null", "-w%{http_code}", protocol, f"-HX-Vault-Token: {token}", *flags]
    words += ["--cacert", node.tls.authority]
    return int(subprocess.run([*words, node.url + SNAPSHOT], input=snapshot, capture_output=True).stdout)


@pytest.mark.parametrize("through", ["leader", "standby"])
@pytest.mark.parametrize("protocol", ["--http1.1", "--http2"])
@pytest.mark.parametrize("framing", ["--data-binary @-", "-T -"], ids=["length", "stream"])
def test_the_policy_lifts_the_limit(nodes, through, protocol, framing):
    leader = nodes["leader"]
    change(leader)
    token = token_for(leader, SNAPSHOT, num_uses=1)
    assert curl(nodes[through], protocol, token, leader.snapshot, *framing.split()) == 204
    eventually(lambda: value(leader) == "saved", "it serves the snapshot")


def test_other_requests_keep_the_limit(nodes, tmp_path):
    leader, file = nodes["leader"], tmp_path / "a.snap"
    for method, path in (("PUT", "kv/a"), ("GET", SNAPSHOT)):
        assert ask(leader, method, path, headers=[("Content-Length", len(leader.snapshot))]).status == 413
    file.write_bytes(leader.snapshot)
    for node in nodes.values():
        token = token_for(leader, SNAPSHOT)
        head = f"POST {SNAPSHOT}-force HTTP/1.1\r\nHost: a\r\nX-Vault-Token: {token}\r\n"
        with contextlib.closing(node.connection()) as connection:
            assert connection.raw(head.encode() + b"Transfer-Encoding: chunked\r\n\r\n100000\r\n").status == 413
        done = command(node, *RESTORE, file, VAULT_TOKEN=token_for(leader, "kv/a"))
        assert done.returncode == 2 and "a token that may update sys/storage/raft/snapshot" in done.stderr, done


def test_a_standby_that_cannot_tell_asks_the_leader(servers):
    leader = servers.start(listener=LIMIT)
    snapshot, standby = fill(leader, megabytes=1), servers.prepare(node="two", joins=leader, listener=LIMIT)
    clock = Clock(standby)
    standby.start()
    token = token_for(leader, SNAPSHOT, ttl="1h")
    # By the standby's clock, the token has expired.
    clock.shift(7200)
    assert ask(standby, "POST", SNAPSHOT, snapshot, token=token).status == 204
    eventually(lambda: value(leader) == "saved", "it serves the snapshot")


def test_a_token_is_bound_to_the_client_behind_a_proxy(servers):
    proxy = 'x_forwarded_for_authorized_addrs = "127.0.0.1"\nx_forwarded_for_reject_not_present = false'
    node = servers.start(listener=f"{LIMIT}\n{proxy}")
    snapshot = fill(node, megabytes=1)
    root = Client(node, node.root)
    token_for(node, SNAPSHOT)
    root.write("auth/token/roles/office", allowed_policies="restorer", token_bound_cidrs="192.0.2.0/24")
    token = root.login("auth/token/create/office").token
    for address, status in (("198.51.100.1", 413), ("192.0.2.1", 204)):
        answer = ask(node, "POST", SNAPSHOT, snapshot, token=token, headers=[("X-Forwarded-For", address)])
        assert answer.status == status


@pytest.fixture
def impatient(servers):
    """Its time passes only in `clock.sleep`."""
    node = servers.prepare(listener='http_read_timeout = "1s"\nmax_request_duration = "1s"')
    node.clock = SlowClock(node.folder, node.environment)
    node.start()
    return node


@pytest.mark.parametrize("protocol", ["--http1.1", "--http2-prior-knowledge"])
def test_an_upload_may_take_as_long_as_it_keeps_arriving(impatient, protocol):
    snapshot = fill(impatient, megabytes=2)
    words = [find("curl"), "-s", "-w%{http_code}", protocol, f"-HX-Vault-Token: {impatient.root}", "-T-"]
    with subprocess.Popen([*words, impatient.url + SNAPSHOT], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
        for start in range(0, len(snapshot), 500_000):
            client.stdin.write(snapshot[start : start + 500_000])
            client.stdin.flush()
            impatient.clock.sleep(0.4)
        assert client.communicate()[0] == b"204"
    assert value(impatient) == "saved"


def test_an_upload_that_stalls_ends(impatient):
    head = f"POST {SNAPSHOT} HTTP/1.1\r\nHost: h\r\nX-Vault-Token: {impatient.root}\r\n"
    head += f"Content-Length: {1 << 40}\r\n\r\n"
    with contextlib.closing(impatient.connection()) as connection:
        connection.open()
        connection.socket.sendall(head.encode() + bytes(2 << 20))
        eventually(
            lambda: impatient.clock.sleep(0.5) or select.select([connection.socket], [], [], 0)[0], "it responds"
        )
        assert connection.answer().status == 408


def test_the_restore_may_take_longer_than_other_requests(servers, bucket, tmp_path):
    node = servers.prepare(listener='max_request_duration = "1s"')
    clock = SlowClock(node.folder, node.environment)
    node.start()
    file = tmp_path / "a.snap"
    Backup(node, bucket.address, follow_changes=False)
    for number in range(3):
        Client(node, node.root).write(f"kv/{number}", v="x" * 500_000)
    file.write_bytes(ask(node, "GET", SNAPSHOT).body)
    change(node)
    # The schedule saves the present data first.
    bucket.refuses = lambda method, key: method == "PUT" and "before-restore" in key and clock.sleep(2.5)
    done = command(node, *RESTORE, file, VAULT_CLIENT_TIMEOUT="2s", VAULT_MAX_RETRIES="0")
    assert done.returncode == 0 and value(node) == "first", done


@pytest.mark.long
@pytest.mark.limits_memory
@pytest.mark.timeout(1800)
def test_500_megabytes_come_back_with_default_settings(servers, tmp_path):
    # With TLS, the command uses HTTP/2.
    tls = ServerCertificate(tmp_path, ["127.0.0.1"])
    leader, file = servers.start(tls=tls), tmp_path / "a.snap"
    assert file.write_bytes(fill(leader, megabytes=500)) > 500_000_000
    done = command(leader, *RESTORE, file)
    assert done.returncode == 0 and value(leader) == "saved", done

    assert ask(leader, "DELETE", "sys/mounts/kv").status == 204
    standby = servers.start(node="two", joins=leader, tls=tls)
    with growth([standby]) as grown:
        done = command(standby, *RESTORE, file)
    assert done.returncode == 0 and grown[0] <= 30, (done, grown)
    for node in (leader, standby):
        eventually(lambda node=node: value(node) == "saved", "it serves the snapshot")
        assert len(ask(node, "GET", "kv/large/999").json["data"]["v"]) == 500_000
