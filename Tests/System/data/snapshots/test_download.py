"""Downloading a snapshot that a schedule has stored."""

import json
from pathlib import Path
from urllib.parse import urlencode

from harness.client import Client
from harness.waiting import eventually

RAFT = "sys/storage/raft/"


def test_sends_only_listed_snapshots_to_those_who_may_save_and_list(servers, tmp_path):
    server = servers.start(audit=True)
    root = Client(server, server.root)
    folder = tmp_path / "stored"
    folder.mkdir()
    root.write(RAFT + "snapshot-auto/config/disk", interval="24h", storage_type="local", path_prefix=str(folder))
    (listed,) = eventually(lambda: root.read(RAFT + "snapshot-auto/files/disk")["files"], "a snapshot is stored")
    name = listed["name"]
    content = (folder / name).read_bytes()

    def download(client=root, **query):
        return client.answer("GET", f"{RAFT}snapshot?{urlencode(query)}")

    assert download(schedule="disk", file=name).body == content
    entries = [json.loads(line) for line in Path(server.folder, "audit.log").read_text().splitlines()]
    requests = [entry["request"] for entry in entries if entry["request"].get("path") == RAFT + "snapshot"]
    assert [request.get("data") for request in requests] == [{"schedule": "disk", "file": name}] * 2
    (tmp_path / name).write_bytes(content)
    (folder / "unlisted.snap").write_bytes(content)
    for other in (f"../{name}", str(tmp_path / name), "unlisted.snap", ""):
        assert download(schedule="disk", file=other).status == 404, other
    assert (download(schedule="other", file=name).status, download(file=name).status) == (404, 400)
    (folder / f"text-{name}").write_text("no snapshot" * 100)
    (folder / f"link-{name}").symlink_to(tmp_path / name)
    assert [download(schedule="disk", file=f"{kind}-{name}").status for kind in ("text", "link")] == [400, 502]

    saving = f'path "{RAFT}snapshot" {{ capabilities = ["read"] }}\n'
    listing = f'path "{RAFT}snapshot-auto/files/*" {{ capabilities = ["read", "sudo"] }}\n'
    client = root.login("auth/token/create", policies=["backups"])
    for policy, status in ((saving, 403), (listing, 403), (saving + listing, 200)):
        root.write("sys/policies/acl/backups", policy=policy)
        assert download(client, schedule="disk", file=name).status == status, policy
