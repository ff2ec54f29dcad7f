"""Two servers of one cluster: claims in the bucket, and the pause of the server that has lost."""

import contextlib
import re
import signal
import threading
import time
from pathlib import Path

import pytest

from engines.rotation.owner import Owner
from engines.rotation.test_declared import prepare
from engines.rotation.vendor import Vendor
from harness.aws import AWS
from harness.client import Client
from harness.directory import ROOT, Directory
from harness.waiting import HANG_LIMIT, eventually

from ..command_line import CommandLine
from .nodes import SNAPSHOT, ask, value
from .schedules import FOLDER, RESUME, Backup, problems, status, write_and_save

pytestmark = pytest.mark.independent

SAVE = "sys/storage/raft/snapshot-auto/save/nightly"
# A restore waits 100 seconds.
RESTORE_LIMIT = 100 + HANG_LIMIT


@pytest.fixture
def backup(servers, bucket):
    return Backup(servers.start(), bucket.address)


def snapshots(bucket):
    return {key: body for key, body in bucket.objects.items() if key.endswith(".snap")}


def newest(bucket):
    return "s3:/" + max(snapshots(bucket), key=bucket.times.get)


def claims(bucket, kind):
    return [key for key in list(bucket.objects) if key.endswith("." + kind)]


def await_pause(node):
    return eventually(lambda: problems(node).get("second_cluster"), "the server reports its pause", every=0.5)


def manage(node, database):
    """Gives the server a lease, a password that it rotates every few seconds, and one that is not due."""
    root = Client(node, node.root)
    url = f"postgresql://{{{{username}}}}:{{{{password}}}}@127.0.0.1:{database.port}/postgres?sslmode=disable"
    account = {"username": "root", "password": "rootpw", "connection_url": url}
    root.write("sys/mounts/db", type="database")
    root.write("db/config/main", plugin_name="postgresql-database-plugin", allowed_roles="*", **account)
    statement = """CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'"""
    root.write("db/roles/app", db_name="main", creation_statements=statement, max_ttl="24h", default_ttl="1h")
    for name, period in (("fixed", "5s"), ("unhurried", "24h")):
        database.query(f"create role {name} login")
        root.write(f"db/static-roles/{name}", db_name="main", username=name, rotation_period=period)
    return root.request("GET", "db/creds/app")


def accounts(database):
    return database.query("select rolname, rolpassword from pg_authid order by 1")


def check_that_a_replaced_server_does_no_harm(servers, backup, database, files, seconds):
    """Returns both servers, stopped, and the user whose revocation the replaced one withholds."""
    old, lease = backup.node, manage(backup.node, database)
    write_and_save(old, "last")
    old.kill()
    new = backup.successor(servers)
    assert new.start(flags=[f"-restore={FOLDER}"], bound=RESTORE_LIMIT) >= 100 and value(new) == "last"
    root = Client(new, new.root)
    eventually(lambda: ask(new, "GET", "db/static-creds/fixed").status == 200, "its password works")
    root.write("db/static-roles/fixed", username="fixed", rotation_period="24h")
    root.write("db/rotate-role/unhurried")
    write_and_save(new, "of the successor")
    new.stop()
    before = (accounts(database), files())

    old.start()
    assert "has taken over" in await_pause(old)
    root = Client(old, old.root)
    assert ask(old, "GET", "db/static-creds/unhurried").status == 500
    root.write("sys/leases/renew", lease_id=lease["lease_id"], increment=1)
    token = root.login("auth/token/create", policies=["default"], ttl="1s")
    assert "paused" in ask(old, "POST", "kv/a", {"v": "of the old one"}).headers["x-coffer-warning"]
    assert "paused" in ask(old, "POST", "auth/token/create", {}).json["warnings"][-1]
    assert ask(old, "POST", SAVE).status == 400 and status(old)["paused"] is True
    time.sleep(seconds)
    assert token.answer("GET", "auth/token/lookup-self").status == 403 and value(old) == "of the old one"
    assert old.stop() == 0
    assert (accounts(database), files()) == before
    assert backup.opened("read", "-field=v", "kv/a").stdout == "of the successor"
    return old, new, lease["data"]["username"]


def test_a_replaced_server_is_paused_until_a_person_decides(servers, bucket, backup, database):
    old, new, user = check_that_a_replaced_server_does_no_harm(servers, backup, database, lambda: snapshots(bucket), 8)

    # Neither the pause nor its end needs the bucket.
    bucket.refuses = lambda *_: True
    before = accounts(database)
    old.start()
    await_pause(old)
    assert accounts(database) == before and CommandLine(old).run("doctor").returncode != 0
    Client(old, old.root).write(RESUME)
    eventually(lambda: user not in database.query("select rolname from pg_roles"), "the revocation is made up for")
    eventually(lambda: not set(accounts(database)) <= set(before), "so is the rotation")
    login = eventually(lambda: ask(old, "GET", "db/static-creds/unhurried").json.get("data"), "it has a new password")
    assert database.query("select 1", user="unhurried", password=login["password"]) == ["1"]
    eventually(lambda: "second_cluster" not in problems(old), "the failure ends", every=0.5)

    bucket.refuses = lambda *_: False
    backup.configure()
    Client(old, old.root).write(RESUME, force=True)
    eventually(lambda: len(claims(bucket, "record")) == 2, "it has taken over")
    write_and_save(old, "resumed")
    new.start()
    await_pause(new)
    assert backup.opened("read", "-field=v", "kv/a").stdout == "resumed"


@pytest.mark.long
@pytest.mark.timeout(900)
def test_a_replaced_server_changes_nothing_in_five_minutes(servers, minio, database, tmp_path):
    def files():
        return {path: path.read_bytes() for path in (tmp_path / "data/backups").rglob("*") if path.is_file()}

    check_that_a_replaced_server_does_no_harm(servers, Backup(servers.start(), minio), database, files, 300)


def test_a_server_that_has_seen_the_original_needs_a_code(servers, bucket, backup):
    node, flags, before = backup.successor(servers), [f"-restore={FOLDER}"], snapshots(bucket)

    def refusal():
        assert node.process.wait(HANG_LIMIT) == 1
        return re.search(r"was running while this node waited.* (restore-\w+)$", node.log_tail(1))[1]

    backup.node.process.send_signal(signal.SIGSTOP)
    node.start(flags=flags, wait=False)
    eventually(lambda: "does not object within 100 seconds" in node.log_tail(), "it waits")
    bucket.refuses = lambda *_: True
    eventually(lambda: "the wait begins again" in node.log_tail(), "it outlasts an outage")
    bucket.refuses = lambda *_: False
    backup.node.process.send_signal(signal.SIGCONT)
    code = refusal()
    assert snapshots(bucket) == before and not problems(backup.node) and not claims(bucket, "claim")
    backup.node.kill()
    for more in ([], ["-restore-confirm=restore-00000000"]):
        node.start(flags=[*flags, *more], wait=False)
        assert refusal() == code
    bucket.refuse_claims()
    node.start(flags=[*flags, f"-restore-confirm={code}"])
    assert value(node) == "first"
    (problem,) = eventually(lambda: Client(node, node.root).read("sys/problems")["problems"], "the owner is told")
    assert re.fullmatch(r"restored:\d{4}-.*Z", problem["id"])


def test_values_that_are_generated_after_a_restore_are_reported(backup):
    node, root = backup.node, backup.root
    assert ask(node, "POST", SNAPSHOT, ask(node, "GET", SNAPSHOT).body).status in (200, 204)
    (problem,) = eventually(
        lambda: [each for each in root.read("sys/problems")["problems"] if each["kind"] == "restored"], "it is told"
    )
    # A server that was restored in place goes on at once.
    eventually(lambda: "withholds_work" not in root.read("sys/data-state"), "it works")
    assert "taken over" not in node.log_tail(1000)
    root.write("sys/problems/generated-values", values=["secret/shop/config#key"])
    root.write("sys/problems/accept", id=problem["id"], ttl="1s", reason="seen")
    eventually(lambda: list(problems(node)) == ["values_generated"], "only the new value is left", every=0.5)
    assert "secret/shop/config#key" in problems(node)["values_generated"]


def test_a_drill_writes_nothing_and_does_not_wait(servers, bucket, backup):
    backup.node.kill()
    bucket.requests.clear()
    node = backup.successor(servers)
    node.start(flags=[f"-restore={FOLDER}", "-drill"])
    Client(node, node.root).write("kv/a", v="changed")
    Client(node, node.root).write("sys/problems/check")
    assert not problems(node) and backup.opened("read", "-field=v", "kv/a").stdout == "first"
    assert node.stop() == 0 and {method for method, _ in bucket.requests} == {"GET"}


def test_a_copy_beside_its_original_is_paused_and_its_snapshots_rank_last(servers, bucket, backup):
    write_and_save(backup.node, "of the original")
    backup.node.stop()
    copy = backup.successor(servers)
    # Names have whole seconds.
    time.sleep(1)
    copy.start(flags=[f"-restore={newest(bucket)}"])
    write_and_save(copy, "of the copy")
    assert Client(copy, copy.root).read("sys/data-state")["withholds_work"] is True
    opened = backup.opened("read", "-field=v", "kv/a")
    assert opened.stdout == "of the copy" and "had not taken over yet" in opened.stderr

    bucket.refuses = lambda method, key: method == "PUT" and "/claims/" not in key
    backup.node.start()
    assert "restored from is running" in await_pause(copy) and "second_cluster" not in problems(backup.node)
    opened = backup.opened("read", "-field=v", "kv/a")
    assert (
        opened.stdout == "of the original" and "is newer, but its server was replaced, or was a copy" in opened.stderr
    )

    backup.node.kill()
    bucket.refuses = lambda *_: False
    assert ask(copy, "POST", SAVE).status == 400
    assert ask(copy, "POST", SAVE, {"resume": True}).status == 200
    assert backup.opened("read", "-field=v", "kv/a").stdout == "of the copy"


def test_a_replaced_server_that_cannot_look_neither_wins_nor_deletes(servers, bucket, backup):
    backup.configure(follow_retain_files=3)
    backup.await_saved()
    backup.node.kill()
    new, before = backup.successor(servers), snapshots(bucket)
    time.sleep(1)
    new.start(flags=[f"-restore={newest(bucket)}"])
    Client(new, new.root).write(RESUME, force=True)
    write_and_save(new, "of the successor")
    new.kill()
    later = snapshots(bucket).keys() - before.keys()

    time.sleep(1)
    bucket.refuses = lambda _, key: key.endswith(".record")
    backup.node.start()
    for number in range(3):
        write_and_save(backup.node, str(number))
    assert "403" in status(backup.node)["marker_error"] and later <= snapshots(bucket).keys()
    assert backup.node.log_tail(1000).count("cannot use claims/") == 1
    stop = backup.opened("read", "-field=v", "kv/a")
    preferred, newer = re.search(r"choice would be s3:/(\S+), but s3:/(\S+) is newer", stop.stderr).groups()
    assert stop.returncode == 2 and "server.restore.url" in stop.stderr
    assert preferred in later and "s3:/" + newer == newest(bucket)
    bucket.refuses = lambda *_: False
    backup.configure()
    await_pause(backup.node)


def test_forged_and_foreign_objects_stop_no_server(servers, bucket, backup):
    clone = backup.successor(servers)
    bucket.refuses = lambda method, key: method != "GET" and "/prod/" in key
    clone.start(flags=["-restore=" + backup.status()["last_snapshot_url"]])
    Client(clone, clone.root).write("sys/storage/raft/snapshot-auto/config/nightly", path_prefix="staging")
    Client(clone, clone.root).write(RESUME, force=True)
    (record,) = eventually(lambda: claims(bucket, "record"), "the clone owns its folder")
    clone.kill()
    bucket.refuses = lambda *_: False

    start = record.replace("/staging/", "/prod/").split("-")[0]
    bucket.objects[record.replace("/staging/", "/prod/")] = bucket.objects[record]
    bucket.objects[f"{start}-8000000000000-1.record"] = bytes(100_000)
    bucket.objects[f"{start}-0-0.objection"] = bucket.objects[f"{start}-8000000000000-2.claim"] = b"{}"
    backup.configure()
    eventually(lambda: f"{start}-8000000000000-2.objection" in bucket.objects, "it has looked, and objects")
    write_and_save(backup.node, "later")
    assert "paused" not in backup.status() and backup.opened("read", "-field=v", "kv/a").stdout == "later"


def test_the_watch_rotates_nothing_for_a_paused_server(servers, bucket, backup, tmp_path):
    backup.root.write("sys/mounts/secret", type="kv-v2")
    copy = backup.successor(servers)
    copy.start(flags=["-restore=" + backup.root.write(SAVE)["url"]])
    eventually(lambda: claims(bucket, "claim"), "the copy claims")
    # A write of the schedule makes the original look at once.
    backup.configure()
    await_pause(copy)
    owner = Owner(copy, tmp_path)
    with Vendor(tmp_path) as vendor:
        prepare(owner, vendor, changes={'"90d"': '"1s"'})
        with owner.start("config apply -watch") as watch:
            eventually(lambda: "Applied" in Path(watch.file.name).read_text(), "the files are applied")
            time.sleep(5)
            assert vendor.requests == []
            owner.write(RESUME, force=True)
            eventually(lambda: owner.value("shop/openai")["key"] != "sk-first", "it rotates", every=0.5)


def test_a_paused_server_changes_no_password(servers, bucket, backup, database):
    root, directory = backup.root, Directory()
    servers.callback(directory.remove)
    account = servers.enter_context(contextlib.closing(AWS()))
    manage(backup.node, database)
    root.request("DELETE", "db/static-roles/fixed")
    bind = {
        "url": directory.url,
        "binddn": f"cn=vault,{ROOT}",
        "bindpass": "vault-pw",
        "userattr": "uid",
        "userdn": ROOT,
    }
    for path, type in (("mounts/ldap", "ldap"), ("auth/ldap", "ldap"), ("mounts/aws", "aws"), ("mounts/v2", "kv-v2")):
        root.write(f"sys/{path}", type=type)
    root.write("auth/ldap/config", **bind)
    root.write("ldap/config", **bind)
    root.write("ldap/static-role/deploy", username="deploy", rotation_period="24h")
    root.write("ldap/library/ops", service_account_names="report")
    root.write("ldap/library/ops/check-out")
    root.write(
        "aws/config/root", access_key="AKIA0", secret_key="first", iam_endpoint=account.url, sts_endpoint=account.url
    )
    root.write("aws/static-roles/backup", username="backup", rotation_period="24h")
    root.write("v2/data/a", data={"key": "first"})
    copy = backup.successor(servers)
    copy.start(flags=["-restore=" + root.write(SAVE)["url"]])
    eventually(lambda: claims(bucket, "claim"), "the copy claims")
    backup.configure()
    await_pause(copy)

    before = accounts(database)
    changes = {
        "db/rotate-role/unhurried": {},
        "db/rotate-root/main": {},
        "db/static-roles/new": {"db_name": "main", "username": "fixed", "rotation_period": "24h"},
        "ldap/rotate-role/deploy": {},
        "ldap/rotate-root": {},
        "ldap/static-role/new": {"username": "backup", "rotation_period": "24h"},
        "ldap/library/new": {"service_account_names": "backup"},
        "ldap/library/manage/ops/check-in": {},
        "auth/ldap/config/rotate-root": {},
        "aws/config/rotate-root": {},
        "aws/static-roles/new": {"username": "other", "rotation_period": "24h"},
    }
    assert {path: ask(copy, "POST", path, body).status for path, body in changes.items()} == dict.fromkeys(changes, 409)
    assert ask(copy, "DELETE", "aws/static-roles/backup").status == 409
    for path in ("db/static-roles/new", "ldap/library/new"):
        assert ask(copy, "GET", path).status == 404
    rotation = CommandLine(copy).run("kv", "rotate", "-field=key", "v2/a", "--", "echo", "second")
    assert rotation.returncode == 2 and "This server is paused" in rotation.stderr
    assert accounts(database) == before

    Client(copy, copy.root).write(RESUME, force=True)
    assert ask(copy, "POST", "db/rotate-role/unhurried").status < 300


def test_a_bucket_that_hangs_delays_background_work_after_a_failover_only_at_first(servers, bucket):
    first, *others = servers.start_three()
    Backup(first, bucket.address)
    # A node that has just been unsealed cannot tell a failover from a start.
    time.sleep(7)
    released = threading.Event()
    bucket.refuses = lambda *_: not released.wait(2 * HANG_LIMIT)
    first.kill()

    def goes_on():
        answer = ask(others[0], "GET", "sys/data-state")
        return answer.status == 200 and "withholds_work" not in answer.json["data"]

    try:
        eventually(lambda: any(ask(node, "GET", "sys/health").status == 200 for node in others), "another node leads")
        eventually(goes_on, "it goes on")
        assert value(others[0]) == "first"
    finally:
        released.set()


def test_after_a_start_only_expiries_wait_for_the_bucket(bucket, backup, database):
    node, root = backup.node, backup.root
    expiring = manage(node, database)
    revoked = root.request("GET", "db/creds/app")
    root.write("sys/policies/acl/app", policy='path "db/creds/app" { capabilities = ["read"] }')
    short, long = (root.login("auth/token/create", policies=["app"], ttl="1h") for _ in range(2))
    of_short, of_long = (token.request("GET", "db/creds/app") for token in (short, long))

    def exists(lease):
        return lease["data"]["username"] in database.query("select rolname from pg_roles")

    node.kill()
    bucket.is_away = True
    node.start()
    password = database.query("select rolpassword from pg_authid where rolname = 'fixed'")
    root.write("sys/leases/renew", lease_id=expiring["lease_id"], increment=1)
    root.write("auth/token/renew", token=short.token, increment=1)
    assert root.answer("POST", "sys/leases/revoke", {"lease_id": revoked["lease_id"], "sync": False}).status == 202
    root.write("auth/token/revoke", token=long.token)
    eventually(lambda: not exists(revoked) and not exists(of_long), "the clients' revocations are done")
    time.sleep(12)
    assert exists(expiring) and exists(of_short) and short.answer("GET", "auth/token/lookup-self").status == 403
    assert database.query("select rolpassword from pg_authid where rolname = 'fixed'") == password

    bucket.refuses, bucket.is_away = lambda *_: True, False
    eventually(lambda: not exists(expiring) and not exists(of_short), "a refusal ends the wait")


def test_an_interrupted_rotation_does_not_wait_for_the_bucket(bucket, backup, database):
    manage(backup.node, database)
    database.query("create role broken login; create table trap ()")
    statements = [
        "SELECT pg_terminate_backend(pg_backend_pid()) FROM trap",
        "ALTER ROLE broken PASSWORD '{{password}}'",
    ]
    role = {"db_name": "main", "username": "broken", "rotation_period": "24h", "rotation_statements": statements}
    backup.root.write("db/static-roles/broken", **role)
    first = backup.root.read("db/static-creds/broken")["password"]
    database.query("insert into trap default values")
    backup.root.is_refused("POST", "db/rotate-role/broken", status=500, error="unable to finish")
    backup.node.kill()
    database.query("delete from trap")
    bucket.is_away = True
    backup.node.start()
    eventually(lambda: backup.root.read("db/static-creds/broken")["password"] != first, "the rotation is finished")


@pytest.mark.parametrize("change", ["move", "delete"])
def test_a_copy_gets_around_its_claim_neither_by_its_schedule_nor_by_resume(servers, bucket, backup, change):
    source = backup.root.write(SAVE)["url"]
    backup.node.stop()
    copy = backup.successor(servers)
    copy.start(flags=[f"-restore={source}"])
    root = Client(copy, copy.root)
    eventually(lambda: claims(bucket, "claim"), "the copy claims")
    if change == "move":
        root.write("sys/storage/raft/snapshot-auto/config/nightly", path_prefix="staging")
    else:
        root.request("DELETE", "sys/storage/raft/snapshot-auto/config/nightly")
    copy.kill()
    copy.start()
    backup.node.start()
    assert "resuming it harms production" in await_pause(copy)

    before = set(claims(bucket, "claim"))
    assert "if no other one objects" in ask(copy, "POST", RESUME).headers["x-coffer-warning"]
    (claim,) = eventually(
        lambda: [key for key in set(claims(bucket, "claim")) - before if "/prod/" in key], "it claims"
    )
    assert root.read("sys/data-state")["withholds_work"] is True
    backup.configure()
    eventually(lambda: claim.replace(".claim", ".objection") in bucket.objects, "the original objects again")
    eventually(lambda: copy.log_tail(1000).count("this server is paused") == 2, "the copy is paused again")
    assert not claims(bucket, "record") and "paused" not in backup.status()


def test_a_refusal_of_the_absent_marker_stops_no_restore(servers, bucket, backup):
    backup.node.kill()
    bucket.refuses = lambda method, key: "/leader-" in key or (method == "PUT" and "/claims/" in key)
    node = backup.successor(servers)
    node.start(flags=[f"-restore={FOLDER}"])
    assert value(node) == "first"


@pytest.mark.long
def test_an_idle_server_makes_one_request_in_45_seconds(bucket, backup):
    backup.await_saved()
    time.sleep(10)
    bucket.requests.clear()
    time.sleep(135)
    assert bucket.requests == [("GET", "/backups/")] * 3


@pytest.mark.long
def test_a_named_file_takes_over_through_its_schedule(servers, bucket, backup):
    source = backup.status()["last_snapshot_url"]
    backup.node.kill()
    new = backup.successor(servers)
    new.start(flags=[f"-restore={source}"])
    eventually(lambda: claims(bucket, "record"), "nobody has objected", within=RESTORE_LIMIT)
    assert "withholds_work" not in Client(new, new.root).read("sys/data-state")
    backup.node.start()
    await_pause(backup.node)
