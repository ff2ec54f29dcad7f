"""An earlier release opens the data that it understands, refuses other data, and starts from an earlier snapshot."""

import shutil

import pytest

from harness.client import Client
from harness.releases import BEFORE_NAMESPACES, LATEST, MARKS, WITH_MARKER, program_of, replace_program
from harness.waiting import eventually

from ..command_line import CommandLine
from ..namespaces.tenants import create, operator

pytestmark = MARKS


def test_an_earlier_release_does_not_open_data_with_namespaces(servers, binary):
    earlier = program_of(BEFORE_NAMESPACES)
    server = servers.start()
    create(operator(server), "a")
    server.stop()
    server.binary = earlier
    server.start(wait=False)
    eventually(lambda: "of a later version" in server.log_tail(), "the program refuses the data")
    replace_program(server, binary)
    assert operator(server).read("a/kv/x") == {"owner": "a"}


@pytest.mark.parametrize("release", [LATEST, WITH_MARKER])
def test_a_release_with_the_same_formats_runs_on_the_data_in_place(servers, binary, release):
    server = servers.start()
    create(operator(server), "a")
    replace_program(server, program_of(release))
    assert operator(server).read("a/kv/x") == {"owner": "a"}
    operator(server).write("a/kv/x", owner="earlier")
    replace_program(server, binary)
    assert operator(server).read("a/kv/x") == {"owner": "earlier"}


def test_the_latest_release_starts_from_the_snapshot_before_the_upgrade(servers, binary, tmp_path):
    servers.binary = earlier = program_of(LATEST)
    server = servers.start()
    root = Client(server, server.root)
    root.write("sys/mounts/kv", type="kv")
    root.write("kv/key", value="before")
    CommandLine(server).output("operator", "raft", "snapshot", "save", f"{tmp_path}/before-upgrade.snap")
    replace_program(server, binary)
    root.write("kv/key", value="after")
    server.stop()
    shutil.move(server.store, tmp_path / "newer")
    server.binary = earlier
    server.configure()
    server.start(flags=[f"-restore={tmp_path}/before-upgrade.snap"])
    assert root.read("kv/key") == {"value": "before"}
