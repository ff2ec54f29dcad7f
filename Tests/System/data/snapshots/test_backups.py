"""Folders of snapshots: what a schedule deletes, what a restore chooses, and copies that people open."""

import base64
import contextlib
import json
import os
import signal
import socket
import threading
import time
from pathlib import Path

import pytest

from harness.bucket import Bucket
from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from harness.waiting import HANG_LIMIT, eventually

from ..command_line import CommandLine
from .nodes import SNAPSHOT, ask, fill, key_of, successor, value

pytestmark = pytest.mark.independent

OPEN = ["operator", "raft", "snapshot", "open"]
SCHEDULE = "sys/storage/raft/snapshot-auto/{}/nightly"


def schedule(node, **settings):
    """Returns the status after the first snapshot."""
    root = Client(node, node.root)
    root.write(SCHEDULE.format("config"), interval="24h", **settings)
    eventually(lambda: root.read(SCHEDULE.format("status"))["last_snapshot_url"], "the first snapshot is stored")
    return root.read(SCHEDULE.format("status"))


def cluster_tag(node):
    return ask(node, "GET", "sys/health").json["cluster_id"][:8]


@pytest.fixture
def node(servers):
    return servers.start()


@pytest.fixture
def folder(node, tmp_path):
    """Has a snapshot with the value `saved`, and a later one with `newer`."""
    for day, snapshot in enumerate([fill(node), ask(node, "GET", SNAPSHOT).body], 1):
        (tmp_path / f"coffer-snapshot-2020010{day}T030000Z{cluster_tag(node)}.snap").write_bytes(snapshot)
    return tmp_path


def damage_newest(folder):
    newest = max(folder.glob("*.snap"))
    newest.write_bytes(newest.read_bytes()[:-2000])
    return newest.name


def test_the_names_of_the_files_do_not_decide(servers, node, folder):
    oldest, stranger = min(folder.glob("*.snap")), servers.start()
    (folder / f"coffer-snapshot-20200201T030000Z{cluster_tag(node)}.snap").write_bytes(oldest.read_bytes())
    (folder / f"coffer-snapshot-20200202T030000Z{cluster_tag(node)}.snap").write_bytes(fill(stranger))
    assert value(successor(servers, node, folder)) == "newer"


def test_a_file_with_another_key_leaves_the_storage_empty(servers, node, folder):
    (folder / "other").write_bytes(fill(servers.start()))
    empty = successor(servers, node, folder / "other", wait=False)
    assert empty.process.wait(HANG_LIMIT) == 1 and "the seal cannot open it" in empty.log_tail()
    empty.start(flags=[f"-restore={folder}"])
    assert value(empty) == "newer"


def test_a_drill_fails_if_the_saved_secret_has_no_keys_for_the_bucket(node, tmp_path):
    key = base64.b64encode(Path(node.folder, "seal.key").read_bytes()).decode()
    saved = {"data": {"key": key, "AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": ""}}
    (tmp_path / "saved.yaml").write_text(json.dumps(saved))
    keys = {"AWS_ACCESS_KEY_ID": "shell", "AWS_SECRET_ACCESS_KEY": "shell"}
    with contextlib.closing(Bucket()) as bucket:
        bucket.objects["/backups/a.snap"] = fill(node)
        flags = [f"-key-file={tmp_path}/saved.yaml", f"-s3-endpoint={bucket.address}"]
        done = CommandLine(node).run(*OPEN, *flags, "s3://backups/", **keys)
    assert done.returncode == 2 and "is empty in the saved Secret" in done.stderr


def test_a_restore_takes_the_newest_snapshot_that_is_intact(servers, node, folder):
    assert value(successor(servers, node, folder)) == "newer"
    damaged = damage_newest(folder)
    second = successor(servers, node, folder)
    assert value(second) == "saved"
    assert any("WARN" in line and damaged in line for line in second.log_tail(99).splitlines())


def test_a_new_key_gets_a_snapshot_which_survives_a_restore_with_the_old_one(servers, node, tmp_path):
    def newest(server):
        return Client(server, server.root).read(SCHEDULE.format("status"))["last_snapshot_url"].removeprefix("file://")

    def await_next_second():
        second = int(time.time())
        eventually(lambda: time.time() > second + 1, "the next snapshot gets another name")

    root = Client(node, node.root)
    root.write("sys/mounts/kv", type="kv")
    schedule(node, retain=2, storage_type="local", path_prefix=str(tmp_path))
    first = newest(node)
    root.write("kv/a", v="newer")
    node.stop()
    key = Path(node.folder, "new.key")
    key.touch(0o600)
    key.write_bytes(os.urandom(32))
    node.seal = f"""seal "static" {{
      current_key_id  = "new"
      current_key     = "file://{key}"
      previous_key_id = "{node.key_id}"
      previous_key    = "file://{node.folder}/seal.key"
    }}"""
    node.configure()
    await_next_second()
    node.start()
    second = eventually(lambda: newest(node) != first and newest(node), "the new key gets a snapshot")
    assert CommandLine(node).run(*OPEN, f"-key-file={key}", second).returncode == 0
    node.stop()

    await_next_second()
    stopped = successor(servers, node, tmp_path, wait=False)
    assert stopped.process.wait(HANG_LIMIT) == 1
    assert all(text in stopped.log_tail(1) for text in (first, second, "may be outdated", "server.restore.url"))
    restored = successor(servers, node, first)
    assert value(restored) == 404
    assert schedule(restored, retain=2, storage_type="local", path_prefix=str(tmp_path))["passed_over"] == [
        Path(second).name
    ]


def test_changing_a_schedule_during_its_snapshot_loses_no_status(node, tmp_path):
    root = Client(node, node.root)
    for number in range(10):
        name = SCHEDULE + str(number)
        settings = {"interval": "24h", "storage_type": "local", "path_prefix": f"{tmp_path}/{number}"}
        for retain in range(1, 20):
            root.write(name.format("config"), retain=retain, **settings)
        eventually(lambda name=name: root.read(name.format("status"))["last_snapshot_url"], "the snapshot is stored")
    assert "will retry" not in node.log_tail(999)


def test_a_link_does_not_give_two_schedules_one_folder(node, tmp_path):
    schedule(node, storage_type="local", path_prefix=f"{tmp_path}/real")
    (tmp_path / "link").symlink_to("real")
    settings = {"interval": "1h", "storage_type": "local", "path_prefix": f"{tmp_path}/link"}
    Client(node, node.root).is_refused("POST", SCHEDULE.format("config") + "2", settings, 400, "same place")


@pytest.mark.parametrize("has_tags", [True, False])
def test_a_new_cluster_deletes_nothing_and_a_restore_does_not_guess(servers, node, folder, has_tags):
    if not has_tags:
        for file in folder.glob("*.snap"):
            file.rename(file.with_name(file.name.replace(cluster_tag(node), "")))
    before, other = set(folder.iterdir()), servers.start()
    assert schedule(other, retain=1, storage_type="local", path_prefix=str(folder))["other_clusters"]
    assert before < set(folder.iterdir())
    assert "snapshots of other clusters" in CommandLine(other).run("doctor").stdout
    refusing = successor(servers, node, folder, wait=False)
    assert refusing.process.wait(HANG_LIMIT) == 1
    assert cluster_tag(node) in refusing.log_tail() and cluster_tag(other) in refusing.log_tail()


def test_a_folder_is_not_restored_with_another_key(servers, folder):
    refusing = successor(servers, servers.prepare(), folder, wait=False)
    assert refusing.process.wait(HANG_LIMIT) == 1 and "opens with this key" in refusing.log_tail()


def test_an_endpoint_may_end_with_its_bucket(servers, node):
    fill(node)
    with contextlib.closing(Bucket()) as bucket:
        settings = {"storage_type": "aws-s3", "aws_s3_bucket": "backups", "aws_s3_region": "eu"}
        settings |= {
            "aws_s3_endpoint": bucket.address + "/backups/",
            "aws_access_key_id": "a",
            "aws_secret_access_key": "b",
        }
        Client(node, node.root).is_refused(
            "POST",
            SCHEDULE.format("config"),
            {"interval": "1h", "path_prefix": "./lab", **settings},
            400,
            "path_prefix",
        )
        url = schedule(node, path_prefix="lab", **settings)["last_snapshot_url"]
        assert [key for key in bucket.objects if key.endswith(".snap")] == [url.removeprefix("s3:/")]
        variables = {"ENDPOINT": bucket.address, "ACCESS_KEY_ID": "a", "SECRET_ACCESS_KEY": "b"}
        environment = {f"COFFER_RESTORE_S3_{name}": text for name, text in variables.items()}
        node.kill()
        bucket.refuse_claims()
        assert value(successor(servers, node, "s3://backups/lab", environment=environment)) == "newer"


def test_a_slow_restore_tells_systemd_and_stops_at_a_signal(servers, tmp_path):
    ended = threading.Event()

    class Slow(MockHandler):
        def do_GET(self):
            self.send_response(200)
            self.end_headers()
            ended.wait(2 * HANG_LIMIT)

    with MockServer(Slow) as web, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(f"\0coffer-{os.getpid()}")
        systemd.settimeout(HANG_LIMIT)
        variables = {"NOTIFY_SOCKET": f"@coffer-{os.getpid()}"}
        node = successor(servers, servers.prepare(), f"{web.url}/a.snap", wait=False, environment=variables)
        while b"STATUS=downloading" not in (message := systemd.recv(999)):
            assert b"READY" not in message
        assert message.startswith(b"EXTEND_TIMEOUT_USEC=")
        node.process.terminate()
        assert node.process.wait(HANG_LIMIT) == -signal.SIGTERM
        ended.set()
    node.root = None
    node.start()


def test_a_drill_says_what_is_in_the_snapshot_and_fails_for_a_bad_one(servers, node, folder):
    cli = CommandLine(node)
    report = cli.json(" ".join(OPEN), key_of(node), "-max-age=1h", str(folder))
    assert report["mounts"] == [{"path": "kv/", "type": "kv", "secrets": 3}]
    assert report["cluster_id"].startswith(cluster_tag(node)) and 0 <= report["age"] < 3600
    assert "Age" in cli.output(*OPEN, f"-config={node.folder}/server.hcl", str(folder))
    assert "Age" in cli.output(*OPEN, str(folder), input=Path(node.folder, "seal.key").read_text() + "\n")
    assert cli.run(*OPEN, key_of(node), "-max-age=1ms", str(folder)).returncode == 2
    assert cli.run(*OPEN, key_of(servers.prepare()), str(folder)).returncode == 2
    damage_newest(folder)
    assert cli.run(*OPEN, key_of(node), str(folder)).returncode == 2


def test_doctor_warns_until_a_copy_of_the_key_is_shown(servers, node, folder):
    cli = CommandLine(node)
    assert "nobody has shown a copy" in cli.run("doctor").stdout
    assert cli.run("operator", "verify-seal-key", f"{servers.prepare().folder}/seal.key").returncode == 2
    assert "nobody has shown a copy" in cli.run("doctor").stdout
    cli.output(*OPEN, key_of(node), "-record", str(folder))
    assert "nobody has shown a copy" not in cli.run("doctor").stdout
    manifest = {"kind": "Secret", "stringData": {"key": Path(node.folder, "seal.key").read_text()}}
    (folder / "saved.yaml").write_text(json.dumps(manifest))
    cli.output("operator", "verify-seal-key", str(folder / "saved.yaml"))


def test_unseal_keys_open_a_snapshot(servers, tmp_path):
    node = servers.prepare(seal=" ")
    node.start(wait=False)
    keys = eventually(
        lambda: ask(node, "PUT", "sys/init", {"secret_shares": 3, "secret_threshold": 2}).json,
        "it listens",
        tolerate=OSError,
    )
    node.root = keys["root_token"]
    for key in keys["keys"][:2]:
        ask(node, "PUT", "sys/unseal", {"key": key})
    (tmp_path / "a.snap").write_bytes(fill(node))
    cli, command = (
        CommandLine(node),
        [*OPEN, str(tmp_path / "a.snap"), "--", node.binary, "kv", "get", "-field=v", "kv/a"],
    )
    assert cli.output(*command, input="\n".join(keys["keys_base64"][1:]) + "\n") == "saved"
    assert cli.run(*command, input=f"{keys['keys'][0]}\n{'12' * 33}\n").returncode == 2


def test_a_copy_is_private_and_leaves_the_database_alone(node, postgresql, tmp_path):
    root, cli = Client(node, node.root), CommandLine(node)
    url = f"postgresql://root:rootpw@127.0.0.1:{postgresql.port}/postgres?sslmode=disable"
    root.write("sys/mounts/db", type="database")
    root.write("db/config/main", plugin_name="postgresql-database-plugin", allowed_roles="*", connection_url=url)
    root.write("db/roles/app", db_name="main", creation_statements='CREATE ROLE "{{name}}"', default_ttl="1h")
    ending = root.request("GET", "db/creds/app")
    root.write("sys/leases/renew", lease_id=ending["lease_id"], increment="3s")
    (tmp_path / "a.snap").write_bytes(fill(node))
    user, query = ending["data"]["username"], "select rolname from pg_roles where rolname like 'v-%'"
    eventually(lambda: not postgresql.query(query), "the lease ends")
    postgresql.query(f'create role "{user}"')

    script = f"""sleep 1; $0 kv get -format=json -field=v kv/a | sed 's/.*/{{"v": &}}/' > {tmp_path}/back
        echo $VAULT_TOKEN ${{VAULT_ADDR#unix://}}; $0 kv put kv/b v=lost > /dev/null; exit 7"""
    done = cli.run(*OPEN, key_of(node), str(tmp_path / "a.snap"), "--", "sh", "-c", script, node.binary)
    token, address = done.stdout.split()
    assert (done.returncode, done.stderr) == (7, "") and not os.path.exists(os.path.dirname(address))
    assert Client(node, token).answer("GET", "kv/a").status == 403
    assert postgresql.query(query) == [user] and root.read("kv/b") == {"v": "saved"}
    cli.output("kv", "put", "kv/a", "-", input=(tmp_path / "back").read_text())
    assert value(node) == "saved"

    leased = root.read("db/creds/app")["username"]
    findings = cli.run("doctor").stdout
    assert f"have no lease, so nothing deletes them: {user}\n" in findings and leased not in findings


def test_the_server_knows_which_states_its_data_includes(servers, node, tmp_path):
    def state(server=node):
        return ask(server, "GET", "sys/data-state").json["data"]["state"]

    def included(server, *states):
        answer = ask(server, "GET", "sys/data-state?since=" + ",".join(states))
        return answer.status == 200 and answer.json["data"]["included"]

    saved = state()
    (tmp_path / "a.snap").write_bytes(fill(node))
    later = state()
    node.stop()
    os.system(f"cp -a {node.store} {tmp_path}/volume")
    node.start()
    ask(node, "PUT", "kv/a", {"v": "last"})
    last = state()
    assert included(node, saved, later, last, state(servers.start()), "junk") == [saved, later, last]
    assert included(successor(servers, node, tmp_path / "a.snap"), saved, later, last) == [saved]

    node.stop()
    os.system(f"rm -r {node.store}; cp -a {tmp_path}/volume {node.store}")
    node.start()
    for _ in range(20):
        ask(node, "PUT", "kv/a", {"v": "other"})
    assert included(node, saved, later, last) == [saved, later]
    assert ask(node, "POST", SNAPSHOT, (tmp_path / "a.snap").read_bytes()).status in (200, 204)
    assert included(node, saved, later, last) == [saved]
