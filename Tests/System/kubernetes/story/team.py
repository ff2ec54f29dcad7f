"""A team with the applications `billing` and `shop` and a wiki, which keep their secrets in Coffer."""

import contextlib
import os
import subprocess
import tempfile
import time
from pathlib import Path

from harness.client import Client
from harness.issuer import Issuer
from harness.postgresql import Cluster
from harness.program import Program, Silence
from harness.server_certificate import ServerCertificate
from harness.waiting import HANG_LIMIT, eventually

from .machines import Machines
from .pods import Pods, manifest
from .release import Release

APPLICATIONS = ("billing", "shop")
# Files as the team keeps them in Git.
CONFIGURATION = Path(__file__).with_name("configuration")


@contextlib.contextmanager
def step(text):
    """Says who does what. If a chapter fails, the last line of its output names the step."""
    print(text)
    yield


class Team:
    def __init__(self, binary, cluster, folder):
        """`cluster` is None if there is none."""
        self.binary, self.folder = binary, folder
        self.closing = contextlib.ExitStack()
        self.servers = []
        self.tls = ServerCertificate(
            folder, ["127.0.0.1", Release.address], ["coffer.coffer.svc", "coffer-active.coffer.svc"]
        )
        self.pods = cluster and Pods(binary, cluster, self.tls.authority)
        self.installation = Release(self) if cluster else Machines(self)
        # What the server has been given.
        self.files = [
            *CONFIGURATION.glob("applications/*"),
            CONFIGURATION / "machines.hcl",
            CONFIGURATION / "certificates.hcl",
        ]
        self.variables, self.secrets = {}, {"POSTGRES_PASSWORD": "first"}

    @property
    def coffer(self):
        return self.installation.server

    @property
    def environment(self):
        """How commands reach Coffer."""
        return {"VAULT_ADDR": self.coffer.url, "VAULT_CACERT": self.tls.authority}

    def start(self, **settings):
        """Another server, which ends with the story."""
        server = Program(self.binary, **settings)
        self.closing.callback(server.remove)
        self.servers.append(server)
        server.start()
        return server

    def print_logs(self):
        for server in self.servers:
            print(f"== log of {server.folder}\n{server.log_tail()}")
        if self.pods:
            print(self.pods.cluster.describe(*APPLICATIONS, "coffer"))

    def leader(self):
        def leads(node):
            with contextlib.suppress(OSError, Silence):
                return Client(node).answer("GET", "sys/health").status == 200

        return eventually(lambda: next(filter(leads, self.installation.nodes), None), "a node leads")

    def await_three_voters(self):
        def voters():
            answer = self.administrator.answer("GET", "sys/storage/raft/configuration")
            return answer.status == 200 and sum(node["voter"] for node in answer.json["data"]["config"]["servers"])

        eventually(lambda: voters() == 3, "three nodes vote", tolerate=(OSError, Silence))

    def start_forge(self):
        """A forge that gives tokens to the jobs of pipelines."""
        forge = Issuer(self.closing.enter_context(tempfile.TemporaryDirectory()), self.installation.host)
        self.closing.callback(forge.close)
        return forge

    # What the administrator does

    def log_in(self):
        self.administrator = Client(self.coffer, self.installation.log_in())

    def run(self, *words, status=0, **secrets):
        """The output of a command of Coffer. `secrets` are environment variables."""
        server = {**self.environment, "VAULT_TOKEN": self.administrator.token}
        done = subprocess.run(
            [self.binary, *words],
            env={**os.environ, **server, **secrets, "HOME": self.folder},
            cwd=CONFIGURATION,
            capture_output=True,
            text=True,
            timeout=HANG_LIMIT,
        )
        assert done.returncode == status, f"{words}: status {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    def run_on_files(self, *words, status=0):
        flags = [f"-var={name}={value}" for name, value in self.variables.items()]
        return self.run(*words, *flags, *self.files, status=status)

    def add(self, file, variables, **secrets):
        """Makes the server equal to one more file of `configuration`."""
        self.files.append(CONFIGURATION / file)
        self.variables |= variables
        self.secrets |= secrets
        self.installation.apply(self.files, self.variables, self.secrets)
        assert self.run_on_files("config", "plan") == "No changes.\n"

    def prepare(self):
        with step("starts PostgreSQL, with a role for each application, and a forge"):
            self.prepare_postgresql()
            self.forge = self.start_forge()
            self.variables = {"database": f"{self.installation.host}:{self.postgresql.port}", "forge": self.forge.url}
        began = time.monotonic()
        with step("installs three nodes behind TLS, with the files that declare the applications"):
            self.installation.install(self.files, self.variables, self.secrets)
        if self.pods:
            with step("deploys the wiki, with the manifests that Coffer prints"):
                self.pods.kubectl("create namespace wiki")
                flags = [f"-var={name}={value}" for name, value in self.variables.items()]
                printed = self.run("app", "manifests", *flags, "wiki", "applications")
                self.pods.start("wiki", "wiki", printed + "---\n" + manifest("wiki.yaml"))
            self.seconds_to_secrets = time.monotonic() - began
        with step("lets Coffer replace the database's password, and enters the values that are missing"):
            assert self.run_on_files("config", "plan") == "No changes.\n"
            self.administrator.write("postgres/rotate-root/main")
            missing = self.run_on_files("app", "missing", status=2)
            for application in APPLICATIONS:
                assert f"secret/{application}/config" in missing, missing
                self.administrator.write(f"secret/data/{application}/config", data={"key": f"{application}-key"})
            assert self.run_on_files("app", "missing") == "Nothing is missing.\n"
        self.prepared = time.time()

    def prepare_postgresql(self):
        self.postgresql = Cluster()
        self.closing.callback(self.postgresql.remove)
        if self.pods:
            self.postgresql.admit_pods(self.installation.host)
        self.postgresql.query("create role coffer login createrole password 'first'")
        for application in (*APPLICATIONS, "wiki"):
            self.postgresql.query(f"create table {application}_orders (id int)")
            self.postgresql.query(f"create role {application}_role")
            self.postgresql.query(f"grant select on {application}_orders to {application}_role")
            self.postgresql.query(f"grant {application}_role to coffer with admin option")
