"""The settings of the pages on secrets engines."""

import getpass
import os
import subprocess

from harness.aws import AWS
from harness.databases import MariaDB, MongoDB, Redis
from harness.ports import free_port
from harness.programs import find
from harness.rabbitmq import Broker

from .settings import Database, Development, Directory, Kubernetes


class Transit(Development):
    def prepare(self):
        super().prepare()
        self.put("home/artifact", "a release, as it was built")


class Databases(Database):
    """PostgreSQL, MariaDB, Redis and MongoDB, each with a client that logs in as its administrator."""

    # Debian does not have MongoDB's shell. This stand-in creates users.
    MONGOSH = """#!/usr/bin/env python3
import json, re, subprocess, sys
user = json.loads(re.sub(r"(\\w+): ", r'"\\1": ', re.search(r"createUser[(](.*)[)]", sys.argv[-1]).group(1)))
command = {"createUser": user.pop("user"), **user}
ask = ["SCRIPT", "PORT", "admin", "admin-pw", sys.argv[1], json.dumps(command)]
subprocess.run(ask, check=True, stdout=subprocess.DEVNULL)
"""

    def prepare(self):
        super().prepare()
        self.start_mariadb()
        self.start_redis()
        self.start_mongodb()

    def start_mariadb(self):
        database = MariaDB()
        self.callback(database.remove)
        self.replaced.append(("127.0.0.1:3306", f"127.0.0.1:{database.port}"))
        self.put(
            "home/.my.cnf",
            f"[client]\nhost=127.0.0.1\nport={database.port}\nprotocol=tcp\nuser=root\npassword=rootpw\n",
        )

    def start_redis(self):
        database = Redis()
        self.callback(database.remove)
        self.replaced.append(("port=6379", f"port={database.port}"))
        self.put(
            "usr/local/bin/redis-cli",
            f"""#!/bin/sh
exec {find("redis-cli")} -e -p {database.port} --user admin --pass admin-pw --no-auth-warning "$@"
""",
            0o755,
        )

    def start_mongodb(self):
        database = MongoDB()
        self.callback(database.remove)
        self.replaced.append(("127.0.0.1:27017", f"127.0.0.1:{database.port}"))
        script = self.MONGOSH.replace("PORT", str(database.port))
        self.put("usr/local/bin/mongosh", script.replace("SCRIPT", os.path.abspath(database.script("ask"))), 0o755)


class SSH(Development):
    """An sshd of this user, which stands for the machine of the page, and an ssh that finds it."""

    def prepare(self):
        super().prepare()
        port, user = free_port(), getpass.getuser()
        self.replaced = [
            ('"admin,deploy"', f'"{user},deploy"'),
            ('"default_user": "admin"', f'"default_user": "{user}"'),
            ("admin@", f"{user}@"),
        ]
        for name in ("home/.ssh/id_ed25519", "etc/ssh/ssh_host_ed25519_key"):
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.path(name)], check=True)
        if os.getuid() == 0:
            os.makedirs("/run/sshd", mode=0o755, exist_ok=True)
        self.put(
            "etc/ssh/sshd_config",
            f"""Port {port}
ListenAddress 127.0.0.1
HostKey {self.path("etc/ssh/ssh_host_ed25519_key")}
AuthorizedKeysFile none
PidFile {self.path("sshd.pid")}
StrictModes no
UsePAM no
PermitRootLogin yes
PasswordAuthentication no
KbdInteractiveAuthentication no
""",
        )
        self.put(
            "ssh_config",
            f"""Host web1.example.com
  HostName 127.0.0.1
  HostKeyAlias web1.example.com
  Port {port}
Host *
  IdentityFile {self.path("home/.ssh/id_ed25519")}
  IdentityAgent none
  BatchMode yes
  StrictHostKeyChecking accept-new
  UserKnownHostsFile {self.path("home/.ssh/known_hosts")}
""",
        )
        self.put(
            "usr/local/bin/systemctl",
            f"""#!/bin/sh
if [ -e {self.path("sshd.pid")} ]; then
  pid=$(cat {self.path("sshd.pid")})
  kill $pid
  while kill -0 $pid 2> /dev/null; do sleep 0.02; done
fi
{find("sshd")} -f {self.path("etc/ssh/sshd_config")} -E {self.path("sshd.log")} || exit
# It writes this file when it listens.
until [ -s {self.path("sshd.pid")} ]; do sleep 0.02; done
""",
            0o755,
        )
        self.put("sshd.log", "")
        self.callback(self.stop_sshd)
        # The machine with one-time passwords is not there; test_engine_variants.py sends its PAM module's request.
        self.put(
            "usr/local/bin/ssh",
            f"""#!/bin/sh
case "$*" in *192.0.2.7*) exit 0 ;; esac
exec {find("ssh")} -F {self.path("ssh_config")} "$@"
""",
            0o755,
        )

    def log(self):
        with open(self.path("sshd.log")) as file:
            return "".join(file.readlines()[-5:])

    def stop_sshd(self):
        if os.path.exists(self.path("sshd.pid")):
            with open(self.path("sshd.pid")) as file:
                os.kill(int(file.read()), 15)


class DirectoryAccounts(Directory):
    """An LDAP server in which the account `coffer` may change others."""

    CONFIGURATION = Directory.CONFIGURATION.replace(
        "access to attrs", "access to * by dn.exact=cn=coffer,dc=example,dc=com manage by * break\naccess to attrs"
    )
    ENTRIES = (
        Directory.ENTRIES
        + """
dn: ou=services,dc=example,dc=com
objectClass: organizationalUnit
ou: services
"""
        + "".join(
            f"""
dn: uid={name},ou=services,dc=example,dc=com
objectClass: inetOrgPerson
uid: {name}
cn: {name}
sn: {name}
userPassword: {name}-pw
"""
            for name in ("deploy", "backup", "report")
        )
    )


class AWSAccount(Development):
    """An emulation of IAM and STS."""

    def prepare(self):
        super().prepare()
        self.account = AWS()
        self.callback(self.account.close)
        self.replaced = [
            ("https://iam.amazonaws.com", self.account.url),
            ("https://sts.eu-central-1.amazonaws.com", self.account.url),
        ]
        self.environment.update(ACCESS_KEY="AKIA0", SECRET_KEY="first")


class MessageBroker(Development):
    """A RabbitMQ server with the user `admin`."""

    def prepare(self):
        super().prepare()
        self.broker = Broker()
        self.callback(self.broker.remove)
        self.replaced = [("https://rabbitmq.example.com:15671", self.broker.url)]


SETTINGS = {
    "acme": Development,
    "aws": AWSAccount,
    "databases": Databases,
    "kubernetes-secrets": Kubernetes,
    "kv": Development,
    "ldap-secrets": DirectoryAccounts,
    "pki": Development,
    "rabbitmq": MessageBroker,
    "secrets-engines": Development,
    "ssh": SSH,
    "totp": Development,
    "transit": Transit,
}
