"""A team with the applications `billing` and `shop`, which keep their secrets in Coffer."""

import contextlib
import os
import subprocess
import tempfile

from harness.client import Client
from harness.issuer import Issuer
from harness.kms import KMS
from harness.postgresql import Cluster
from harness.program import Program
from harness.server_certificate import ServerCertificate
from harness.waiting import eventually

from .secrets_operator import Operator

APPLICATIONS = ("billing", "shop")
# Files as the team keeps them in Git.
CONFIGURATION = os.path.join(os.path.dirname(os.path.abspath(__file__)), "configuration")


@contextlib.contextmanager
def step(text):
    """Says who does what. If a chapter fails, the last line of its output names the step."""
    print(text)
    yield


class Team:
    def __init__(self, binary, pods):
        """`pods` is None if there is no cluster."""
        self.binary, self.pods = binary, pods
        self.closing = contextlib.ExitStack()
        self.servers = []
        self.operator = None

    @property
    def environment(self):
        """How commands reach Coffer."""
        return {"VAULT_ADDR": self.coffer.url, "VAULT_CACERT": self.tls.authority}

    def start(self, program=None, **settings):
        """Another server, which ends with the story."""
        server = Program(program or self.binary, **settings)
        self.closing.callback(server.remove)
        self.servers.append(server)
        server.start()
        return server

    def start_operator(self):
        """Does nothing if another chapter has started it."""
        self.operator = self.operator or Operator(self.binary, self.pods, self.closing)
        return self.operator

    def print_logs(self):
        for server in self.servers:
            print(f"== log of {server.folder}\n{server.log_tail()}")
        if self.pods:
            print(self.pods.cluster.describe(*APPLICATIONS, "injector"))

    def leader(self):
        def leads(node):
            return node.alive and Client(node).answer("GET", "sys/health").status == 200

        return eventually(lambda: next(filter(leads, self.nodes), None), "a node leads")

    def start_forge(self):
        """A forge that gives tokens to the jobs of pipelines."""
        forge = Issuer(self.closing.enter_context(tempfile.TemporaryDirectory()))
        self.closing.callback(forge.close)
        return forge

    # What the administrator does

    def run(self, *words, status=0, **secrets):
        """The output of a command of Coffer. `secrets` are environment variables."""
        server = {**self.environment, "VAULT_TOKEN": self.coffer.root}
        done = subprocess.run(
            [self.binary, *words], env={**os.environ, **server, **secrets, "HOME": self.coffer.folder}, cwd=CONFIGURATION,
            capture_output=True, text=True, timeout=60)
        assert done.returncode == status, f"{words}: status {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    def apply(self, files, variables={}, **secrets):
        """Makes the server equal to files of `configuration`."""
        variables = [f"-var={name}={value}" for name, value in variables.items()]
        self.run("config", "apply", *variables, files, **secrets)
        assert self.run("config", "plan", *variables, files) == "No changes.\n"

    def prepare(self):
        with step("starts three nodes behind TLS, with an audit log, and a key in a KMS unseals them"):
            self.prepare_nodes()
        with step("starts PostgreSQL, with a role for each application"):
            self.prepare_postgresql()
        with step("declares the applications in files, and applies them"):
            self.forge = self.start_forge()
            variables = {"database": f"127.0.0.1:{self.postgresql.port}", "forge": self.forge.url}
            if self.pods:
                variables["kubernetes"] = self.pods.cluster.url
            self.apply("applications", variables, POSTGRES_PASSWORD="first")
            self.administrator.write("postgres/rotate-root/main")
        with step("enters the values that are missing"):
            values = [f"-var={name}={value}" for name, value in variables.items()]
            missing = self.run("app", "missing", *values, "applications", status=2)
            for application in APPLICATIONS:
                assert f"kvv2/{application}/config" in missing, missing
                self.administrator.write(f"kvv2/data/{application}/config", data={"key": f"{application}-key"})
            assert self.run("app", "missing", *values, "applications") == "Nothing is missing.\n"

    def prepare_nodes(self):
        self.kms = KMS()
        self.closing.callback(self.kms.close)
        addresses = ["127.0.0.1"] + ([self.pods.cluster.node] if self.pods else [])
        self.tls = ServerCertificate(self.closing.enter_context(tempfile.TemporaryDirectory()), addresses)
        listener, program = "", self.binary
        if self.pods:
            listener = f'listener "tcp" {{\n  address = "{self.pods.coffer_address}"\n  {self.tls.settings}\n}}'
            program = self.pods.admit_coffer(self.tls.authority)
        shared = {"program": program, "tls": self.tls, "seal": self.kms.stanza}
        self.coffer = self.start(audit=True, extra=listener, **shared)
        self.administrator = Client(self.coffer, self.coffer.root)
        self.nodes = [self.coffer] + [self.start(node=name, joins=self.coffer, **shared) for name in ("two", "three")]
        for node in self.nodes:
            status = Client(node).request("GET", "sys/seal-status")
            assert (status["type"], status["sealed"]) == ("awskms", False), status

    def prepare_postgresql(self):
        self.postgresql = Cluster()
        self.closing.callback(self.postgresql.remove)
        self.postgresql.query("create role coffer login createrole password 'first'")
        for application in APPLICATIONS:
            self.postgresql.query(f"create table {application}_orders (id int)")
            self.postgresql.query(f"create role {application}_role")
            self.postgresql.query(f"grant select on {application}_orders to {application}_role")
            self.postgresql.query(f"grant {application}_role to coffer with admin option")
