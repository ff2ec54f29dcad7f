"""The keys, nodes and snapshots of a cluster."""

import base64
import subprocess
import time

import pytest

from data.snapshots.nodes import fill
from data.snapshots.test_rotations import connect
from harness.client import Client
from harness.postgresql import Cluster
from harness.programs import find

from .site import UNSEAL_KEYS

RAFT = "sys/storage/raft/"


def upload(person, label, *files):
    person.act("value", label, "input", text="\n".join(map(str, files)))


def launch(server, status):
    server.start(wait=False)
    server.await_health(time.monotonic(), 60, {status})
    return server


def test_a_node_joins_is_sealed_and_is_removed(site, person):
    first, second, third = (
        launch(site.servers.prepare(seal=UNSEAL_KEYS, node=name), 501) for name in ("one", "two", "three")
    )
    keys = Client(first).request("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
    root, [key] = Client(first, keys["root_token"]), keys["keys"]
    Client(first).request("PUT", "sys/unseal", {"key": key})
    first.await_health(time.monotonic(), 60, {200})
    Client(second).request("PUT", RAFT + "join", {"leader_api_addr": first.url})
    Client(second).request("PUT", "sys/unseal", {"key": key})

    person.address = site.address_of(third)
    person.go("/ui/")
    person.press("Join a cluster")
    for address, text in {third.url: "Check that an unsealed node answers", first.url: "This server is sealed"}.items():
        person.fill("Address of a node of the cluster", address)
        person.press("Join")
        person.await_text(text)
    person.fill("Share of the unseal key", key)
    person.press("Unseal")
    person.element("Log in")

    def state():
        return root.read(RAFT + "autopilot/state")

    def await_condition(condition):
        person.wait(f"it is not {condition}", lambda: state()["servers"]["three"].get("condition") == condition)
        assert state()["servers"]["three"]["condition_since"]
        person.press("Reload")
        person.await_text(f"The node three is {condition}")

    person.wait("the node does not vote", lambda: len(state()["voters"]) == 3 and state()["healthy"])
    # A standby shows the same as the leader.
    person.address = site.address_of(second)
    person.log_in(root.token, to="/ui/operations/snapshots")
    person.press("Download a snapshot")
    person.await_text("Downloaded")
    person.follow("/ui/operations/health")
    root.write(RAFT + "autopilot/configuration", last_contact_threshold="2s")
    third.kill()
    await_condition("unreachable")
    root.write(RAFT + "autopilot/configuration", last_contact_threshold="10s")
    launch(third, 503)
    await_condition("sealed")
    assert person.call("GET", f"/element/{person.element('Unseal three')}/property/href") == third.url + "/ui/start"

    person.press("Remove three")
    person.fill("Type three to confirm", "three")
    person.confirm("Remove")
    person.await_text("Removed three")
    assert state()["voters"] == ["one", "two"]
    leader = state()["leader"]
    person.press("Step down")
    person.confirm("Step down")
    person.await_text("is no longer the leader")
    assert state()["leader"] != leader


@pytest.fixture
def root(site, person):
    """Of a server with Raft, whose page of snapshots is open."""
    server = site.servers.start()
    person.address = site.address_of(server)
    person.log_in(server.root, to="/ui/operations/snapshots")
    return Client(server, server.root)


def test_restores_an_uploaded_snapshot(root, person, tmp_path):
    root.write("sys/mounts/kv", type="kv")
    root.write("kv/a", value="old")
    snapshot = root.answer("GET", RAFT + "snapshot").body
    (tmp_path / "whole.snap").write_bytes(snapshot)
    (tmp_path / "cut.snap").write_bytes(snapshot[:-100])
    root.write("kv/a", value="new")
    person.press("Restore a snapshot")
    for file, word in [("whole.snap", "yes"), ("cut.snap", "restore")]:
        upload(person, "Snapshot file", tmp_path / file)
        person.fill("Type restore to confirm", word)
        person.confirm("Restore")
        person.await_quiet()
        assert person.run("return document.querySelector('dialog [role=alert]') !== null")
        assert root.read("kv/a") == {"value": "new"}
    upload(person, "Snapshot file", tmp_path / "whole.snap")
    person.await_text("The data goes back to")
    person.await_text("It is a snapshot of this cluster")
    person.confirm("Restore")
    person.await_text("Restored whole.snap")
    assert root.read("kv/a") == {"value": "old"}


def test_names_rotated_passwords_and_restores_a_large_file(site, person, request, tmp_path):
    database = Cluster()
    request.addfinalizer(database.remove)
    server = site.servers.start(listener="max_request_size = 600000")
    root, file = Client(server, server.root), tmp_path / "large.snap"
    connect(root, database, "db", "rotated_since", "left_alone")
    file.write_bytes(fill(server, megabytes=2))
    root.write("db/rotate-root/rotated_since")
    root.write("db/rotate-role/rotated_since")
    person.address = site.address_of(server)
    person.log_in(server.root, to="/ui/operations/snapshots")
    person.press("Restore a snapshot")
    upload(person, "Snapshot file", file)
    person.await_text("the restore locks it out")
    named = person.run("return [...document.querySelectorAll('dialog li')].map((item) => item.textContent)")
    assert named == ["db/config/rotated_since", "db/static-roles/rotated_since"]
    person.fill("Type restore to confirm", "restore")
    person.confirm("Restore")
    person.await_text("Restored large.snap")
    assert root.read("kv/a") == {"v": "saved"}


def test_downloads_and_restores_a_listed_snapshot(root, person, tmp_path):
    root.write("sys/mounts/kv", type="kv")
    root.write("kv/a", value="old")
    stored, downloads = tmp_path / "stored", tmp_path / "downloads"
    stored.mkdir()
    root.write(RAFT + "snapshot-auto/config/disk", interval="24h", storage_type="local", path_prefix=str(stored))
    person.wait("no snapshot", lambda: root.read(RAFT + "snapshot-auto/status/disk")["last_snapshot_url"])
    root.write("kv/a", value="new")
    (file,) = stored.glob("*.snap")
    person.command("Page.setDownloadBehavior", behavior="allow", downloadPath=str(downloads))
    person.press("Reload")
    person.press(f"Actions for {file.name}")
    person.press("Download")
    copy = downloads / file.name
    person.wait("no copy", lambda: copy.exists() and copy.read_bytes() == file.read_bytes())
    person.press(f"Actions for {file.name}")
    person.press("Restore")
    person.await_text("It is a snapshot of this cluster")
    person.await_text("snapshot recover")
    person.fill("Type restore to confirm", "yes")
    person.confirm("Restore")
    person.await_quiet()
    assert root.read("kv/a") == {"value": "new"}
    person.fill("Type restore to confirm", "restore")
    person.confirm("Restore")
    person.await_text(f"Restored {file.name}")
    (before,) = stored.glob("*-before-restore-*.snap")
    person.await_text(before.name)
    assert root.read("kv/a") == {"value": "old"}


def test_schedules_snapshots(root, person, tmp_path):
    person.press("New schedule")
    person.fill("Name", "disk")
    person.fill("Folder", str(tmp_path))
    person.confirm("Create")
    person.await_text("every 6 h")
    person.wait("no snapshot", lambda: root.read(RAFT + "snapshot-auto/status/disk")["last_snapshot_url"])
    before = root.read(RAFT + "snapshot-auto/config/disk")
    person.press("Reload")
    person.await_text(f"This one\t{root.read(RAFT + 'snapshot-auto/status/disk')['last_snapshot_url']}")
    person.press("Actions for disk")
    person.press("Edit disk")
    person.fill("Snapshots to keep", "3")
    person.confirm("Save")
    person.element("Actions for disk")
    assert root.read(RAFT + "snapshot-auto/config/disk") == {**before, "retain": 3}
    person.follow("/ui/operations/health")
    person.await_text("this is a root token")
    assert "Manage snapshots" not in person.text
    person.press("Snapshots")
    person.press("Actions for disk")
    person.press("Delete disk")
    person.confirm("Delete")
    person.await_text("No snapshots are scheduled")
    assert root.answer("LIST", RAFT + "snapshot-auto/config").status == 404


def test_encrypts_the_first_keys_and_downloads_them(site, person, tmp_path_factory):
    find("gpg")
    home = tmp_path_factory.mktemp("gpg")

    def gpg(*words, input=b""):
        command = ["gpg", "--homedir", home, "--batch", *words]
        return subprocess.run(command, input=input, capture_output=True, check=True).stdout

    site.servers.callback(subprocess.run, ["gpgconf", "--homedir", home, "--kill", "all"])
    gpg("--passphrase", "", "--quick-generate-key", "ann@example.com", "future-default", "default", "never")
    (home / "ann.asc").write_bytes(gpg("--armor", "--export"))
    (home / "ann.gpg").write_bytes(gpg("--export"))
    server = site.uninitialised(person, seal=UNSEAL_KEYS)
    person.go("/ui/")
    person.press("Encrypt the keys with PGP")
    upload(person, "Public keys for the shares", home / "ann.asc", home / "ann.gpg")
    upload(person, "Public key for the root token", home / "ann.asc")
    person.press("Set up")
    person.await_text("one public key for each share: 5, not 2")
    person.fill("Shares", "2")
    person.fill("Needed to unseal", "2")
    person.await_text("With 2 shares of which 2 are needed, none may be lost")
    person.press("Set up")
    person.command("Page.setDownloadBehavior", behavior="allow", downloadPath=str(home))
    person.press("Download all")
    file = home / "coffer-keys.txt"
    lines = person.wait("no file", lambda: file.exists() and file.read_text().splitlines())
    *shares, token = (gpg("--decrypt", input=base64.b64decode(line.split()[-1])).decode() for line in lines)
    for share in shares:
        Client(server).request("PUT", "sys/unseal", {"key": share})
    server.await_health(time.monotonic(), 60, {200})
    assert Client(server, token).read("auth/token/lookup-self")["policies"] == ["root"]
    person.press("I have stored all of them")
    person.press("Continue")
