"""Coffer without Kubernetes: three processes, which a key in a KMS unseals."""

from pathlib import Path

from harness.client import Client
from harness.kms import KMS


class Machines:
    # Where Coffer reaches the team's other servers.
    host = "127.0.0.1"

    def __init__(self, team):
        self.team = team

    def install(self, files, variables, secrets):
        self.kms = KMS()
        self.team.closing.callback(self.kms.close)
        shared = {"tls": self.team.tls, "seal": self.kms.stanza}
        self.server = self.team.start(audit=True, **shared)
        others = [self.team.start(node=name, joins=self.server, **shared) for name in ("two", "three")]
        self.nodes = [self.server, *others]
        for node in self.nodes:
            node.address = self.host
            status = Client(node).request("GET", "sys/seal-status")
            assert (status["type"], status["sealed"]) == ("awskms", False), status
        self.team.log_in()
        self.apply(files, variables, secrets)

    def apply(self, files, variables, secrets):
        flags = [f"-var={name}={value}" for name, value in variables.items()]
        self.team.run("config", "apply", *flags, "without-chart.hcl", *files, **secrets)

    def audit_log(self):
        return Path(self.server.folder, "audit.log").read_text()

    def log_in(self):
        return self.server.root

    def await_return(self, node):
        decryptions = self.kms.count("Decrypt")
        node.start()
        assert self.kms.count("Decrypt") > decryptions
