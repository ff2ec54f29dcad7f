"""A server with other systems that a test can break."""

import subprocess

from harness.client import Client
from harness.directory import ROOT
from harness.faults import Clock

from .site import Receiver


class Lab:
    """A server whose owner hears of problems at once."""

    def __init__(self, servers, folder, format="json", environment=None):
        self.servers, self.folder, self.receiver = servers, folder, servers.enter_context(Receiver())
        self.server = servers.prepare(extra=self.receiver.stanza(format))
        self.clock = Clock(self.server)
        self.server.environment |= environment or {}
        self.server.start()
        self.root = Client(self.server, self.server.root)

    def keep(self, system):
        self.servers.callback(getattr(system, "remove", None) or getattr(system, "close", None) or system.server_close)
        return system

    def engine(self, engine):
        """Returns a request for credentials that has just worked."""
        self.keep(engine.system)
        for path, fields in engine.settings.items():
            self.root.write(path, **fields)
        self.root.request(engine.method, engine.path)
        return engine.method, engine.path

    def method(self, type, config="config", **fields):
        self.root.write(f"sys/auth/{type}", type=type)
        self.root.write(f"auth/{type}/{config}", **fields)

    def problems(self):
        return [each["id"] for each in self.root.read("sys/problems")["problems"]]


def psql(database, statement):
    url = f"postgresql://root:rootpw@127.0.0.1:{database.port}/postgres"
    statements = ["-c", "set default_transaction_read_only = off", "-c", statement, "-c", "select pg_reload_conf()"]
    subprocess.run([f"{database.bin}/psql", url, "-v", "ON_ERROR_STOP=1", *statements], check=True, capture_output=True)


def set_bind_password(directory, password, account="cn=vault"):
    login = ["-x", "-H", directory.url, "-D", f"cn=admin,{ROOT}", "-w", "admin-pw"]
    subprocess.run(["ldappasswd", *login, "-s", password, f"{account},{ROOT}"], check=True)
