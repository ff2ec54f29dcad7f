"""The command line, the agent and the operator behind an nginx that has only `proxy_pass`, before a standby."""

import base64
import contextlib
import json
import subprocess
import urllib.request

import pytest

from harness.client import Client
from harness.ports import free_port
from harness.waiting import HANG_LIMIT, eventually
from kubernetes.api.test_proxy import RESOURCES
from kubernetes.processes import Background, await_operator

from .nodes import CommandLine, output, start_cluster
from .programs import nginx

WARNING = "the stream has not begun"
POLLING = "secrets are read once a minute"
# A client reads its secret again when its stream begins. Only an event can bring the changes after that.
PASSWORDS = ["first", "second", "third", "fourth"]


@pytest.fixture(scope="module")
def nodes(module_servers):
    return start_cluster(module_servers, {}, {})


@pytest.fixture(scope="module")
def root(nodes):
    root = Client(nodes[0], nodes[0].root)
    root.write("secret/data/web", data={"password": "initial"})
    return root


@contextlib.contextmanager
def behind_nginx(standby, folder, directives=""):
    port = free_port()
    site = f"server {{ listen 127.0.0.1:{port}; location / {{ proxy_pass {standby.url}; {directives} }} }}"
    with nginx(folder, port, site):
        yield CommandLine(standby, f"http://127.0.0.1:{port}")


@pytest.fixture(scope="module")
def plain(nodes, tmp_path_factory):
    with behind_nginx(nodes[1], tmp_path_factory.mktemp("plain")) as commands:
        yield commands


@pytest.fixture(scope="module")
def buffering(nodes, tmp_path_factory):
    folder = tmp_path_factory.mktemp("buffering")
    with behind_nginx(nodes[1], folder, "proxy_ignore_headers X-Accel-Buffering;") as commands:
        yield commands


def agent(commands, folder):
    """It writes the file `password`, and polls less often than a test lasts."""
    folder.mkdir(exist_ok=True)
    (folder / "token").write_text(commands.environment["VAULT_TOKEN"])
    template = '{{ with secret "secret/data/web" }}{{ .Data.data.password }}{{ end }}'
    configuration = {
        "auto_auth": {"method": [{"type": "token_file", "config": {"token_file_path": str(folder / "token")}}]},
        "template_config": {"static_secret_render_interval": "1h"},
        "template": [{"contents": template, "destination": str(folder / "password")}],
    }
    (folder / "agent.json").write_text(json.dumps(configuration))
    return commands.start("agent", f"-config={folder}/agent.json")


def deliver(commands, api_server, namespace):
    """Asks the operator for the Secret `web`, which it polls less often than a test lasts."""
    resources = RESOURCES.replace("refreshInterval: 1s", "refreshInterval: 1h")
    resources = resources.replace("URL", commands.environment["VAULT_ADDR"])
    api_server.kubectl("create", "namespace", namespace)
    resources = resources.replace("TOKEN", commands.environment["VAULT_TOKEN"])
    api_server.kubectl("-n", namespace, "create", "-f", "-", input=resources)


def test_the_command_line_writes_reads_and_saves_a_snapshot(plain):
    plain.run("kv", "put", "secret/shop", "color=red")
    assert plain.run("kv", "get", "-field=color", "secret/shop").strip() == "red"
    plain.saves_a_snapshot()


def test_the_command_line_receives_events(plain):
    plain.receives_an_event()


def test_the_agent_receives_changes(plain, root, tmp_path):
    with agent(plain, tmp_path):
        for password in PASSWORDS:
            root.write("secret/data/web", data={"password": password})
            eventually(
                lambda password=password: (tmp_path / "password").read_text() == password,
                f"the file has the {password} password",
                tolerate=FileNotFoundError,
            )


def test_clients_warn_and_poll_only_if_a_proxy_holds_their_stream_back(plain, buffering, root, tmp_path):
    def password():
        return (tmp_path / "buffering/password").read_text()

    subscription = ["events", "subscribe", "kv*"]
    with (
        agent(plain, tmp_path / "plain") as content_agent,
        plain.start(*subscription) as content_command,
        agent(buffering, tmp_path / "buffering") as waiting_agent,
        buffering.start(*subscription) as waiting_command,
    ):
        eventually(password, "the agent has read the secret", tolerate=FileNotFoundError)
        root.write("secret/data/web", data={"password": "polled"})
        eventually(lambda: password() == "polled", "the agent polls")
        for client, content, warning in (
            (waiting_agent, content_agent, POLLING),
            (waiting_command, content_command, WARNING),
        ):
            eventually(lambda client=client, warning=warning: warning in output(client), "the client warns")
            assert output(client).count(warning) == 1
            assert content.process.poll() is None and warning not in output(content)


@pytest.mark.long
def test_the_operator_receives_changes_and_polls_if_a_proxy_holds_them_back(binary, api_server, plain, buffering, root):
    def delivered(namespace="shop"):
        query = ["-n", namespace, "get", "secret", "web", "--ignore-not-found", "-o=jsonpath={.data.password}"]
        return base64.b64decode(api_server.kubectl(*query)).decode()

    def polled():
        status = subprocess.run(
            [binary, "kubernetes", "status", "-format=json"], env=api_server.environment, capture_output=True
        )
        return [entry["namespace"] for entry in json.loads(status.stdout) if entry["watch_is_down"]]

    def down_watches():
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics", timeout=HANG_LIMIT) as response:
            return [line.split()[1] for line in response if line.startswith(b"vault_operator_watches_down ")]

    port = free_port()
    command = [binary, "kubernetes", "operator", "-install-crds", "-serve=eso", f"-metrics-address=127.0.0.1:{port}"]
    with Background(command, {**api_server.environment, "OPERATOR_NAMESPACE": "operator"}) as operator:
        await_operator(api_server, "operator")
        deliver(plain, api_server, "shop")
        for password in PASSWORDS:
            root.write("secret/data/web", data={"password": password})
            eventually(lambda password=password: delivered() == password, f"the {password} password arrives", every=0.3)
        assert POLLING not in output(operator)
        deliver(buffering, api_server, "blog")
        eventually(lambda: polled() == ["blog"], "the status names the resource", every=1)
        root.write("secret/data/web", data={"password": "polled"})
        eventually(lambda: delivered("blog") == "polled", "the operator polls", every=1)
        assert output(operator).count(POLLING) == 1 and down_watches() == [b"1"]
        assert "WatchDown" in api_server.kubectl("-n", "blog", "get", "events")

        provider = {"spec": {"provider": {"vault": {"server": plain.environment["VAULT_ADDR"]}}}}
        api_server.kubectl("-n", "blog", "patch", "secretstore", "vault", "--type=merge", "-p", json.dumps(provider))
        eventually(lambda: polled() == [] and down_watches() == [b"0"], "the watch works", every=1)
