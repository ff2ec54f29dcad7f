"""Prepares what the pages of docs/ need: a server, system folders and other programs. All files are in one folder.
Names of system folders and of other machines in a page are replaced by local ones."""

import base64
import contextlib
import getpass
import hmac
import json
import os
import re
import shutil
import socket
import socketserver
import subprocess
import tempfile
import threading
import time
import urllib.parse

from harness import server_logs
from harness.api_server import APIServer
from harness.aws import AWS
from harness.bucket import Bucket
from harness.client import Client
from harness.databases import MariaDB, MongoDB, Redis
from harness.http_mock import MockHandler, MockServer
from harness.issuer import Issuer
from harness.kms import KMS
from harness.paths import ROOT
from harness.ports import free_port
from harness.postgresql import Cluster
from harness.program import Program
from harness.programs import Missing, find
from harness.rabbitmq import Broker
from harness.waiting import HANG_LIMIT, eventually

GUIDES = {path.stem for path in (ROOT / "docs/operate").glob("*.md")}
# A subject of the reference may have the name of its guide.
PAGES = {
    f"subjects/{path.stem}" if path.parent.name == "subjects" and path.stem in GUIDES else path.stem: path
    for path in (ROOT / "docs").rglob("*.md")
}

# With these, no program asks for the credentials of a machine at AWS.
OFFLINE_AWS = {"AWS_EC2_METADATA_DISABLED": "true", "AWS_ACCESS_KEY_ID": "AKIAEXAMPLE", "AWS_SECRET_ACCESS_KEY": "not-a-secret"}
SYSTEM_FOLDERS = ["etc/coffer/tls", "etc/systemd/system", "etc/ssh", "var/lib/coffer", "var/log/coffer", "usr/local/bin", "home/.ssh"]


class Setting(contextlib.ExitStack):
    """A folder with the program on PATH, and nothing else running. `prepare` makes it, and the end of `with` removes it."""

    replaced = []
    # The commands of these pages run first, in the same shell.
    previous_pages = []
    # Commands that begin like one of these may end with any status, because it reports what they found.
    any_status = ()

    def __init__(self, binary):
        super().__init__()
        self.binary = binary

    def prepare(self):
        self.folder = tempfile.mkdtemp(prefix="coffer-page-")
        self.callback(shutil.rmtree, self.folder, ignore_errors=True)
        for name in SYSTEM_FOLDERS:
            os.makedirs(self.path(name), mode=0o700)
        self.home, self.programs = self.path("home"), self.path("usr/local/bin")
        os.symlink(self.binary, os.path.join(self.programs, "coffer"))
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("VAULT_", "COFFER_", "PG"))}
        self.environment = {**inherited, "HOME": self.home, "LC_ALL": "C.UTF-8", "PATH": f"{self.programs}:{os.environ['PATH']}"}

    def path(self, name):
        return os.path.join(self.folder, name)

    def put(self, name, text, mode=0o600):
        with open(os.open(self.path(name), os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode), "w") as file:
            file.write(text)

    def placed(self, text):
        """With the folders of this page in place of the system's."""
        for old, new in self.replaced:
            text = text.replace(old, new)
        return re.sub(r"(?<![\w/.])/(etc|var|usr/local)/", lambda found: f"{self.folder}/{found.group(1)}/", text)

    def write(self, block):
        """A block that is a file, as its first line says."""
        found = re.match(r"# (\S+\.\w+)\n", block)
        if found:
            path = found.group(1)
            self.put(path[1:] if path.startswith("/") else "home/" + path, self.placed(block))

    def command(self, command):
        """As it is run here; None for one that this machine cannot run."""
        return self.placed(command)

    def log(self):
        return ""

    def watch(self, name):
        """Makes a file for the log of one of Coffer's processes."""
        self.put(name, "")
        server_logs.watch(self.path(name))
        self.callback(server_logs.release, self.path(name))

    def start(self, command, **options):
        process = subprocess.Popen(command, **options)
        self.callback(process.wait)
        self.callback(process.kill)

    def serve(self, server):
        """Returns the port."""
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.callback(server.server_close)
        self.callback(server.shutdown)
        return server.server_address[1]


class Development(Setting):
    """A development server and its root token."""

    def prepare(self):
        super().prepare()
        self.program = Program(self.server(), dev=True)
        self.callback(self.program.remove)
        self.start_server()
        self.environment.update(VAULT_ADDR=f"http://127.0.0.1:{self.program.port}", VAULT_TOKEN="root")

    def start_server(self):
        self.program.start()

    def server(self):
        """The program that is started as the server."""
        return self.binary

    def run(self, *words):
        done = subprocess.run(["coffer", *words], capture_output=True, text=True, env=self.environment, cwd=self.home, timeout=HANG_LIMIT)
        assert done.returncode == 0, f"{words}: {done.stderr}"
        return done.stdout

    def log(self):
        return self.program.log_tail(5)


class Installation(Setting):
    """A machine with systemd. `systemctl` is a program here, which follows the unit file. The server ends with the page's shell."""

    SYSTEMCTL = r"""#!/bin/bash
# enable --now, start, stop, restart or reload of the one unit.
unit=FOLDER/etc/systemd/system/coffer.service
log=FOLDER/server.log
says() { sed -n "s/^$1=//p" "$unit"; }
MAINPID=$(cat FOLDER/pid 2> /dev/null)
reloads() { grep -c 'reloaded' "$log"; }
case $1 in
enable) "$0" start ;;
start)
  $(says ExecStart) >> "$log" 2>&1 < /dev/null &
  echo $! > FOLDER/pid
  while kill -0 $! 2> /dev/null; do
    FOLDER/usr/local/bin/coffer status > /dev/null 2>&1
    [ $? = 1 ] || exit 0
    sleep 0.02
  done
  exit 1 ;;
stop) kill "$MAINPID"; while kill -0 "$MAINPID" 2> /dev/null; do sleep 0.02; done ;;
restart) "$0" stop; "$0" start ;;
reload)
  before=$(reloads)
  eval "$(says ExecReload)"
  while [ "$(reloads)" = "$before" ]; do sleep 0.02; done ;;
esac
"""

    def prepare(self):
        super().prepare()
        port = free_port()
        self.replaced = [("coffer.example.com:8200", f"127.0.0.1:{port}"), ("0.0.0.0:8200", f"127.0.0.1:{port}")]
        self.put("usr/local/bin/systemctl", self.SYSTEMCTL.replace("FOLDER", self.folder), 0o755)
        self.watch("server.log")
        certificate, key = self.path("etc/coffer/tls/server.pem"), self.path("etc/coffer/tls/server.key")
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=coffer.example.com",
             "-addext", "subjectAltName=DNS:coffer.example.com,IP:127.0.0.1", "-keyout", key, "-out", certificate], check=True, capture_output=True)
        os.chmod(key, 0o600)
        self.environment.update(VAULT_ADDR=f"https://127.0.0.1:{port}", VAULT_CACERT=certificate)

    def log(self):
        with open(self.path("server.log")) as file:
            return "".join(file.readlines()[-5:])


class Package(Installation):
    """The machine after `apt install`: it has the package's configuration and unit."""

    def prepare(self):
        super().prepare()
        self.replaced = [("127.0.0.1:8200", f"127.0.0.1:{free_port()}"), ("/usr/bin/coffer", "/usr/local/bin/coffer")]
        for name, folder in (("coffer.hcl", "etc/coffer"), ("coffer.service", "etc/systemd/system")):
            self.put(f"{folder}/{name}", self.placed((ROOT / "Deploy/Package" / name).read_text()))
        self.environment["VAULT_ADDR"] = self.placed("http://127.0.0.1:8200")


class Installed(Installation):
    """The server of installation.md."""

    previous_pages = ["installation"]


class Runbooks(Installed):
    any_status = ("coffer doctor", "coffer list ", "coffer emergency list", "coffer kv stale")

    def command(self, command):
        if command.endswith("| grep data:"):
            # The runbooks after that for damaged data need the server again.
            command += " && systemctl start coffer && for n in 1 2 3; do unseal_key $n | coffer operator unseal; done > /dev/null"
        return super().command(command)


class Lockout(Development):
    any_status = ("for n in 1 2; do coffer login",)


class Migration(Installation):
    """The machine of installation.md before the first start, with a snapshot of a Vault and its unseal keys."""

    def prepare(self):
        super().prepare()
        for block in re.findall(r"^```(?:hcl|ini)\n(.*?)^```$", PAGES["installation"].read_text(), re.S | re.M):
            self.write(block)
        data = ROOT / "Tests/System/data/migrate"
        shutil.copy(os.path.join(data, "vault-2.0.1.snap"), self.path("home/vault.snap"))
        with open(os.path.join(data, "facts.json")) as file:
            facts = json.load(file)
        self.put("home/keys.txt", "\n".join(facts["keys"]) + "\n")
        self.environment["VAULT_TOKEN"] = facts["tokens"]["root"]

    def command(self, command):
        if "revoke|destroy" in command:
            command = "coffer token revoke $(coffer token create -policy=ci -field=token) > /dev/null\n" + command
        return None if command.startswith("vault ") else super().command(command)


class AutoUnseal(Installed):
    """The installed server beside a stand-in for AWS KMS."""

    def prepare(self):
        super().prepare()
        kms = KMS()
        self.callback(kms.close)
        self.environment.update(OFFLINE_AWS, AWS_KMS_ENDPOINT=f"http://127.0.0.1:{kms.port}")
        # The stand-in knows one alias.
        self.replaced.append(("alias/coffer", "alias/vault"))


class Snapshots(Installed):
    """The installed server beside a stand-in for S3."""

    def prepare(self):
        super().prepare()
        self.service = Bucket()
        self.callback(self.service.close)
        self.environment.update(OFFLINE_AWS, AWS_ENDPOINT_URL_S3=self.service.address)


class Posts(MockHandler):
    def do_POST(self):
        self.read_body()
        self.reply(204)


class Sink(socketserver.StreamRequestHandler):
    def handle(self):
        while self.rfile.read1(1 << 16):
            pass


class Audit(Development):
    """Receivers of entries, a log with something to find, and a rotated file."""

    def prepare(self):
        super().prepare()
        web = self.enter_context(MockServer(Posts)).server_port
        stream = self.serve(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Sink))
        self.replaced = [("https://logs.example.com/", f"http://127.0.0.1:{web}/"), ("logs.example.com:9090", f"127.0.0.1:{stream}"),
                         ("10.0.0.0/8", "127.0.0.0/8")]
        # The page reloads the server as systemd would.
        self.put("usr/local/bin/systemctl", f"""#!/bin/sh
reloads() {{ grep -c reloaded {self.program.log_path}; }}
before=$(reloads)
kill -HUP {self.program.process.pid}
while [ "$(reloads)" = "$before" ]; do sleep 0.02; done
""", 0o755)
        self.environment["LEAKED"] = "value-that-leaked"

    @staticmethod
    def require_everything():
        if not os.path.exists("/dev/log"):
            raise Missing("this needs a syslog daemon at /dev/log")

    def command(self, command):
        # A machine without a daemon for syslog has no device of that kind.
        if "enable syslog" in command and not os.path.exists("/dev/log"):
            return None
        if "audit query" in command and "ENTITY" not in self.environment:
            self.something_to_find()
        return self.placed(command).replace("$ENTITY", self.environment.get("ENTITY", ""))

    def something_to_find(self):
        self.run("auth", "enable", "userpass")
        self.run("write", "auth/userpass/users/eve", "password=correct-horse")
        auth = json.loads(self.run("login", "-format=json", "-no-store", "-method=userpass", "username=eve", "password=correct-horse"))["auth"]
        self.environment["ENTITY"] = auth["entity_id"]
        self.run("kv", "put", "-mount=secret", "prod/db", "password=" + self.environment["LEAKED"])
        self.run("kv", "delete", "-mount=secret", "prod/db")
        refused = self.program.connection(token=auth["client_token"]).request("GET", "/v1/secret/data/prod/db")
        assert refused.status == 403, refused
        log = self.path("var/log/coffer/audit.log")
        subprocess.run(f"gzip -c {log} > {log}.1.gz", shell=True, check=True)


class Emergencies(Audit):
    """An administrator without a root token creates the break-glass code."""

    def command(self, command):
        if "emergency create" not in command:
            return super().command(command)
        self.put("home/admin.hcl", 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }')
        self.run("policy", "write", "admin", "admin.hcl")
        return f"VAULT_TOKEN={self.run('token', 'create', '-policy=admin', '-field=token')}\n{command}"


class AuditDevices(Audit):
    previous_pages = ["audit"]


class Events(Development):
    """The page gives a subscriber two seconds to connect. On a busy machine, the write after that may have to wait longer."""

    def command(self, command):
        if command.startswith("coffer kv put "):
            eventually(self.subscribers, "the subscriber is connected")
        return super().command(command)

    def subscribers(self):
        gauges = Client(self.program, "root").request("GET", "sys/metrics")["Gauges"]
        return sum(gauge["Value"] for gauge in gauges if gauge["Name"] == "vault.events.streams")


class SecondFactor(Development):
    """Where the page says 123456, the passcode of the time is meant; each counts once, and those of the periods beside the present one count, too."""

    PERIOD = 30

    def prepare(self):
        super().prepare()
        self.used = None

    def command(self, command):
        return self.placed(command.replace("123456", self.passcode()) if "123456" in command else command)

    def passcode(self):
        if self.used is None:
            # All three within one period.
            if time.time() % self.PERIOD > self.PERIOD - 10:
                time.sleep(self.PERIOD - time.time() % self.PERIOD)
            self.used = int(time.time()) // self.PERIOD - 2
        self.used += 1
        with open(os.path.join(self.home, "ann.json")) as file:
            url = urllib.parse.urlsplit(json.load(file)["data"]["url"])
        secret = urllib.parse.parse_qs(url.query)["secret"][0]
        key = base64.b32decode(secret + "=" * (-len(secret) % 8))
        # RFC 4226, section 5.3.
        digest = hmac.digest(key, self.used.to_bytes(8, "big"), "sha1")
        place = digest[-1] & 15
        return f"{(int.from_bytes(digest[place:place + 4], 'big') & 0x7FFFFFFF) % 1000000:06}"


class Policies(Development):
    """A token of a policy, and a log of what was done with it."""

    def prepare(self):
        super().prepare()
        self.put("home/team", 'path "secret/data/team/*" { capabilities = ["create", "update", "read"] }\n')
        self.run("policy", "write", "team", self.path("home/team"))
        auth = json.loads(self.run("token", "create", "-policy=team", "-format=json"))["auth"]
        self.environment.update(TOKEN=auth["client_token"], ACCESSOR=auth["accessor"])
        self.run("audit", "enable", "file", "file_path=" + self.path("var/log/coffer/audit.log"))
        connection = self.program.connection(token=auth["client_token"])
        written = connection.request("POST", "/v1/secret/data/team/db", {"data": {"a": "b"}})
        assert written.status == 200, written
        assert connection.request("GET", "/v1/secret/data/team/db").status == 200


class Transit(Development):
    def prepare(self):
        super().prepare()
        self.put("home/artifact", "a release, as it was built")


class Database(Development):
    """A PostgreSQL cluster, and psql as its superuser."""

    def prepare(self):
        super().prepare()
        self.cluster = Cluster()
        self.callback(self.cluster.remove)
        self.replaced = [("127.0.0.1:5432", f"127.0.0.1:{self.cluster.port}")]
        self.environment.update(PGHOST="127.0.0.1", PGPORT=str(self.cluster.port), PGUSER="root", PGPASSWORD="rootpw", PGDATABASE="postgres")


class MySQLUsers(Development):
    """MariaDB, and its client as the administrator."""

    def prepare(self):
        super().prepare()
        self.database = MariaDB()
        self.callback(self.database.remove)
        self.replaced = [("127.0.0.1:3306", f"127.0.0.1:{self.database.port}")]
        self.put("home/.my.cnf", f"[client]\nhost=127.0.0.1\nport={self.database.port}\nprotocol=tcp\nuser=root\npassword=rootpw\n")


class RedisUsers(Development):
    """Redis, and redis-cli as its administrator."""

    def prepare(self):
        super().prepare()
        self.database = Redis()
        self.callback(self.database.remove)
        self.replaced = [("port=6379", f"port={self.database.port}")]
        self.put("usr/local/bin/redis-cli", f"""#!/bin/sh
exec {find('redis-cli')} -e -p {self.database.port} --user admin --pass admin-pw --no-auth-warning "$@"
""", 0o755)


class MongoDBUsers(Development):
    """MongoDB, and a stand-in for its shell, which Debian does not have. It creates users."""

    SHELL = """#!/usr/bin/env python3
import json, re, subprocess, sys
user = json.loads(re.sub(r"(\\w+): ", r'"\\1": ', re.search(r"createUser[(](.*)[)]", sys.argv[-1]).group(1)))
command = {"createUser": user.pop("user"), **user}
subprocess.run(["SCRIPT", "PORT", "admin", "admin-pw", sys.argv[1], json.dumps(command)], check=True, stdout=subprocess.DEVNULL)
"""

    def prepare(self):
        super().prepare()
        self.database = MongoDB()
        self.callback(self.database.remove)
        self.replaced = [("127.0.0.1:27017", f"127.0.0.1:{self.database.port}")]
        script = self.SHELL.replace("SCRIPT", os.path.abspath(self.database.script("ask"))).replace("PORT", str(self.database.port))
        self.put("usr/local/bin/mongosh", script, 0o755)


class Directory(Development):
    """An LDAP server with a user and her groups."""

    CONFIGURATION = """include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload memberof
database mdb
directory FOLDER/directory
suffix dc=example,dc=com
rootdn cn=admin,dc=example,dc=com
rootpw admin-pw
access to attrs=userPassword by self write by anonymous auth by * none
access to * by * read
"""
    ENTRIES = """dn: dc=example,dc=com
objectClass: organization
objectClass: dcObject
o: Example
dc: example

dn: ou=people,dc=example,dc=com
objectClass: organizationalUnit
ou: people

dn: ou=groups,dc=example,dc=com
objectClass: organizationalUnit
ou: groups

dn: cn=coffer,dc=example,dc=com
objectClass: person
cn: coffer
sn: coffer
userPassword: first-password

dn: uid=eve,ou=people,dc=example,dc=com
objectClass: inetOrgPerson
uid: eve
cn: Eve
sn: Eve
userPassword: correct-horse
memberOf: cn=staff,ou=groups,dc=example,dc=com

dn: cn=staff,ou=groups,dc=example,dc=com
objectClass: groupOfNames
cn: staff
member: uid=eve,ou=people,dc=example,dc=com

dn: cn=operators,ou=groups,dc=example,dc=com
objectClass: groupOfNames
cn: operators
member: uid=eve,ou=people,dc=example,dc=com
"""

    def prepare(self):
        super().prepare()
        port = free_port()
        self.replaced = [("ldaps://ldap.example.com", f"ldap://127.0.0.1:{port}")]
        os.makedirs(self.path("directory"))
        self.put("slapd.conf", self.CONFIGURATION.replace("FOLDER", self.folder))
        subprocess.run([find("slapadd"), "-f", self.path("slapd.conf")], input=self.ENTRIES, text=True, check=True, capture_output=True)
        # slapd reserves memory for each descriptor that it may open.
        self.start(["bash", "-c", f"ulimit -n 1024; exec slapd -d 0 -h ldap://127.0.0.1:{port} -f {self.path('slapd.conf')}"])
        eventually(lambda: socket.create_connection(("127.0.0.1", port)), "slapd listens", tolerate=ConnectionRefusedError).close()


class Forge(Development):
    """The API of a forge with one user."""

    RESPONSES = {
        "/api/v1/orgs/shop": {"id": 42}, "/api/v1/user": {"login": "eve"}, "/api/v1/user/orgs": [{"id": 42}],
        "/api/v1/user/teams": [{"name": "operators", "organization": {"id": 42}}],
    }

    class Handler(MockHandler):
        def do_GET(self):
            response = Forge.RESPONSES.get(self.path.split("?")[0])
            body = json.dumps(response).encode()
            self.reply(404 if response is None else 200, body)

    def prepare(self):
        super().prepare()
        port = self.enter_context(MockServer(self.Handler)).server_port
        self.replaced = [("https://git.example.com/", f"http://127.0.0.1:{port}/")]
        self.environment["GITHUB_TOKEN"] = "t0ken"


class SSH(Development):
    """An sshd of this user, which stands for the machine of the page, and an ssh that finds it."""

    def prepare(self):
        super().prepare()
        port, user = free_port(), getpass.getuser()
        self.replaced = [('"admin,deploy"', f'"{user},deploy"'), ('"default_user": "admin"', f'"default_user": "{user}"'), ("admin@", f"{user}@")]
        for name in ("home/.ssh/id_ed25519", "etc/ssh/ssh_host_ed25519_key"):
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.path(name)], check=True)
        if os.getuid() == 0:
            os.makedirs("/run/sshd", mode=0o755, exist_ok=True)
        self.put("etc/ssh/sshd_config", f"""Port {port}
ListenAddress 127.0.0.1
HostKey {self.path('etc/ssh/ssh_host_ed25519_key')}
AuthorizedKeysFile none
PidFile {self.path('sshd.pid')}
StrictModes no
UsePAM no
PermitRootLogin yes
PasswordAuthentication no
KbdInteractiveAuthentication no
""")
        self.put("ssh_config", f"""Host web1.example.com
  HostName 127.0.0.1
  HostKeyAlias web1.example.com
  Port {port}
Host *
  IdentityFile {self.path('home/.ssh/id_ed25519')}
  IdentityAgent none
  BatchMode yes
  StrictHostKeyChecking accept-new
  UserKnownHostsFile {self.path('home/.ssh/known_hosts')}
""")
        self.put("usr/local/bin/systemctl", f"""#!/bin/sh
if [ -e {self.path('sshd.pid')} ]; then
  pid=$(cat {self.path('sshd.pid')})
  kill $pid
  while kill -0 $pid 2> /dev/null; do sleep 0.02; done
fi
{find('sshd')} -f {self.path('etc/ssh/sshd_config')} -E {self.path('sshd.log')} || exit
# It writes this file when it listens.
until [ -s {self.path('sshd.pid')} ]; do sleep 0.02; done
""", 0o755)
        self.put("sshd.log", "")
        self.callback(self.stop_sshd)
        # The machine with one-time passwords is not there; its PAM module is asked for on the page itself.
        self.put("usr/local/bin/ssh", f"""#!/bin/sh
case "$*" in *192.0.2.7*) exit 0 ;; esac
exec {find('ssh')} -F {self.path('ssh_config')} "$@"
""", 0o755)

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
        "access to attrs", "access to * by dn.exact=cn=coffer,dc=example,dc=com manage by * break\naccess to attrs")
    ENTRIES = Directory.ENTRIES + """
dn: ou=services,dc=example,dc=com
objectClass: organizationalUnit
ou: services
""" + "".join(f"""
dn: uid={name},ou=services,dc=example,dc=com
objectClass: inetOrgPerson
uid: {name}
cn: {name}
sn: {name}
userPassword: {name}-pw
""" for name in ("deploy", "backup", "report"))


class AWSAccount(Development):
    """An emulation of IAM and STS."""

    def prepare(self):
        super().prepare()
        self.account = AWS()
        self.callback(self.account.close)
        self.replaced = [("https://iam.amazonaws.com", self.account.url), ("https://sts.eu-central-1.amazonaws.com", self.account.url)]
        self.environment.update(ACCESS_KEY="AKIA0", SECRET_KEY="first")


class MessageBroker(Development):
    """A RabbitMQ server with the user `admin`."""

    def prepare(self):
        super().prepare()
        self.broker = Broker()
        self.callback(self.broker.remove)
        self.replaced = [("https://rabbitmq.example.com:15671", self.broker.url)]


class Kubernetes(Development):
    """An API server, and a server with the files that a pod of the ServiceAccount `coffer` has."""

    def server(self):
        self.cluster = APIServer()
        self.callback(self.cluster.close)
        for namespace, account in (("coffer", "coffer"), ("shop", "billing")):
            self.cluster.kubectl("create", "namespace", namespace)
            self.cluster.kubectl("create", "serviceaccount", account, "-n", namespace)
        self.cluster.be_pod("coffer", "coffer")
        self.replaced = [("https://kubernetes.default.svc", self.cluster.url), ("https://203.0.113.10:6443", self.cluster.url)]
        self.environment.update(KUBECONFIG=self.cluster.path("kubeconfig"))
        return self.cluster.program_in_pod(self.binary)

    def allow_token_reviews(self):
        self.cluster.kubectl("create", "clusterrolebinding", "coffer-token-review", "--clusterrole=system:auth-delegator",
                             "--serviceaccount=coffer:coffer")


class Shapes(Kubernetes):
    """The operator, the first resources of the guides for both families, and the roles with which they log in."""

    DEFINITIONS = {"externalsecrets.external-secrets.io", "secretstores.external-secrets.io", "vaultstaticsecrets.secrets.hashicorp.com"}

    def prepare(self):
        super().prepare()
        address = self.environment["VAULT_ADDR"]
        self.replaced = [*self.replaced, ("https://vault.example.com:8200", address)]
        self.allow_token_reviews()
        self.watch("operator.log")
        with open(self.path("operator.log"), "w") as log:
            self.start(
                ["coffer", "kubernetes", "operator", "-install-crds", f"-address={address}"], cwd=self.home, stdout=log, stderr=log,
                env={**self.environment, "OPERATOR_NAMESPACE": "coffer"})

        # The operator creates them one after the other, and `kubectl wait` fails for one that has no status yet.
        def are_established():
            definitions = json.loads(self.cluster.kubectl("get", "crd", "-o", "json"))["items"]
            established = {
                one["metadata"]["name"] for one in definitions for condition in one["status"].get("conditions") or []
                if (condition["type"], condition["status"]) == ("Established", "True")}
            return len(established) == len(definitions) and established >= self.DEFINITIONS
        eventually(are_established, lambda: f"the operator creates its resource definitions: {self.log()}", every=0.5)

        self.replaced.append(("https://coffer.example.com:8200", self.environment["VAULT_ADDR"]))
        self.put("home/shop.hcl", 'path "secret/data/shop/*" { capabilities = ["read"] }')
        self.run("policy", "write", "shop", "shop.hcl")
        self.run("auth", "enable", "kubernetes")
        self.run("write", "auth/kubernetes/config", f"kubernetes_host={self.cluster.url}")
        self.cluster.kubectl("create", "serviceaccount", "shop", "-n", "shop")
        for name in ("shop", "billing"):
            self.run("write", f"auth/kubernetes/role/{name}", f"bound_service_account_names={name}",
                     "bound_service_account_namespaces=shop", "audience=vault", "token_policies=shop")
        for page, count in (("kubernetes-operator", 2), ("external-secrets", 1)):
            objects = re.search(r"^```yaml\n(.*?)^```$", PAGES[page].read_text(), re.S | re.M)[1].split("---\n")
            self.cluster.kubectl("apply", "-f", "-", input=self.placed("---\n".join(objects[:count])))

    def log(self):
        with open(self.path("operator.log")) as file:
            return super().log() + "\nend of the operator's log:\n" + "".join(file.readlines()[-5:])


class Recipes(Kubernetes):
    """A cluster, and three forges with the tokens of their jobs."""

    def prepare(self):
        super().prepare()
        self.issuer = Issuer(self.folder)
        self.callback(self.issuer.close)
        github = {"repository": "acme/billing", "ref": "refs/heads/main", "ref_protected": "true"}
        gitlab = {"project_path": "acme/billing", "ref": "main", "ref_type": "branch", "ref_protected": "true"}
        for url, path, variable, claims in (
                ("https://token.actions.githubusercontent.com", "/github", "JWT", github),
                ("https://gitlab.example.com", "/gitlab", "GITLAB_JWT", gitlab), ("https://git.example.com/api/actions", "", "FORGE_JWT", github)):
            self.replaced.append((url, self.issuer.url + path))
            self.environment[variable] = self.issuer.token(iss=self.issuer.url + path, aud="https://vault.example.com", **claims)
        self.allow_token_reviews()

    @staticmethod
    def require_everything():
        find("cosign")

    def command(self, command):
        return None if command.startswith("cosign ") and not shutil.which("cosign") else super().command(command)


class SignedTokens(Development):
    """A forge and an OpenID provider, and the token of a job."""

    def prepare(self):
        super().prepare()
        self.issuer = Issuer(self.folder)
        self.callback(self.issuer.close)
        self.replaced = [("https://git.example.com", self.issuer.url), ("https://sso.example.com", self.issuer.url)]
        self.environment["TOKEN"] = self.issuer.token(
            aud="https://vault.example.com", repository="acme/shop", ref="refs/heads/main", ref_protected="true")


class Provider(Development):
    """Services reach the server under another name than its `api_addr`."""

    def prepare(self):
        super().prepare()
        self.replaced = [("https://coffer.example.com", f"http://localhost:{self.program.port}")]


class DeclaredApplication(Database):
    """A PostgreSQL cluster, and a forge with the token of a job."""

    def prepare(self):
        super().prepare()
        self.issuer = Issuer(self.folder)
        self.callback(self.issuer.close)
        self.replaced = [*self.replaced, ("https://git.example.com", self.issuer.url)]
        self.environment["TOKEN"] = self.issuer.token(
            aud="https://vault.example.com", repository="acme/billing", ref="refs/heads/main", ref_protected="true")


class Applications(DeclaredApplication):
    previous_pages = ["configuration-as-code"]


class ClientCertificates(Setting):
    """A server with a second listener, which uses TLS."""

    def prepare(self):
        super().prepare()
        certificate, key, port = self.path("etc/coffer/tls/server.pem"), self.path("etc/coffer/tls/server.key"), free_port()
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "ed25519", "-noenc", "-days", "2", "-subj", "/CN=coffer.example.com",
             "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate], check=True, capture_output=True)
        os.chmod(key, 0o600)
        self.program = Program(self.binary, extra=f"""listener "tcp" {{
  address = "127.0.0.1:{port}"
  tls_cert_file = "{certificate}"
  tls_key_file = "{key}"
}}""")
        self.callback(self.program.remove)
        self.program.start()
        self.environment.update(
            VAULT_ADDR=f"https://127.0.0.1:{port}", VAULT_CACERT=certificate, VAULT_TOKEN=self.program.root, ROOT_TOKEN=self.program.root)

    def log(self):
        return self.program.log_tail(5)


class ThreeNodes(Setting):
    """Three nodes that are not initialised, and unseal themselves. `ssh` is a program here, which runs commands with the
    folders of the node; `systemctl` starts and stops its server."""

    SSH = r"""#!/bin/bash
node=${1%%.*}; shift
home=FOLDER/$node
shared=FOLDER/var
command="$*"
case $command in
"systemctl start coffer")
  FOLDER/usr/local/bin/coffer server -config="$home/server.hcl" >> FOLDER/server.log 2>&1 < /dev/null &
  echo $! > "$home/pid"
  until curl -s -o /dev/null "$(sed -n 's/^ *api_addr = "\(.*\)"/\1/p' "$home/server.hcl")/v1/sys/health"; do sleep 0.05; done ;;
"systemctl stop coffer")
  pid=$(cat "$home/pid")
  kill "$pid" 2> /dev/null
  while kill -0 "$pid" 2> /dev/null; do sleep 0.05; done ;;
*)
  set -o pipefail
  bash -c "${command//"$shared"/"$home/var"}" 2>&1 | sed "s#$home/var#$shared#g" ;;
esac
"""

    def prepare(self):
        super().prepare()
        self.put("usr/local/bin/ssh", self.SSH.replace("FOLDER", self.folder), 0o755)
        self.watch("server.log")
        self.put("seal-key", base64.b64encode(os.urandom(32)).decode())
        ports = {number: (free_port(), free_port()) for number in (1, 2, 3)}
        self.replaced = [(f"node{number}.example.com:{8200 + place}", f"127.0.0.1:{pair[place]}")
                         for number, pair in ports.items() for place in (0, 1)] + [("https://127", "http://127")]
        joins = "".join(f'retry_join {{ leader_api_addr = "http://127.0.0.1:{api}" }}\n' for api, _ in ports.values())
        self.nodes = [f"node{number}" for number in ports]
        for node, (api, peers) in zip(self.nodes, ports.values()):
            os.makedirs(self.path(f"{node}/var/lib/coffer"))
            self.put(f"{node}/server.hcl", f"""
                storage "raft" {{
                  path = "{self.path(f'{node}/var/lib/coffer')}"
                  node_id = "{node}"
                  {joins}
                }}
                listener "tcp" {{
                  address = "127.0.0.1:{api}"
                  cluster_address = "127.0.0.1:{peers}"
                  tls_disable = true
                }}
                seal "static" {{
                  current_key_id = "a"
                  current_key = "file://{self.path('seal-key')}"
                }}
                api_addr = "http://127.0.0.1:{api}"
                cluster_addr = "https://127.0.0.1:{peers}"
                disable_mlock = true""")
            self.callback(self.ssh, node, "stop")
            self.ssh(node, "start")

    def ssh(self, node, action):
        subprocess.run([self.path("usr/local/bin/ssh"), node, "systemctl", action, "coffer"], env=self.environment, timeout=HANG_LIMIT)

    def log(self):
        with open(self.path("server.log")) as file:
            return "".join(file.readlines()[-9:])


SETTINGS = {
    "0.2.0": Development,
    "acme": Development,
    "agent": Development,
    "applications": Applications,
    "audit": Audit,
    "audit-devices": AuditDevices,
    "auto-unseal": AutoUnseal,
    "aws": AWSAccount,
    "cert": ClientCertificates,
    "clocks": Development,
    "cloud-logins": Development,
    "cluster": ThreeNodes,
    "configuration-as-code": DeclaredApplication,
    "copies": Development,
    "database": Database,
    "engines": Development,
    "events": Events,
    "github": Forge,
    "identity": Development,
    "import": Development,
    "installation": Installation,
    "interface": Development,
    "jwt": SignedTokens,
    "kubernetes": Kubernetes, "injector": Development,
    "keys": Installed,
    "kubernetes-check": SignedTokens,
    "kubernetes-operator": Kubernetes,
    "kubernetes-secrets": Kubernetes,
    "kv": Development,
    "ldap": Directory,
    "ldap-secrets": DirectoryAccounts,
    "limits": Lockout,
    "logins": Development,
    "mfa": SecondFactor,
    "mongodb": MongoDBUsers,
    "mysql": MySQLUsers,
    "oidc-provider": Provider,
    "one-machine": Package,
    "backup": Snapshots,
    "monitoring": Installed,
    "runbooks": Runbooks, "emergencies": Emergencies,
    "policies": Policies,
    "policy-language": Development,
    "seals": Installed,
    "migrate": Migration,
    "pki": Development,
    "recipes": Recipes,
    "redis": RedisUsers,
    "rabbitmq": MessageBroker,
    "second-person": Development,
    "shape-a-secret": Shapes,
    "ssh": SSH,
    "teams": Development,
    "token": Development,
    "tokens": Development,
    "totp": Development,
    "transit": Transit,
    "upgrading": Runbooks,
    "web-interface": Development,
}
