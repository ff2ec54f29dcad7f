"""What docs/start/requirements.md says about processors, ports, IPv6, file systems and the largest secret."""

import os
import socket
import subprocess
from pathlib import Path

import pytest

from data.command_line import CommandLine
from harness.client import Client
from harness.programs import Missing, find, require_root
from harness.waiting import HANG_LIMIT, eventually

pytestmark = pytest.mark.extended

MIB = 1 << 20


@pytest.fixture
def ipv6():
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        raise Missing("this machine has no IPv6") from None


def start_with_ipv6(servers, **options):
    """The nodes reach each other only over IPv6. The harness keeps a listener for IPv4."""
    node = servers.prepare(**options)
    file = Path(node.folder, "server.hcl")
    listener = f'listener "tcp" {{ address = "[::1]:{node.port}" tls_disable = true }}\n'
    file.write_text(listener + file.read_text().replace("//127.0.0.1:", "//[::1]:"))
    # As the chart writes it.
    node.environment = {"POD_IP": "::1", "VAULT_API_ADDR": f"http://::1:{node.port}"}
    node.start()
    return node


def test_a_cluster_and_its_clients_work_over_ipv6(servers, ipv6):
    first = start_with_ipv6(servers)
    second = start_with_ipv6(servers, node="two", joins=first)
    cli = CommandLine(second)
    cli.environment["VAULT_ADDR"] = f"http://[::1]:{second.port}"
    cli.output("secrets", "enable", "kv")
    cli.output("write", "kv/a", "value=1")
    assert cli.output("read", "-field=value", "kv/a") == "1"
    assert cli.json("status")["leader_address"] == f"http://[::1]:{first.port}"
    members = cli.json("operator raft list-peers")["data"]["config"]["servers"]
    assert [member["address"] for member in members] == [f"[::1]:{node.port + 1}" for node in (first, second)]

    cli.output("write", "auth/token/roles/near", "token_bound_cidrs=::1/128", "allowed_policies=default")
    token = cli.output("token", "create", "-role=near", "-field=token")
    cli.output("token", "lookup", VAULT_TOKEN=token)
    Client(second, token).is_refused("GET", "auth/token/lookup-self")


def test_a_single_node_needs_one_processor_and_one_port(servers):
    server = servers.prepare(audit=True)
    server.prefix = ["taskset", "--cpu-list", str(min(os.sched_getaffinity(0)))]
    server.start()
    root = Client(server, server.root)
    root.write("sys/auth/userpass", type="userpass")
    root.write("auth/userpass/users/ada", password="secret")
    assert root.login("auth/userpass/login/ada", password="secret").read("auth/token/lookup-self")["ttl"] > 0
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection(("127.0.0.1", server.port + 1))


@pytest.mark.parametrize(
    ("storage", "listener", "limit"),
    [("", "", MIB), ('max_entry_size = "8MiB"', 'max_json_string_value_length = "8MiB"', 8 * MIB)],
    ids=["default", "raised"],
)
def test_the_largest_secret(servers, storage, listener, limit):
    server = servers.start(storage=storage, listener=listener)
    cli = CommandLine(server)
    cli.output("secrets", "enable", "kv-v2")
    value = "x" * (limit - 1024)
    cli.output("kv", "put", "kv-v2/a", "value=-", input=value)
    assert "max_entry_size" in cli.run("kv", "put", "kv-v2/a", "value=-", input="y" * limit).stderr
    assert cli.output("kv", "get", "-field=value", "kv-v2/a") == value


def test_a_restore_needs_the_limit_of_the_largest_secret(servers):
    server = servers.start(storage='max_entry_size = "2MiB"')
    cli = CommandLine(server)
    cli.output("secrets", "enable", "kv")
    Client(server, server.root).write("kv/a", one="x" * 900_000, two="y" * 900_000)
    cli.output("operator", "raft", "snapshot", "save", f"{server.folder}/large.snap")
    new = servers.prepare()
    Path(new.folder, "seal.key").write_bytes(Path(server.folder, "seal.key").read_bytes())
    new.start(flags=[f"-restore={server.folder}/large.snap"], wait=False)
    assert new.process.wait(HANG_LIMIT) == 1 and "max_entry_size" in new.log_tail()


@pytest.mark.long
@pytest.mark.parametrize("kind", ["ext4", "xfs", "btrfs"])
def test_a_file_system_keeps_the_data_through_kills_and_a_full_volume(servers, tmp_path, kind):
    require_root("mounting a file system")
    server, image = servers.prepare(), tmp_path / "image"
    with image.open("wb") as file:
        file.truncate(400 * MIB)
    subprocess.run([find(f"mkfs.{kind}"), "-q", image], check=True)
    if subprocess.run(["mount", "-o", "loop", image, server.store], check=False).returncode != 0:
        raise Missing(f"this machine cannot mount {kind}")
    servers.callback(subprocess.run, ["umount", "--lazy", server.store], check=True)
    Path(server.store).chmod(0o700)
    server.start()
    root = Client(server, server.root)
    root.write("sys/mounts/kv", type="kv")

    stored = 0
    while (answer := root.answer("PUT", f"kv/{stored}", {"value": str(stored).ljust(900_000)})).status == 204:
        stored += 1
        if stored % 100 == 0:
            server.kill()
            server.start()
    assert answer.status == 507 and stored > 100, (stored, answer)
    server.kill()
    server.start()
    assert [int(root.read(f"kv/{number}")["value"]) for number in range(stored)] == list(range(stored))

    for number in range(stored):
        root.request("DELETE", f"kv/{number}")
    eventually(lambda: root.answer("PUT", "kv/a", {"value": "a"}).status == 204, "the space is free again", every=0.5)
