"""Work that the stored data has begun goes on.

Each archive has a server with two rotations that were killed in their grace period, the copy that `COPY` declares, an
accepted warning of the overdue secret `known`, and a schedule with one snapshot. Beside the server, it has the keys of
the first rotation, and the block and the vendor's keys of the second.
"""

import shutil
import time
from pathlib import Path

import pytest

from engines.rotation.owner import Owner, example
from engines.rotation.vendor import Vendor
from harness.client import Client
from harness.waiting import eventually

from .archives import HERE, StoppedServer

pytestmark = [pytest.mark.long, pytest.mark.independent]

SCHEDULES = "sys/storage/raft/snapshot-auto"
COPY = """
app_defaults { kv_mount = "secret" }
app "alerts" {
  service_accounts = []
  copy "KEY" { from = "secret/shared/smtp#key" }
}
"""


@pytest.fixture(params=sorted(path.name.removesuffix(".tar.gz") for path in HERE.glob("*-work.tar.gz")))
def stopped(request, tmp_path):
    return StoppedServer(request.param, tmp_path)


@pytest.fixture
def owner(servers, stopped):
    return Owner(stopped.start(servers), stopped.folder)


def test_a_rotation_with_programs_revokes_the_key_that_waited(owner):
    owner.script("new", 'basename "$(mktemp keys/key-XXXXXXXX)"')
    owner.script("check", 'test -e "keys/$(jq -r .key)"')
    owner.script("revoke", 'rm "keys/$(jq -r .key)"')
    assert len(list((owner.folder / "keys").iterdir())) == 2
    owner.await_free_journal("app")
    command = "kv rotate -field=key -check=./check -revoke=./revoke -grace=0s secret/app -- ./new"
    owner.run(command, says=["Finished an earlier rotation"])
    assert [{"key": file.name, "user": "shop"} for file in (owner.folder / "keys").iterdir()] == [owner.value("app")]
    assert [each for each in owner.problems() if "openai" not in each] == []


def test_a_declared_rotation_revokes_the_key_that_waited(owner, stopped):
    with Vendor(owner.folder) as vendor:
        vendor.keys |= stopped.facts["vendor_keys"]
        assert len(vendor.keys) == 2
        changes, deploy = {'  grace    = "10m"\n': ""}, stopped.folder / "Deploy"
        owner.save("rotation.hcl", example("openai", vendor.server_port, vendor.certificate.authority, changes, deploy))
        shutil.rmtree(deploy)
        owner.await_free_journal("shop/openai")
        owner.run("config rotate openai")
        assert list(vendor.keys.values()) == [owner.value("shop/openai")["key"]]
        assert [each for each in owner.problems() if "openai" in each] == []


def test_a_copy_follows_its_source(owner):
    owner.save("apps.hcl", COPY)
    owner.run("config apply apps.hcl", says=["No changes"])
    owner.run("policy who-can secret/data/shared/smtp", says=["secret/alerts/config"])
    owner.write("secret/data/shared/smtp", data={"key": "second"})
    owner.run("config apply apps.hcl")
    assert (owner.value("alerts/config"), owner.version("alerts/config")) == ({"KEY": "second"}, 2)


def test_an_acceptance_covers_its_warning_and_no_later_one(owner):
    def overdue():
        """Whether each of these problems is accepted."""
        found = [each for each in owner.read("sys/problems")["problems"] if each["kind"] == "secrets_overdue"]
        return {each["id"]: "accepted" in each for each in found}

    def await_problem(problem):
        eventually(lambda: problem in overdue(), f"{problem} is listed", within=180, every=1)

    await_problem("secrets_overdue:secret/known")
    owner.write("secret/data/later", data={"key": "old"})
    owner.write("secret/metadata/later", custom_metadata={"rotation_due_version": "1"})
    await_problem("secrets_overdue:secret/later")
    assert overdue() == {"secrets_overdue:secret/known": True, "secrets_overdue:secret/later": False}


def test_a_snapshot_folder_is_restored_and_continued(owner, stopped, servers):
    folder = Path(owner.server.folder, "snapshots")
    (earlier,) = folder.glob("*.snap")

    def save():
        # The name of a snapshot has its time in whole seconds.
        time.sleep(1)
        owner.write(f"{SCHEDULES}/save/daily")

    save()
    assert earlier.exists()
    save()
    assert len(list(folder.glob("*.snap"))) == 2
    assert not earlier.exists()

    restored = stopped.prepare(servers)
    shutil.rmtree(restored.store)
    restored.start(flags=[f"-restore={stopped.folder}/server/snapshots"])
    assert Client(restored, owner.token).read("secret/data/saved")["data"] == {"key": "saved"}
