"""The examples in docs/workloads/injector.md."""

import json
import os
import re
import subprocess
import sys
import textwrap

import pytest
import yaml

from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from harness.paths import TRANSCRIPTS
from harness.ports import free_port
from harness.server_certificate import ServerCertificate
from harness.waiting import HANG_LIMIT

from .settings import PAGES, Development

PAGE = PAGES["injector"].read_text()
SECRET = 'it\'s $(echo not) `run`;\n"x" \\n'


def test_the_application_gets_the_exact_secret_in_its_environment(binary, tmp_path):
    template = textwrap.dedent(re.search(r"template-model.env: \|\n(.*?)\n    spec:", PAGE, re.S)[1])
    *shell, script = json.loads(re.search(r"command: (\[.*\])", PAGE)[1])
    (tmp_path / "token").write_text("root")
    configuration = {
        "auto_auth": {"method": [{"type": "token_file", "config": {"token_file_path": str(tmp_path / "token")}}]},
        "template": [{"contents": template, "destination": str(tmp_path / "model.env")}],
        "exit_after_auth": True,
    }
    (tmp_path / "agent.json").write_text(json.dumps(configuration))
    with Development(binary) as server:
        server.prepare()
        server.run("kv", "put", "secret/blog/writer/model", f"access_key={SECRET}")
        server.run("agent", f"-config={tmp_path}/agent.json")
    script = script.replace("exec writer", "exec printenv MODEL_KEY").replace("/vault/secrets", str(tmp_path))
    assert subprocess.check_output([*shell, script], text=True) == SECRET + "\n"


def section(title):
    return PAGE.split(f"# {title}\n")[1].split("\n##")[0]


def yaml_block(title):
    return yaml.safe_load(re.search(r"```yaml\n(.*?)```", section(title), re.S)[1])


class TokenReviews(MockHandler):
    """Accepts the ServiceAccount token that patched.py gives the example's pod."""

    def do_POST(self):
        self.read_body()
        user = {"username": "system:serviceaccount:blog:writer", "uid": "5f1f3a10-6c5e-4a53-9b3b-1f5b1a4b0001"}
        status = {"authenticated": True, "user": user, "audiences": ["vault"]}
        review = {"kind": "TokenReview", "apiVersion": "authentication.k8s.io/v1", "status": status}
        self.reply(200, json.dumps(review), {"Content-Type": "application/json"})


@pytest.fixture(scope="module")
def private_server(module_servers, tmp_path_factory):
    """A server with a certificate from a private CA, and with the example's role and secret."""
    server = module_servers.start(tls=ServerCertificate(tmp_path_factory.mktemp("server"), ["127.0.0.1"]))
    reviews = module_servers.enter_context(MockServer(TokenReviews))
    api = Client(server, server.root)
    api.write("sys/mounts/secret", type="kv-v2")
    api.write("secret/data/blog/writer/model", data={"access_key": "right"})
    api.write("sys/policies/acl/writer", policy='path "secret/data/blog/*" { capabilities = ["read"] }')
    api.write("sys/auth/kubernetes", type="kubernetes")
    reviewer = {"token_reviewer_jwt": "reviewer", "disable_local_ca_jwt": True}
    api.write("auth/kubernetes/config", kubernetes_host=reviews.url, **reviewer)
    account = {"bound_service_account_names": "writer", "bound_service_account_namespaces": "blog"}
    api.write("auth/kubernetes/role/writer", audience="vault", token_policies="writer", **account)
    return server


class LocalCluster:
    """Stands in for Kubernetes: holds Secrets, and runs the injector and the injected agent as local processes."""

    def __init__(self, server, folder):
        self.server, self.folder, self.secrets = server, folder, {}
        self.webhook_tls = ServerCertificate(folder, ["127.0.0.1"])
        self.rendered = folder / "volumes/vault-secrets/model.env"
        (folder / "vault").symlink_to(server.binary)
        # Inherit nothing else, so that the injector cannot find a real cluster.
        self.options = {"cwd": folder, "env": {"PATH": f"{folder}:{os.environ['PATH']}", "HOME": str(folder)}}

    def run(self, *command, **options):
        output = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        return subprocess.run(command, timeout=HANG_LIMIT, **output, **self.options, **options)

    def create_secret(self, title, authority):
        """Follows the `kubectl create secret` command in a section of the page."""
        command = r"kubectl -n (\S+) create secret generic (\S+) --from-file=(\S+)=ca\.pem"
        namespace, name, key = re.search(command, section(title)).groups()
        with open(authority) as file:
            self.secrets[namespace, name] = {key: file.read()}

    def start_injector(self, port):
        """Starts the injector with the variables that its generated Deployment takes from Secrets."""
        command = [self.server.binary, "kubernetes", "manifests", "-injector"]
        manifests = yaml.safe_load_all(subprocess.check_output(command, timeout=HANG_LIMIT, **self.options))
        (deployment,) = (item for item in manifests if item and item["kind"] == "Deployment")
        namespace, name = deployment["metadata"]["namespace"], deployment["metadata"]["name"]
        assert f"kubectl -n {namespace} rollout restart deployment/{name}\n" in PAGE
        variables = self.options["env"] | {
            "AGENT_INJECT_LISTEN": f"127.0.0.1:{port}",
            "AGENT_INJECT_TLS_CERT_FILE": self.webhook_tls.certificate,
            "AGENT_INJECT_TLS_KEY_FILE": self.webhook_tls.key,
            "AGENT_INJECT_VAULT_ADDR": self.server.url,
            "AGENT_INJECT_VAULT_IMAGE": "example.com/coffer:1",
        }
        for variable in deployment["spec"]["template"]["spec"]["containers"][0]["env"]:
            source = variable["valueFrom"]["secretKeyRef"]
            if secret := self.secrets.get((namespace, source["name"])):
                variables[variable["name"]] = secret[source["key"]]
        return subprocess.Popen([self.server.binary, "kubernetes", "injector"], cwd=self.folder, env=variables)

    def run_agent(self, annotations=()):
        """Injects the page's Deployment with further annotations, and runs its init container until it exits."""
        workload, port = yaml_block("Annotate pods"), free_port()
        workload["spec"]["template"]["metadata"]["annotations"].update(annotations)
        namespace = workload["metadata"]["namespace"]
        tool = [sys.executable, TRANSCRIPTS / "injector/patched.py"]
        with self.start_injector(port) as injector:
            try:
                arguments = [str(port), "--namespace", namespace, "agent-auto-auth-exit-on-err=true"]
                assert self.run(*tool, *arguments, input=json.dumps(workload)).stdout == "injected\n"
            finally:
                injector.kill()
        pod = self.folder / "pod.json"
        pod.write_text(pod.read_text().replace("/dev/termination-log", str(self.folder / "termination-log")))
        for volume in json.loads(pod.read_text())["spec"]["volumes"]:
            if "secret" in volume:
                folder = self.folder / "volumes" / volume["name"]
                folder.mkdir(parents=True)
                for key, value in self.secrets[namespace, volume["secret"]["secretName"]].items():
                    (folder / key).write_text(value)
        return self.run(*tool, "run", "vault-agent-init")


@pytest.fixture
def local_cluster(private_server, tmp_path):
    return LocalCluster(private_server, tmp_path)


def test_an_agent_without_the_private_ca_logs_the_documented_error(local_cluster):
    agent = local_cluster.run_agent()
    assert agent.returncode != 0
    assert re.search(r"agents log\s`(.*?)`", section("Trust a private CA"))[1] in agent.stdout
    assert not local_cluster.rendered.exists()


def test_agents_trust_the_private_ca_of_the_injector(local_cluster, private_server):
    local_cluster.create_secret("For all pods", private_server.tls.authority)
    agent = local_cluster.run_agent()
    assert agent.returncode == 0, agent.stdout
    assert local_cluster.rendered.read_text().strip() == "export MODEL_KEY='right'"


def test_a_workload_trusts_its_private_ca_even_if_the_injector_has_another(local_cluster, private_server):
    local_cluster.create_secret("For all pods", local_cluster.webhook_tls.authority)
    local_cluster.create_secret("For one workload", private_server.tls.authority)
    agent = local_cluster.run_agent(yaml_block("For one workload"))
    assert agent.returncode == 0, agent.stdout
    assert local_cluster.rendered.read_text().strip() == "export MODEL_KEY='right'"
