"""Going back to a point in time, and bringing deleted secrets back while the server runs."""

import datetime
import json
import time

import pytest

from harness.client import Client
from harness.faults import Clock

from ..command_line import CommandLine
from .nodes import SNAPSHOT, ask, key_of, successor, value

pytestmark = pytest.mark.independent

COMMANDS = ["operator", "raft", "snapshot"]


class History:
    """A folder of snapshots, each of a later second than the one before."""

    def __init__(self, node, folder):
        self.node, self.folder, self.cli, self.root = node, folder, CommandLine(node), Client(node, node.root)
        self.tag = ask(node, "GET", "sys/health").json["cluster_id"][:8]

    def save(self):
        """Returns a time for which this snapshot is the last one."""
        snapshot = ask(self.node, "GET", SNAPSHOT).body
        now = datetime.datetime.now(datetime.UTC)
        (self.folder / f"coffer-snapshot-{now:%Y%m%dT%H%M%SZ}{self.tag}.snap").write_bytes(snapshot)
        time.sleep(1)
        return f"{now:%Y-%m-%dT%H:%M:%SZ}"

    def run(self, command, *words, after=(), **variables):
        return self.cli.run(*COMMANDS, command, key_of(self.node), *words, str(self.folder), *after, **variables)

    def recover(self, path, *flags, status=0, **variables):
        done = self.run("recover", *flags, after=[path], **variables)
        assert done.returncode == status, done
        return done


@pytest.fixture
def history(servers, tmp_path):
    history = History(servers.start(), tmp_path)
    history.root.write("sys/mounts/kv", type="kv")
    history.root.write("sys/mounts/secret", type="kv-v2", description="of the shop")
    return history


def test_a_time_chooses_the_snapshot(servers, history):
    times = []
    for text in ("first", "second", "mistake"):
        history.root.write("kv/a", v=text)
        times.append(history.save())
    read = ["--", history.node.binary, "read", "-field=v", "kv/a"]
    opened = history.run("open", f"-at={times[1]}", after=read)
    assert opened.stdout == "second" and "Using file://" in opened.stderr and "taken at" in opened.stderr
    assert history.run("open", "-at=0s", after=read).stdout == "mistake"
    assert "The oldest is of" in history.run("open", "-at=2h").stderr
    for wrong in ("", "2027", "yesterday", "-2h", "2027-01-15 09:30", "2199-01-01T00:00:00Z"):
        assert history.run("open", f"-at={wrong}").returncode == 1, wrong
    single = history.cli.run(*COMMANDS, "open", key_of(history.node), "-at=1h", str(max(history.folder.glob("*.snap"))))
    assert single.returncode == 2 and "needs a folder" in single.stderr

    table = history.cli.output(*COMMANDS, "list", str(history.folder)).splitlines()
    assert table[0].split() == ["Taken", "Age", "Cluster", "Snapshot"]
    assert [line.split()[0] for line in table[2:]] == times[::-1]

    assert value(successor(servers, history.node, history.folder, flags=[f"-restore-at={times[0]}"])) == "first"
    assert "Using" in history.cli.run(*COMMANDS, "restore", f"-at={times[1]}", str(history.folder)).stderr
    assert value(history.node) == "second"


def test_secrets_come_back_and_nothing_is_overwritten_unasked(history):
    root = history.root

    def values():
        names = ("gone", "deleted", "changed", "same", "deep/er")
        return [(root.answer("GET", f"secret/data/shop/{name}").json.get("data") or {}).get("data") for name in names]

    root.write("secret/data/shop/gone", data={"v": "older"})
    root.write("secret/data/shop/long-deleted", data={"v": "older"})
    root.request("DELETE", "secret/data/shop/long-deleted")
    for name in ("gone", "deleted", "changed", "same", "deep/er"):
        root.write(f"secret/data/shop/{name}", data={"v": "saved"})
    root.write("secret/metadata/shop/gone", custom_metadata={"owner": "ann"})
    root.write("secret/metadata/shop/deleted", cas_required=True)
    before = f"-at={history.save()}"
    for path in ("metadata/shop/gone", "data/shop/deleted", "metadata/shop/deep/er"):
        root.request("DELETE", f"secret/{path}")
    root.write("secret/data/shop/changed", data={"v": "newer"})
    history.save()
    saved, newer = {"v": "saved"}, {"v": "newer"}

    assert "choose an earlier one with -at" in history.recover("secret/shop/gone", status=2).stderr
    history.recover("", before, status=1)
    assert "Nothing was written" in history.recover("secret/shop/", before, "-dry-run").stdout
    reader = root.login("auth/token/create", policies=["default"]).token
    history.recover("secret/shop/", before, status=2, VAULT_TOKEN=reader)
    root.write("sys/policies/acl/data", policy='path "secret/data/*" { capabilities = ["read", "create", "update"] }')
    writer = root.login("auth/token/create", policies=["data"]).token
    history.recover("secret/shop/gone", before, status=2, VAULT_TOKEN=writer)
    assert "is in no KV mount" in history.recover("secrets/shop/", before, status=2).stderr
    assert values() == [None, None, newer, saved, None]

    assert "Recovered 1 secret" in history.recover("secret/shop/gone", before).stdout
    metadata = root.read("secret/metadata/shop/gone")
    assert metadata["custom_metadata"] == {"owner": "ann"}
    done = history.recover("secret/shop", before, "-format=json")
    results = json.loads(done.stdout)
    assert "no current value in the snapshot: secret/shop/long-deleted" in done.stderr
    assert [each["result"] for each in results] == ["kept", "recovered", "recovered", "unchanged", "unchanged"]
    assert values() == [saved, saved, newer, saved, saved]
    assert "-force" in history.recover("secret/shop/changed", before, status=2).stderr
    history.recover("secret/shop/changed", before, "-force")
    assert values()[2] == saved and root.read("secret/data/shop/changed?version=2")["data"] == newer


def test_a_disabled_mount_comes_back_with_its_settings(history):
    root = history.root
    root.write("secret/config", max_versions=4, cas_required=True)
    root.write("secret/data/a", data={"v": "saved"}, options={"cas": 0})
    root.write("kv/a", v="saved")
    root.write("sys/namespaces/team")
    team = {"VAULT_NAMESPACE": "team"}
    history.cli.output("secrets", "enable", "-path=kv", "kv", **team)
    history.cli.output("kv", "put", "kv/a", "v=of the team", **team)
    history.save()
    for path in ("secret", "kv"):
        root.request("DELETE", f"sys/mounts/{path}")
    history.cli.output("secrets", "disable", "kv", **team)

    history.recover("secret/", "-dry-run")
    assert "secret/" not in root.read("sys/mounts")
    history.recover("secret/")
    assert root.read("secret/data/a")["data"] == {"v": "saved"} and root.read("secret/config")["max_versions"] == 4
    assert root.read("sys/mounts")["secret/"]["description"] == "of the shop"
    history.recover("kv", **team)
    assert history.cli.output("kv", "get", "-field=v", "kv/a", **team) == "of the team"
    root.write("sys/mounts/kv", type="transit")
    assert "another mount" in history.recover("kv", status=2).stderr


def test_the_private_copy_enforces_no_quotas(history):
    history.root.write("kv/a", v="saved")
    history.root.write("sys/quotas/rate-limit/kv", path="kv/", rate=1, interval="1h")
    history.root.write("sys/quotas/lease-count/all", max_leases=1)
    history.root.write("auth/token/create", policies=["default"], ttl="1h")
    history.save()
    history.root.request("DELETE", "sys/quotas/rate-limit/kv")
    history.root.request("DELETE", "kv/a")
    history.recover("kv/")
    assert value(history.node) == "saved"
    assert history.run("open", after=["--", history.node.binary, "token", "create", "-policy=default"]).returncode == 0


def test_a_newer_version_that_is_only_deleted_is_not_covered(history):
    history.root.write("secret/data/a", data={"v": "saved"})
    history.save()
    history.root.write("secret/data/a", data={"v": "newer"})
    history.root.request("DELETE", "secret/data/a")
    assert "coffer kv undelete -versions=2 secret/a" in history.recover("secret/a", status=2).stderr
    history.root.write("secret/destroy/a", versions=[2])
    history.recover("secret/a")
    assert history.root.read("secret/data/a")["data"] == {"v": "saved"}


def test_recovering_into_another_cluster_warns(servers, history):
    history.root.write("kv/a", v="saved")
    history.save()
    assert "is of the cluster" not in history.recover("kv/").stderr
    other = servers.start()
    assert "is of the cluster" in history.recover("kv/", VAULT_ADDR=other.url, VAULT_TOKEN=other.root).stderr


def test_a_policy_and_a_transit_key_come_back_from_an_opened_snapshot(history):
    root, coffer, policy = history.root, history.node.binary, 'path "kv/*" { capabilities = ["read"] }'
    root.write("sys/policies/acl/shop", policy=policy)
    root.write("sys/mounts/transit", type="transit")
    root.write("transit/keys/shop")
    ciphertext = root.write("transit/encrypt/shop", plaintext="YQ==")["ciphertext"]
    history.save()
    root.request("DELETE", "sys/mounts/transit")
    root.write("sys/mounts/transit", type="transit")
    assert history.run("open", after=["--", coffer, "policy", "read", "shop"]).stdout.strip() == policy
    script = (
        f"{coffer} write transit/keys/shop/config exportable=true allow_plaintext_backup=true >&2 && "
        f"{coffer} read -field=backup transit/backup/shop"
    )
    key = history.run("open", after=["--", "sh", "-c", script]).stdout
    history.cli.output("write", "transit/restore/shop", "backup=-", input=key)
    assert root.write("transit/decrypt/shop", ciphertext=ciphertext)["plaintext"] == "YQ=="


def test_a_clock_that_was_ahead_stops_the_choice(servers, tmp_path):
    node = servers.prepare()
    clock = Clock(node)
    clock.shift(7200)
    node.start()
    history = History(node, tmp_path)
    history.root.write("sys/mounts/kv", type="kv")
    history.save()
    node.stop()
    clock.shift(0)
    node.start()
    history.root.write("kv/a", v="newer")
    history.save()
    older, newer = sorted(tmp_path.glob("*.snap"))
    stop = history.run("open")
    assert stop.returncode == 2 and f"would be file://{older}, but file://{newer} is newer" in stop.stderr
    newer.write_bytes(newer.read_bytes()[:-100])
    assert history.run("open").returncode == 0
