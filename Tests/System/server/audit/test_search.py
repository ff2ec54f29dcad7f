"""`sys/audit-entries` on a server that has been in use."""

import datetime
import gzip
import subprocess
import time

import pytest

from harness.client import Client
from harness.used_server import DAYS, NESTED_MOUNT, UsedServer
from harness.waiting import HANG_LIMIT, eventually


@pytest.fixture(scope="module")
def used(module_servers):
    return UsedServer(module_servers.start(dev=True), rounds=2)


def pages(root, after="", **query):
    while True:
        page = root.write("sys/audit-entries", after=after, **query)
        yield page
        if not (after := page["next"]):
            return


def entries(root, **query):
    return [entry for page in pages(root, **query) for entry in page["entries"]]


def age(moment):
    return (datetime.datetime.now(datetime.UTC) - datetime.datetime.fromisoformat(moment)).days


def test_finds_an_old_change_by_the_path_that_people_see(used):
    found = entries(used.root, search="secret/shop/prod", show="changes", limit=1)
    assert [(entry["person"], entry["outcome"], age(entry["time"])) for entry in found[:3]] == [
        ("sami", "waiting", 0),
        ("dana", "refused", 0),
        ("olga", "done", 10),
    ]
    assert [entry["person"] for entry in entries(used.root, search=f"{NESTED_MOUNT}/Router")] == ["noor"]
    *_, last = pages(used.root, search="nothing-has-this")
    assert (age(last["since"]), last["unreadable_files"], last["other_nodes"]) == (DAYS, [], [])


def test_pages_neither_lose_nor_repeat_an_entry(used):
    found = entries(used.root, paths=["secret/data/gitea/credentials"], search="secrets-operator", limit=3)
    assert len({entry["request_id"] for entry in found}) == len(found) == DAYS * 2 + 1
    assert [entry["time"] for entry in found] == sorted((entry["time"] for entry in found), reverse=True)
    assert entries(used.root, search="secrets-operator", show="changes") == []
    used.root.is_refused("POST", "sys/audit-entries", {"show": "some"}, 400, "show must be")
    used.root.is_refused("POST", "sys/audit-entries", {"after": "../etc"}, 400, "start the search again")


def test_says_what_has_become_of_a_request(used):
    root, patch = used.root, [("Content-Type", "application/merge-patch+json")]
    root.write("sys/auth/office", type="userpass")
    root.write("sys/mounts/transit", type="transit")
    root.write("transit/keys/a")
    root.write("secret/data/gone", data={"a": "1"})
    root.request("DELETE", "secret/data/gone")
    for method, path, fields, headers, expected in [
        ("GET", "secret/data/wiki/config", None, [], "read done"),
        ("GET", "secret/data/absent", None, [], "read not_found"),
        ("GET", "secret/data/gone", None, [], "read not_found"),
        ("GET", "secret/without-data", None, [], "read not_found"),
        ("PATCH", "secret/data/absent", {"data": {"a": "1"}}, patch, "change not_found"),
        ("POST", "nowhere/a", {}, [], "change not_found"),
        ("POST", "secret/data/gone", {"data": {}, "options": {"cas": 9}}, [], "change failed"),
        ("POST", "secret/data/wrapped", {"data": {}}, [("X-Vault-Wrap-TTL", "1m")], "change done"),
        ("POST", "auth/office/login/ann", {"password": "wrong"}, [], "session refused"),
        ("POST", "transit/encrypt/a", {"plaintext": "YQ=="}, [], "read done"),
        ("POST", "transit/encrypt/new", {"plaintext": "YQ=="}, [], "change done"),
        ("POST", "sys/capabilities-self", {"paths": ["a"]}, [], "read done"),
        ("POST", "secret/data/config/check", {"data": {}}, [], "change done"),
    ]:
        root.answer(method, path, fields, headers)
        (entry,) = root.write("sys/audit-entries", paths=[path], limit=1)["entries"]
        assert f"{entry['kind']} {entry['outcome']}" == expected, (method, path)
    dana = used.people["dana"].read("auth/token/lookup-self")["entity_id"]
    root.write(f"identity/entity/id/{dana}", policies=[])
    assert root.write("sys/audit-entries", show="changes", limit=1)["entries"][0]["object_name"] == "dana"


def test_leaves_out_only_the_checks_of_the_server_itself(used):
    def checks(show):
        return len(entries(used.root, paths=["auth/sso/config/check"], show=show))

    used.root.read("sys/doctor")
    assert (checks("all"), checks("requests")) == (1, 0)
    used.root.answer("POST", "auth/sso/config/check", {"probe": True})
    assert (checks("all"), checks("requests"), checks("changes")) == (2, 1, 0)


def test_a_restore_is_listed_although_it_has_no_response(servers, tmp_path):
    root = Client(server := servers.start(), server.root)
    root.write("sys/audit/file", type="file", options={"file_path": str(tmp_path / "audit.log")})
    environment = {"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root}
    root.answer("POST", "sys/storage/raft/snapshot", {"not": "a snapshot"})
    for step in ("save", "restore"):
        command = [server.binary, "operator", "raft", "snapshot", step, tmp_path / "saved.snap"]
        subprocess.run(command, env=environment, check=True, capture_output=True, timeout=HANG_LIMIT)
    eventually(lambda: root.answer("GET", "sys/mounts").status == 200, "the server is back")
    found = entries(root, search="/sys/storage/raft/snapshot", show="changes")
    assert [entry["outcome"] for entry in found] == ["begun", "failed"]


def test_a_long_request_does_not_hide(used):
    used.root.write("secret/data/long", data={f'{number}"}}' + "k" * 5000: "" for number in range(900)})
    assert [entry["outcome"] for entry in entries(used.root, search="secret/long", show="changes")] == ["done"]


def test_continues_after_a_rotation_and_names_what_it_cannot_read(servers, tmp_path):
    root = Client(server := servers.start(dev=True), server.root)
    log = tmp_path / "audit.log"
    root.write("sys/audit/file", type="file", options={"file_path": str(log)})
    for name in "abc":
        root.write(f"secret/data/{name}", data={})
    first = next(pages(root, search="secret/", limit=1))
    content = log.read_bytes()
    log.write_bytes(b"")
    (tmp_path / "audit.log.2.gz").write_bytes(gzip.compress(content))
    (tmp_path / "elsewhere").write_bytes(content)
    (tmp_path / "audit.log.3").symlink_to(tmp_path / "elsewhere")
    (tmp_path / "audit.log.4.zst").write_bytes(b"other")
    (tmp_path / "audit.log.10.gz").write_bytes(b"damaged")
    rest = list(pages(root, after=first["next"], search="secret/"))
    assert [entry["path"][-1] for page in (first, *rest) for entry in page["entries"]] == ["c", "b", "a"]
    assert [name for page in rest for name in page["unreadable_files"]] == [
        "audit.log.3",
        "audit.log.4.zst",
        "audit.log.10.gz",
    ]


@pytest.mark.bench
def test_measures_a_search_in_200_megabytes(servers):
    used = UsedServer(servers.start(dev=True), rounds=330)
    files = list(used.log.parent.iterdir())
    size = sum(
        len(gzip.decompress(file.read_bytes())) if file.suffix == ".gz" else file.stat().st_size for file in files
    )
    assert size >= 200e6
    for name, query in (
        ("its page", {"paths": ["secret/data/shop/prod"]}),
        ("Activity", {"search": "secret/shop/prod"}),
    ):
        began = time.monotonic()
        found = entries(used.root, show="changes", **query)
        seconds = time.monotonic() - began
        assert ("olga", 10) in [(entry["person"], age(entry["time"])) for entry in found]
        print(
            f"\nAll changes of a secret in {size / 1e6:.0f} MB of audit log, from {name}: {seconds:.2f} s (goal: 2 s)"
        )


def test_names_what_a_write_has_changed_in_a_group_or_entity(used):
    root = used.root

    def changes(method, path, **fields):
        root.answer(method, "identity/" + path, fields or None)
        return root.write("sys/audit-entries", paths=["identity/" + path], limit=1)["entries"][0]["changes"]

    ids = [root.write("identity/entity", name=f"member-{number}")["id"] for number in range(53)]
    inner = root.write("identity/group", name="inner")["id"]
    path, group = "group/name/staff-2", {"object": "group", "name": "staff-2"}
    first, second = ({"id": ids[number], "kind": "entity", "name": f"member-{number}"} for number in (0, 1))
    created = changes("POST", path, policies=["a", "b"], member_entity_ids=ids[:1])
    group["id"] = root.read("identity/" + path)["id"]
    assert created == group | {"created": True, "policies_added": ["a", "b"], "members_added": [first]}
    assert changes("POST", path, policies=["b", "a"]) == group
    assert changes("POST", path, policies=["b", "c"], member_entity_ids=ids[1:2], member_group_ids=[inner]) == group | {
        "policies_added": ["c"],
        "policies_removed": ["a"],
        "members_added": [second, {"id": inner, "kind": "group", "name": "inner"}],
        "members_removed": [first],
    }
    assert changes("POST", path, member_entity_ids=["nobody"]) is None
    many = changes("POST", path, member_entity_ids=ids)
    assert (len(many["members_added"]), many["omitted"]) == (50, 2)
    # It is among the omitted ones.
    found = root.write("sys/audit-entries", search="member-52", show="changes", limit=1)["entries"]
    assert found[0]["changes"] == many
    deleted = changes("DELETE", path)
    assert deleted["deleted"] and deleted["policies_removed"] == ["b", "c"]
    path, entity = "entity/id/" + ids[0], {"object": "entity", "name": "member-0", "id": ids[0]}
    assert changes("POST", path, disabled=True, metadata={"a": "hidden"}) == entity | {
        "disabled": True,
        "metadata_changed": True,
    }
    assert changes("POST", path, disabled=False, policies=["a"]) == entity | {
        "disabled": False,
        "policies_added": ["a"],
    }
    assert changes("POST", path, name="other") == entity | {"name": "other", "renamed_from": "member-0"}
