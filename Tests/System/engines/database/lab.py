"""A durable server and PostgreSQL, with a way between them that can be cut."""

import contextlib
from typing import NamedTuple

from harness.waiting import eventually

from ..api import API

CREATION = [
    "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'",
    'GRANT SELECT ON ALL TABLES IN SCHEMA public TO "{{name}}"',
]
# The connection of each role. All but `direct` lead through the way.
ROLES = {"app": "lab", "fast": "direct", "managed": "managed"}


class Credentials(NamedTuple):
    lease: str
    username: str
    password: str


def connection(port, options="?sslmode=disable", **fields):
    """The settings of a connection, by default as the superuser."""
    return {
        "plugin_name": "postgresql-database-plugin",
        "allowed_roles": "*",
        "username": "root",
        "password": "rootpw",
        "connection_url": "postgresql://{{username}}:{{password}}@" + f"127.0.0.1:{port}/postgres{options}",
        **fields,
    }


class Lab(API):
    def __init__(self, server, database, way):
        super().__init__(server)
        self.database, self.way = database, way
        database.query("create table orders (id int); create role manager login superuser password 'first'")
        self.write("sys/mounts/db", type="database")
        self.write("db/config/direct", **connection(database.port))
        self.write("db/config/lab", **connection(way.port))
        self.write("db/config/managed", **connection(way.port, username="manager", password="first"))
        for role, name in ROLES.items():
            self.write(f"db/roles/{role}", db_name=name, creation_statements=CREATION, default_ttl="1h", max_ttl="4h")

    def credentials(self, role="app"):
        """None if the server refused or died."""
        answer = self.attempt("GET", f"db/creds/{role}")
        if answer is None or answer.status != 200:
            return None
        return Credentials(answer.json["lease_id"], answer.json["data"]["username"], answer.json["data"]["password"])

    def log_in(self, username, password):
        """Raises RuntimeError if the database refuses."""
        return self.database.query("select 1", username, password)

    def lease_count(self):
        return sum(len(self.leases(f"db/creds/{role}")) for role in ROLES)

    def await_agreement(self, acknowledged=(), gone=()):
        """Waits until there are as many logins as leases. Those that were acknowledged are among them."""

        def agree():
            logins = self.database.users()
            return len(logins) == self.lease_count() and set(acknowledged) <= logins and not set(gone) & logins

        def state():
            logins = self.database.users()
            return (
                f"{len(logins)} logins agree with {self.lease_count()} leases; missing: {set(acknowledged) - logins}, "
                f"left: {set(gone) & logins}\n{self.server.log_tail()}"
            )

        eventually(agree, state, every=0.2)

    def revoke_all(self):
        """Every lease is given back, and with them every login."""
        for role in ROLES:
            self.ask("PUT", f"sys/leases/revoke-prefix/db/creds/{role}")
        assert not self.database.users()

    def crashes(self, victim):
        """Yields a context for each statement of an operation, and one for the moment after the last.

        The operation runs in the context. There the victim, "server" or "database", is killed at that statement.
        Afterwards it runs again.
        """
        place = 0
        while True:
            yield self._crash(victim, place, is_after=False)
            if not self.way.reached.is_set():
                break
            place += 1
        assert place >= 2, "the operation must have more statements"
        yield self._crash(victim, place - 1, is_after=True)

    @contextlib.contextmanager
    def _crash(self, victim, place, is_after):
        print(f"The {victim} is killed {'after' if is_after else 'before'} statement {place}.")
        process = {"server": self.server, "database": self.database}[victim]
        self.way.arm(place, is_after, process.kill)
        yield
        if self.way.has_happened():
            process.start()
