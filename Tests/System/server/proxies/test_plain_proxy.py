"""The command line, the agent and the operator behind an nginx that has only `proxy_pass`, before a standby."""

import base64
import contextlib
import json

import pytest

from harness.client import Client
from harness.ports import free_port
from harness.waiting import eventually
from kubernetes.api.test_proxy import RESOURCES
from kubernetes.processes import Background, await_operator

from .nodes import CommandLine, output, start_cluster
from .programs import nginx

WARNING = "the stream has not begun"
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


@pytest.mark.usefixtures("root")
def test_clients_warn_only_if_a_proxy_holds_their_stream_back(plain, buffering, tmp_path):
    subscription = ["events", "subscribe", "kv*"]
    with (
        agent(plain, tmp_path / "plain") as content_agent,
        plain.start(*subscription) as content_command,
        agent(buffering, tmp_path / "buffering") as waiting_agent,
        buffering.start(*subscription) as waiting_command,
    ):
        for client in waiting_agent, waiting_command:
            eventually(lambda client=client: WARNING in output(client), "the client warns")
        for client in content_agent, content_command:
            assert client.process.poll() is None and WARNING not in output(client)


@pytest.mark.long
def test_the_operator_receives_changes_and_warns_if_a_proxy_holds_them_back(binary, api_server, plain, buffering, root):
    def delivered():
        query = ["-n", "shop", "get", "secret", "web", "--ignore-not-found", "-o=jsonpath={.data.password}"]
        return base64.b64decode(api_server.kubectl(*query)).decode()

    command = [binary, "kubernetes", "operator", "-install-crds", "-serve=eso"]
    with Background(command, {**api_server.environment, "OPERATOR_NAMESPACE": "operator"}) as operator:
        await_operator(api_server, "operator")
        deliver(plain, api_server, "shop")
        for password in PASSWORDS:
            root.write("secret/data/web", data={"password": password})
            eventually(lambda password=password: delivered() == password, f"the {password} password arrives", every=0.3)
        assert WARNING not in output(operator)
        deliver(buffering, api_server, "blog")
        eventually(lambda: WARNING in output(operator), "the operator warns")
