"""A restore needs at most 30 MB more memory, whatever the size of the snapshot."""

import pytest

from harness.server_certificate import ServerCertificate
from harness.waiting import eventually

from .nodes import SNAPSHOT, ask, command, fill, growth, private_memory, value

# A sanitizer keeps freed memory.
pytestmark = pytest.mark.limits_memory

SIZES = [14, pytest.param(300, marks=pytest.mark.long)]


@pytest.mark.parametrize("megabytes", SIZES)
def test_a_single_node(servers, tmp_path, megabytes):
    # With TLS, the command uses HTTP/2.
    server = servers.start(tls=ServerCertificate(tmp_path, ["127.0.0.1"]))
    file = tmp_path / "a.snap"
    file.write_bytes(fill(server, megabytes))
    server.stop()
    server.start()
    idle = private_memory(server)
    with growth([server]) as grown:
        done = command(server, "operator", "raft", "snapshot", "restore", file)
    assert done.returncode == 0, done.stderr
    assert value(server) == "saved"
    assert grown[0] <= 30

    new = servers.prepare(
        seal=f'seal "static" {{\ncurrent_key_id = "trial"\ncurrent_key = "file://{server.folder}/seal.key"\n}}'
    )
    new.root = server.root
    new.start(wait=False, flags=[f"-restore={file}"])
    with growth([new]) as started:
        eventually(lambda: value(new) == "saved", "the new server serves", tolerate=(OSError,))
    assert started[0] - idle <= 30


@pytest.mark.parametrize("megabytes", SIZES)
def test_three_nodes_through_a_standby(servers, megabytes):
    leader = servers.start()
    snapshot = fill(leader, megabytes)
    # The memory of the writes would hide that of the restore.
    assert ask(leader, "DELETE", "sys/mounts/kv").status == 204
    leader.stop()
    leader.start()
    nodes = [leader, *(servers.start(node=name, joins=leader) for name in ("two", "three"))]
    with growth(nodes) as grown:
        assert ask(nodes[1], "POST", SNAPSHOT, snapshot).status == 204
        for node in nodes:
            eventually(
                lambda node=node: "/state/successor" not in mappings(node) and value(node) == "saved", "it serves"
            )
    assert max(grown) <= 30, grown
    for node in nodes:
        assert ask(node, "GET", f"kv/large/{megabytes}").status == 200


def mappings(node):
    with open(node.private("maps")) as file:
        return file.read()
