"""Servers that initialise themselves, with a file as the permission."""

import base64
import contextlib
import json
import random
import re
import subprocess
import time
from pathlib import Path

import pytest

from data.command_line import CommandLine
from harness.client import Client
from harness.programs import find
from harness.subscribers import Lines
from harness.waiting import HANG_LIMIT, eventually

from .nodes import (
    PAGE,
    Trap,
    administrator,
    await_ready,
    await_warning,
    launch,
    log,
    lose_volume,
    root_tokens,
    stanza,
    status,
)

MEMBERS = "sys/storage/raft/configuration"
BROKER = """
mount "rabbitmq" { type = "rabbitmq" }
rabbitmq_connection "rabbitmq" {
  connection_uri = "ADDRESS"
  username       = "coffer"
  password       = "${env.PASSWORD}"
}
rabbitmq_role "rabbitmq" "last" { tags = "management" }
"""


class Machines:
    def __init__(self, servers, folder):
        self.servers, self.folder = servers, folder
        self.files, self.permission = folder / "files", folder / "permission"
        self.permission.touch()

    def stanza(self, more="", permission=None):
        return stanza(self.files, f'permission "file" {{ path = "{permission or self.permission}" }}', more)

    def one(self, more="", extra=""):
        return self.servers.prepare(extra=self.stanza(more) + "\n" + extra)

    def three(self):
        """All have a permission, as if a tool had set them up alike."""
        first = self.servers.prepare()
        nodes = [first, *(self.servers.prepare(node=name, joins=first) for name in ("two", "three"))]
        for node in nodes:
            permission = self.folder / node.node
            permission.touch()
            node.configure(self.stanza(permission=permission))
            joins = "".join(f'retry_join {{ leader_api_addr = "{other.url}" }}\n' for other in nodes)
            file = Path(node.folder, "server.hcl")
            text = re.sub(r"retry_join \{.*?\}", "", file.read_text(), flags=re.DOTALL)
            file.write_text(text.replace("node_id =", joins + "node_id ="))
        return nodes

    def add_broker(self, broker):
        """Makes the first configuration ask another system, after it has created the administrator."""
        (self.files / "broker.hcl").write_text(BROKER.replace("ADDRESS", broker.url))


@pytest.fixture
def machines(servers, tmp_path):
    return Machines(servers, tmp_path)


@pytest.fixture
def broker():
    with contextlib.closing(Trap(lambda *_: (200, []))) as trap:
        yield trap


def command_line(client):
    client.server.root = client.token
    return CommandLine(client.server)


def restart_with_wrong_key(node):
    node.stop()
    Path(node.folder, "seal.key").write_text("x" * 32)
    launch(node)
    eventually(lambda: "auto-unseal failed" in log(node), "the seal fails")


def make_root_token(client, keys):
    attempt = client.request("PUT", "sys/generate-root/attempt")
    for key in keys:
        progress = client.request("PUT", "sys/generate-root/update", {"key": key, "nonce": attempt["nonce"]})
    assert progress["complete"]


def test_a_server_initialises_itself_once(machines):
    audit = machines.folder / "audit.log"
    node = machines.one(extra=f'audit "file" "file" {{ options {{ file_path = "{audit}" }} }}')
    launch(node)
    await_ready(node)
    ann = administrator(node)
    ann.write("secret/data/a", data={"b": "c"})
    assert root_tokens(ann) == []
    assert "hvs." not in log(node)
    assert list(machines.folder.glob("permission*")) == []
    entries = [json.loads(line) for line in audit.read_text().splitlines()]
    mounting = next(entry for entry in entries if entry["request"].get("path") == "sys/mounts/secret")
    assert mounting["auth"]["display_name"] == "initialize"

    (machines.files / "later.hcl").write_text('mount "later" { type = "kv-v2" }')
    node.stop()
    launch(node)
    await_ready(node)
    assert "later/" not in ann.read("sys/mounts")

    lose_volume(node)
    launch(node)
    assert await_warning(node, "-restore=SNAPSHOT")["initialized"] is False
    assert Client(node).answer("GET", "sys/health").status == 501
    Client(node).is_refused("PUT", "sys/init", {"recovery_shares": 1, "recovery_threshold": 1}, 400, "itself")
    assert "-restore=SNAPSHOT" in command_line(ann).run("doctor").stdout


def test_the_example_for_a_machine_works(machines):
    server, files = re.findall(r"```hcl\n(.*?)```", PAGE.read_text(), re.DOTALL)[:2]
    machines.files.mkdir()
    (machines.folder / "first-password").write_text("first\n")
    (machines.files / "main.hcl").write_text(files.replace("/etc/coffer", str(machines.folder)))
    server = server.replace("/etc/coffer-initialize", str(machines.files))
    node = machines.servers.prepare(
        extra=server.replace("/var/lib/coffer-permission/initialize", str(machines.permission))
    )
    launch(node)
    await_ready(node)
    Client(node).login("auth/userpass/login/admin", password="first").write("secret/data/a", data={"b": "c"})
    assert not machines.permission.exists()


def test_an_administrator_creates_recovery_keys_later(machines):
    node = machines.one()
    launch(node)
    await_ready(node)
    ann = administrator(node)
    coffer = command_line(ann)
    assert "coffer operator recovery-keys create" in coffer.output("status")
    assert "all data is out of reach" in coffer.run("doctor").stdout

    with contextlib.closing(Lines(node.port, ann.token, timeout=HANG_LIMIT).subscribe("recovery-keys/*")) as events:
        printed = coffer.output("operator", "recovery-keys", "create", "-key-shares=3", "-key-threshold=2")
        assert json.loads(events.line())["data"]["event_type"] == "recovery-keys/create"
    keys = re.findall(r"Recovery Key \d: (\S+)", printed)
    assert len(keys) == 3
    assert "recovery-keys create" not in coffer.output("status") + coffer.run("doctor").stdout
    assert "already" in coffer.run("operator", "recovery-keys", "create").stderr
    make_root_token(ann, keys[1:])

    restart_with_wrong_key(node)
    Client(node).request("PUT", "sys/unseal", {"key": keys[0]})
    Client(node).is_refused("PUT", "sys/unseal", {"key": keys[1]}, 400, "could not unwrap")


def test_recovery_keys_are_encrypted_for_pgp_keys(machines):
    find("gpg")
    home = machines.folder / "gnupg"
    home.mkdir(mode=0o700)

    def gpg(*words, input=b""):
        command = ["gpg", "--homedir", home, "--batch", *words]
        return subprocess.run(command, input=input, capture_output=True, check=True).stdout

    machines.servers.callback(subprocess.run, ["gpgconf", "--homedir", home, "--kill", "all"])
    gpg("--passphrase", "", "--quick-generate-key", "ann@example.com", "future-default", "default", "never")
    key = machines.folder / "ann.asc"
    node = machines.one(f'recovery_pgp_keys = ["{key}"]\nrecovery_keys_unseal = true')
    launch(node)
    await_warning(node, "cannot initialise")
    assert machines.permission.exists()
    key.write_bytes(gpg("--armor", "--export"))
    await_ready(node)
    assert "warnings" not in status(node)
    message = re.search(r'encrypted recovery key.*message="?([\w+/=]+)', log(node)).group(1)
    ann = administrator(node)
    assert message in command_line(ann).output(
        "operator", "rekey", "-target=recovery", "-backup-retrieve", "-format=json"
    )
    share = gpg("--decrypt", input=base64.b64decode(message)).decode()
    make_root_token(ann, [share])

    restart_with_wrong_key(node)
    assert Client(node).request("PUT", "sys/unseal", {"key": share})["sealed"] is False


def test_mistakes_in_the_files_can_be_corrected(machines):
    node = machines.one()
    mistake = machines.files / "more.hcl"
    mistake.write_text('mount "more" {')
    launch(node)
    assert "more.hcl" not in str(await_warning(node, "cannot initialise"))
    assert "more.hcl" in log(node) and list(machines.folder.glob("permission*")) == [machines.permission]

    main = machines.files / "main.hcl"
    main.rename(machines.folder / "main.hcl")
    mistake.write_text('mount "${var.administrator}" { type = "kv-v2" }')
    eventually(lambda: "nobody could ever log in" in log(node), "the log names the missing auth method")
    assert machines.permission.exists()

    # Only the server finds this one, after it has made the other changes.
    mistake.write_text('token_role "more" { token_bound_cidrs = ["nowhere"] }')
    (machines.folder / "main.hcl").rename(main)
    await_warning(node, "cannot apply the first configuration")
    assert Client(node).answer("GET", "sys/health").status == 501
    mistake.unlink()
    await_ready(node)
    assert root_tokens(administrator(node)) == []


@pytest.mark.parametrize("ending", ["kill", pytest.param("stop", marks=pytest.mark.long)])
def test_a_start_that_ends_within_the_first_configuration_continues(machines, broker, ending):
    node = machines.one()
    machines.add_broker(broker)
    broker.set(lambda *_: True)
    launch(node)
    broker.wait()
    assert Client(node).answer("GET", "sys/health").status == 501
    assert [token["display_name"] for token in root_tokens(administrator(node))] == ["initialize"]
    if ending == "kill":
        node.kill()
    else:
        node.process.terminate()
        eventually(lambda: "shutdown triggered" in log(node), "the server stops")
        broker.released.set()
        assert node.stop() == 0
    launch(node)
    await_ready(node)
    ann = administrator(node)
    assert ann.read("rabbitmq/roles/last")["tags"] == "management"
    assert root_tokens(ann) == []


@pytest.mark.long
def test_kills_at_random_moments_end_with_one_cluster(machines, seed):
    """Each start gets a little further than the last one did."""
    chance, node = random.Random(seed), machines.one()
    for delay in (0.002 * 1.25**attempt for attempt in range(60)):
        starts = log(node).count("server started") if node.process else 0
        launch(node)
        eventually(lambda before=starts: log(node).count("server started") > before, "it starts", every=0.002)
        time.sleep(delay * chance.uniform(0.5, 1))
        node.kill()
        if "applied the first configuration" in log(node):
            break
    launch(node)
    await_ready(node)
    assert log(node).count("core: initialised") <= 1
    assert root_tokens(administrator(node)) == []
    eventually(lambda: not machines.permission.exists(), "the permission is spent")


def test_an_existing_server_spends_the_permission_and_keeps_its_configuration(machines):
    node = machines.servers.start()
    node.stop()
    node.configure(machines.stanza())
    node.start()
    eventually(lambda: not machines.permission.exists(), "the permission is spent")
    assert "secret/" not in Client(node, node.root).read("sys/mounts")


def test_a_permission_in_the_data_folder_is_refused(machines):
    node = machines.servers.prepare()
    node.configure(machines.stanza(permission=node.store + "/permission"))
    launch(node)
    assert node.process.wait(HANG_LIMIT) == 1 and "outside the data folder" in log(node)


def test_three_nodes_found_one_cluster_and_never_a_second(machines, broker):
    first, second, third = nodes = machines.three()
    machines.add_broker(broker)
    launch(first, second)
    await_warning(first, "say that they are empty: " + third.url)
    await_warning(second, "waits to join the node one")

    # The founder dies within the first configuration, and loses its volume.
    broker.set(lambda *_: True)
    launch(third)
    broker.wait()
    eventually(lambda: not any(status(node)["sealed"] for node in nodes), "all have joined")
    assert [Client(node).answer("GET", "sys/health?standbyok=true").status for node in nodes] == [501] * 3
    ann = administrator(first)
    eventually(lambda: sum(one["voter"] for one in ann.read(MEMBERS)["config"]["servers"]) == 3, "all vote")
    identity = status(first)["cluster_id"]
    lose_volume(first)
    await_ready(second, third)
    assert root_tokens(administrator(second)) == []

    # Even a new permission does not help an empty node whose cluster lives.
    (machines.folder / "one").touch()
    launch(first)
    await_ready(first)
    assert status(first)["cluster_id"] == identity
    eventually(lambda: not any((machines.folder / node.node).exists() for node in nodes), "all permissions are spent")

    lose_volume(*nodes)
    launch(*nodes)
    for node in nodes:
        assert await_warning(node, "If all volumes are lost")["initialized"] is False


def test_the_first_configuration_fills_a_namespace(machines):
    node = machines.one()
    (machines.files / "team.hcl").write_text('namespace "team" {\n mount "kv" { type = "kv" }\n}')
    launch(node)
    await_ready(node)
    assert administrator(node).read("team/sys/mounts")["kv/"]["type"] == "kv"
