"""Work that a recent release has begun goes on after the upgrade.

Such work has deadlines, so that release writes it in each run, in place of an archive in `data/stored`.
"""

import shutil
import time

import pytest

from engines.rotation.owner import Owner, example
from engines.rotation.vendor import Vendor
from harness.client import Client
from harness.releases import BEFORE_MARKER, MARKS, RECENT, files_of, program_of, replace_program
from harness.waiting import eventually

pytestmark = [*MARKS, pytest.mark.parametrize("release", RECENT)]

SCHEDULES = "sys/storage/raft/snapshot-auto"
COPY = """
app_defaults { kv_mount = "secret" }
app "alerts" {
  service_accounts = []
  copy "KEY" { from = "secret/shared/smtp#key" }
}
"""


@pytest.fixture
def owner(servers, release, tmp_path):
    """Of a server of the earlier release. Commands always use the program of the server."""
    servers.binary = program_of(release)
    made = Owner(servers.start(), tmp_path)
    made.write("sys/mounts/secret", type="kv-v2")
    return made


def kill_in_grace_period(owner, command, secret):
    with owner.start(command):
        eventually(lambda: owner.read(f"secret/rotation-status/{secret}")["stage"] == "published", "it is published")


def test_a_rotation_with_programs_revokes_the_key_that_waited(owner, binary):
    command = "kv rotate -field=key -check=./check -revoke=./revoke -grace={} secret/app -- ./new"
    owner.save("keys/old", "")
    owner.write("secret/data/app", data={"key": "old", "user": "shop"})
    owner.script("new", 'basename "$(mktemp keys/key-XXXXXXXX)"')
    owner.script("check", 'test -e "keys/$(jq -r .key)"')
    owner.script("revoke", 'rm "keys/$(jq -r .key)"')
    kill_in_grace_period(owner, command.format("20s"), "app")
    assert len(list((owner.folder / "keys").iterdir())) == 2

    replace_program(owner.server, binary)
    owner.await_free_journal("app")
    owner.run(command.format("0s"), says=["Finished an earlier rotation"])
    assert [{"key": file.name, "user": "shop"} for file in (owner.folder / "keys").iterdir()] == [owner.value("app")]
    assert owner.problems() == []


def test_a_declared_rotation_revokes_the_key_that_waited(owner, binary, release, tmp_path_factory):
    deploy = files_of(release, tmp_path_factory.mktemp("release")) / "Deploy"
    owner.write("secret/data/rotators/openai", data={"token": "admin-token"})
    owner.write("secret/data/shop/openai", data={"id": "first", "key": "sk-first"})
    with Vendor(owner.folder) as vendor:
        changes = {'  grace    = "10m"\n': "", '"0s"': '"20s"'}
        block = example("openai", vendor.server_port, vendor.certificate.authority, changes, deploy)
        owner.save("rotation.hcl", block)
        kill_in_grace_period(owner, "config rotate openai", "shop/openai")
        assert len(vendor.keys) == 2

        replace_program(owner.server, binary)
        owner.await_free_journal("shop/openai")
        owner.save("rotation.hcl", block.replace('"20s"', '"0s"'))
        owner.run("config rotate openai")
        assert list(vendor.keys.values()) == [owner.value("shop/openai")["key"]]
        assert owner.problems() == []


def test_a_copy_follows_its_source(owner, binary):
    owner.write("secret/data/shared/smtp", data={"key": "first"})
    owner.save("apps.hcl", COPY)
    owner.run("config apply")

    replace_program(owner.server, binary)
    owner.run("config apply", says=["No changes"])
    owner.run("policy who-can secret/data/shared/smtp", says=["secret/alerts/config"])
    owner.write("secret/data/shared/smtp", data={"key": "second"})
    owner.run("config apply")
    assert (owner.value("alerts/config"), owner.version("alerts/config")) == ({"KEY": "second"}, 2)


def test_an_acceptance_covers_its_warning_and_no_later_one(owner, binary, release):
    def make_overdue(name):
        owner.write(f"secret/data/{name}", data={"key": "old"})
        owner.write(f"secret/metadata/{name}", custom_metadata={"rotation_due_version": "1"})

    def overdue():
        """Whether each of these problems is accepted."""
        found = [each for each in owner.read("sys/problems")["problems"] if each["kind"] == "secrets_overdue"]
        return {each["id"]: "accepted" in each for each in found}

    def await_problem(problem):
        eventually(lambda: problem in overdue(), f"{problem} is listed", within=180, every=1)

    make_overdue("known")
    # 0.3.0 has one problem for all overdue secrets.
    problem = "secrets_overdue" if release == BEFORE_MARKER else "secrets_overdue:secret/known"
    await_problem(problem)
    owner.write("sys/problems/accept", id=problem, ttl="30d", reason="It is replaced in March")
    # 0.3.0 stores a problem only once it has lasted a minute, even an accepted one.
    time.sleep(75)

    replace_program(owner.server, binary)
    await_problem("secrets_overdue:secret/known")
    make_overdue("later")
    await_problem("secrets_overdue:secret/later")
    assert overdue() == {"secrets_overdue:secret/known": True, "secrets_overdue:secret/later": False}


def test_a_snapshot_folder_is_restored_and_continued(owner, servers, binary):
    folder, copy = owner.folder / "snapshots", owner.folder / "copy"
    owner.write("secret/data/app", data={"key": "saved"})
    owner.write(f"{SCHEDULES}/config/daily", interval="24h", retain=2, storage_type="local", path_prefix=str(folder))
    eventually(lambda: owner.read(f"{SCHEDULES}/status/daily")["last_snapshot_size"], "there is a snapshot")
    (earlier,) = folder.glob("*.snap")
    shutil.copytree(folder, copy)

    def save():
        # The name of a snapshot has its time in whole seconds.
        time.sleep(1)
        owner.write(f"{SCHEDULES}/save/daily")

    replace_program(owner.server, binary)
    save()
    assert earlier.exists()
    save()
    assert len(list(folder.glob("*.snap"))) == 2
    assert not earlier.exists()

    owner.server.stop()
    servers.binary = binary
    restored = servers.prepare()
    shutil.copy(f"{owner.server.folder}/seal.key", restored.folder)
    restored.root = owner.token
    restored.start(flags=[f"-restore={copy}"])
    assert Client(restored, owner.token).read("secret/data/app")["data"] == {"key": "saved"}
