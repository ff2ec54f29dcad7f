"""Database servers, started as the transcripts in Tests/Conformance start them."""

import json
import os
import shutil
import subprocess
import tempfile

from harness.paths import TRANSCRIPTS, cache
from harness.postgresql import Cluster
from harness.ports import free_port
from harness.programs import Missing, find, search_path
from harness.waiting import eventually


class DatabaseServer:
    """A server on a free port, with its files in a folder of its own. Raises `Missing` if it is not installed."""

    name = transcripts = program = start_script = None
    variables = {}
    administrator = ("admin", "admin-pw")

    def __init__(self):
        find(self.program)
        self.folder, self.port = tempfile.mkdtemp(prefix=f"coffer-{self.name}-"), free_port()
        os.chmod(self.folder, 0o755)  # MariaDB runs as another user.
        try:
            self.start()
        except BaseException:
            self.remove()
            raise

    def script(self, name):
        return os.path.join(TRANSCRIPTS, self.transcripts, name)

    def start(self):
        self.process = subprocess.Popen(
            [self.script(self.start_script), str(self.port)],
            cwd=self.folder,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            env={**os.environ, **self.variables, "PATH": search_path()},
        )

        def serves():
            assert self.process.poll() is None, f"{self.program} ended with {self.process.returncode}"
            return self.users() is not None

        eventually(serves, f"{self.program} serves", every=0.25, tolerate=subprocess.CalledProcessError)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def remove(self):
        self.kill()
        shutil.rmtree(self.folder, ignore_errors=True)

    def run(self, script, *arguments):
        """What the server answers its administrator, without the last line end."""
        return subprocess.run(
            [self.script(script), str(self.port), *self.administrator, *arguments],
            check=True,
            capture_output=True,
            text=True,
        ).stdout.rstrip("\n")

    def generated(self, names):
        """The names that the engine has generated."""
        return {name for name in names if name.startswith(("v-", "V_"))}


class MariaDB(DatabaseServer):
    name, transcripts, program, start_script = "mysql", "mysql", "mariadbd", "start-mariadb"
    administrator = ("root", "rootpw")
    creation_statements = [
        "CREATE USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'",
        "GRANT SELECT ON shop.* TO '{{name}}'@'%'",
    ]

    @property
    def variables(self):
        # When MariaDB starts, it deletes the temporary tables in this folder, even those of other servers.
        return {"TMPDIR": os.path.join(self.folder, "mariadb")}

    def configuration(self):
        return {
            "plugin_name": "mysql-database-plugin",
            "connection_url": f"{{{{username}}}}:{{{{password}}}}@tcp(127.0.0.1:{self.port})/",
        }

    def users(self):
        return self.generated(self.run("sql", "select user from mysql.user").splitlines())


class MySQL(MariaDB):
    """MySQL 8. Only `make test-long` installs it."""

    program, variables = "mariadb", {}

    def script(self, name):
        return (
            os.path.join(os.path.dirname(__file__), "start-mysql")
            if name == self.start_script
            else super().script(name)
        )

    def start(self):
        self.variables = {"MYSQLD": find("mysqld", first=cache() / "programs/mysql/bin")}
        if "MariaDB" in subprocess.run([self.variables["MYSQLD"], "--version"], capture_output=True, text=True).stdout:
            raise Missing("MySQL is missing")
        super().start()


class Redis(DatabaseServer):
    name, transcripts, program, start_script = "redis", "redis", "redis-server", "start-redis"
    creation_statements = ['["~shop:*", "+@read"]']

    def configuration(self):
        return {"plugin_name": "redis-database-plugin", "host": "127.0.0.1", "port": self.port}

    def users(self):
        return self.generated(self.run("ask", "acl", "users").splitlines())


class Valkey(Redis):
    name, program = "valkey", "valkey-server"
    variables = {"REDIS_SERVER": program}


class MongoDB(DatabaseServer):
    name, transcripts, program, start_script = "mongodb", "mongodb", "mongod", "start-mongodb"
    creation_statements = ['{"db": "admin", "roles": [{"role": "read", "db": "shop"}]}']

    def configuration(self):
        return {
            "plugin_name": "mongodb-database-plugin",
            "connection_url": f"mongodb://{{{{username}}}}:{{{{password}}}}@127.0.0.1:{self.port}/admin",
        }

    def users(self):
        users = json.loads(self.run("ask", "admin", '{"usersInfo": 1}', "users"))
        return self.generated(user["user"] for user in users)


class PostgreSQL(Cluster):
    """With what the others offer. It has no single `process`."""

    name, process, administrator = "postgresql", None, ("root", "rootpw")
    creation_statements = [
        "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'",
        'GRANT USAGE ON SCHEMA public TO "{{name}}"',
    ]

    def configuration(self):
        return {
            "plugin_name": "postgresql-database-plugin",
            "connection_url": f"postgresql://{{{{username}}}}:{{{{password}}}}@127.0.0.1:{self.port}/postgres?sslmode=disable",
        }

    def users(self):
        return set(self.query("select rolname from pg_roles where rolname like 'v-%'"))


KINDS = [PostgreSQL, MariaDB, Redis, Valkey, MongoDB]
