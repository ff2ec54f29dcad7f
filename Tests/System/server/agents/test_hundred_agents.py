"""A hundred agents start at once. While the server is away or sealed, no file becomes empty or incomplete."""

import re
import subprocess
import time
from pathlib import Path

import pytest

from harness import server_logs
from harness.client import Client
from harness.waiting import eventually

COUNT = 100
TEMPLATES = 10
MEMORY = 12 << 20
# Only these read their secrets every second. If all did, a busy machine would have no time to start the last ones.
FOLLOWERS = 10

CONFIGURATION = """
vault { address = "%(address)s" }
auto_auth {
  method "approle" {
    config = {
      role_id_file_path = "%(folder)s/role"
      secret_id_file_path = "%(folder)s/secret"
      remove_secret_id_file_after_reading = false
    }
  }
}
template_config { static_secret_render_interval = "%(interval)s" }
"""
TEMPLATE = """
template {
  contents = "{{ with secret \\"secret/data/app%(place)d\\" }}{{ .Data.data.value }}{{ end }}"
  destination = "%(folder)s/file%(place)d"
}
"""


class Agent:
    def __init__(self, server, folder, role, secret, interval):
        self.folder, self.log = folder, folder / "log"
        folder.mkdir()
        (folder / "role").write_text(role)
        (folder / "secret").write_text(secret)
        text = CONFIGURATION % {"address": server.url, "folder": folder, "interval": interval}
        text += "".join(TEMPLATE % {"folder": folder, "place": place} for place in range(TEMPLATES))
        (folder / "agent.hcl").write_text(text)
        server_logs.watch(self.log)
        with self.log.open("w") as log:
            command = [server.binary, "agent", f"-config={folder}/agent.hcl"]
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def stop(self):
        self.process.kill()
        self.process.wait()
        server_logs.release(self.log)

    def values(self):
        files = [self.folder / f"file{place}" for place in range(TEMPLATES)]
        return [file.read_text() if file.exists() else None for file in files]

    def private_memory(self):
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        return int(re.search(r"RssAnon:\s+(\d+)", status)[1]) << 10


@pytest.fixture(scope="module")
def server(module_servers):
    return module_servers.start(audit=True)


@pytest.fixture(scope="module")
def admin(server):
    admin = Client(server, server.root)
    admin.write("sys/mounts/secret", type="kv", options={"version": "2"})
    admin.write("sys/auth/approle", type="approle")
    admin.write("sys/policies/acl/app", policy='path "secret/data/*" { capabilities = ["read"] }')
    admin.write("auth/approle/role/app", token_policies="app", token_ttl="1h")
    for place in range(TEMPLATES):
        admin.write(f"secret/data/app{place}", data={"value": f"first{place}"})
    return admin


@pytest.fixture(scope="module")
def agents(module_servers, server, admin, tmp_path_factory):
    """All have rendered their files."""
    role = admin.read("auth/approle/role/app/role-id")["role_id"]
    secret = admin.write("auth/approle/role/app/secret-id")["secret_id"]
    folder, agents = tmp_path_factory.mktemp("agents"), []
    for number in range(COUNT):
        agents.append(Agent(server, folder / str(number), role, secret, "1s" if number < FOLLOWERS else "5m"))
        module_servers.callback(agents[-1].stop)
    await_values(agents, [f"first{place}" for place in range(TEMPLATES)])
    return agents


@pytest.fixture
def followers(agents):
    """The other agents are stopped."""
    for agent in agents[FOLLOWERS:]:
        agent.stop()
    return agents[:FOLLOWERS]


def await_values(agents, values):
    eventually(lambda: all(agent.values() == values for agent in agents), f"all have {values}", within=180, every=0.2)


def assert_values(agents, values):
    assert [agent.values() for agent in agents] == [values] * len(agents)


@pytest.mark.usefixtures("agents")
def test_each_agent_renders_its_files_with_one_login(server):
    lines = Path(server.folder, "audit.log").read_text().splitlines()
    assert sum('"type":"response"' in line and '"path":"auth/approle/login"' in line for line in lines) == COUNT


def test_an_agent_needs_little_private_memory(agents):
    memory = max(agent.private_memory() for agent in agents)
    print(f"private memory of an agent with {TEMPLATES} templates: at most {memory / (1 << 20):.1f} MB")
    assert memory <= MEMORY


def test_the_files_survive_a_killed_server_and_follow_the_secrets_again(server, admin, followers):
    before = followers[0].values()
    server.kill()
    # For two of their intervals.
    for _ in range(20):
        assert_values(followers, before)
        time.sleep(0.1)
    server.start()
    admin.write("secret/data/app0", data={"value": "second"})
    await_values(followers, ["second", *before[1:]])


def test_the_files_survive_a_sealed_server_and_follow_the_secrets_again(server, admin, followers):
    before = followers[0].values()
    log_sizes = {agent: len(agent.log.read_text()) for agent in followers}
    admin.write("sys/seal")

    def have_noticed():
        noticed = all("sealed" in agent.log.read_text()[size:] for agent, size in log_sizes.items())
        assert_values(followers, before)
        return noticed

    eventually(have_noticed, "all agents have met the sealed server")
    admin.write("sys/unseal", key=server.recovery_key)
    server.await_health(time.monotonic(), 60, {200})
    admin.write("secret/data/app0", data={"value": "third"})
    await_values(followers, ["third", *before[1:]])
