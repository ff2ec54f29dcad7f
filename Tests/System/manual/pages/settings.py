"""Prepares what the pages of docs/ need: a server, system folders and other programs. All files are in one folder.
Names of system folders and of other machines in a page are replaced by local ones."""

import contextlib
import os
import re
import shutil
import socket
import subprocess
import tempfile
import threading

from harness import server_logs
from harness.api_server import APIServer
from harness.issuer import Issuer
from harness.paths import ROOT
from harness.ports import free_port
from harness.postgresql import Cluster
from harness.program import Program
from harness.programs import find
from harness.waiting import HANG_LIMIT, eventually

# A subject of the reference may have the name of its guide.
PAGES = {
    f"subjects/{path.stem}" if path.parent.name == "subjects" else path.stem: path
    for path in (ROOT / "docs").rglob("*.md")
}

# With these, no program asks for the credentials of a machine at AWS.
OFFLINE_AWS = {
    "AWS_EC2_METADATA_DISABLED": "true",
    "AWS_ACCESS_KEY_ID": "AKIAEXAMPLE",
    "AWS_SECRET_ACCESS_KEY": "not-a-secret",
}
SYSTEM_FOLDERS = [
    "etc/coffer/tls",
    "etc/systemd/system",
    "etc/ssh",
    "var/lib/coffer",
    "var/log/coffer",
    "usr/local/bin",
    "home/.ssh",
]


def file_block(page, path):
    """The block of a page that is this file."""
    [block] = re.findall(rf"^```\w+\n(# {re.escape(path)}\n.*?)^```$", PAGES[page].read_text(), re.S | re.M)
    return block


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
        inherited = {
            name: value for name, value in os.environ.items() if not name.startswith(("VAULT_", "COFFER_", "PG"))
        }
        self.environment = {
            **inherited,
            "HOME": self.home,
            "LC_ALL": "C.UTF-8",
            "PATH": f"{self.programs}:{os.environ['PATH']}",
        }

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
        done = subprocess.run(
            ["coffer", *words], capture_output=True, text=True, env=self.environment, cwd=self.home, timeout=HANG_LIMIT
        )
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
        self.write(file_block("subjects/packages", "/etc/systemd/system/coffer.service"))
        self.watch("server.log")
        certificate, key = self.path("etc/coffer/tls/server.pem"), self.path("etc/coffer/tls/server.key")
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-days",
                "2",
                "-subj",
                "/CN=coffer.example.com",
                "-addext",
                "subjectAltName=DNS:coffer.example.com,IP:127.0.0.1",
                "-keyout",
                key,
                "-out",
                certificate,
            ],
            check=True,
            capture_output=True,
        )
        os.chmod(key, 0o600)
        self.environment.update(VAULT_ADDR=f"https://127.0.0.1:{port}", VAULT_CACERT=certificate)

    def log(self):
        with open(self.path("server.log")) as file:
            return "".join(file.readlines()[-5:])


class Installed(Installation):
    """The server of one-machine.md, before its numbered steps: it still has the root token and init.txt."""

    previous_pages = ["one-machine"]


class Database(Development):
    """A PostgreSQL cluster, and psql as its superuser."""

    def prepare(self):
        super().prepare()
        self.cluster = Cluster()
        self.callback(self.cluster.remove)
        self.replaced = [("127.0.0.1:5432", f"127.0.0.1:{self.cluster.port}")]
        self.environment.update(
            PGHOST="127.0.0.1", PGPORT=str(self.cluster.port), PGUSER="root", PGPASSWORD="rootpw", PGDATABASE="postgres"
        )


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
        subprocess.run(
            [find("slapadd"), "-f", self.path("slapd.conf")],
            input=self.ENTRIES,
            text=True,
            check=True,
            capture_output=True,
        )
        # slapd reserves memory for each descriptor that it may open.
        self.start(
            ["bash", "-c", f"ulimit -n 1024; exec slapd -d 0 -h ldap://127.0.0.1:{port} -f {self.path('slapd.conf')}"]
        )
        eventually(
            lambda: socket.create_connection(("127.0.0.1", port)), "slapd listens", tolerate=ConnectionRefusedError
        ).close()


class Kubernetes(Development):
    """An API server, and a server with the files that a pod of the ServiceAccount `coffer` has."""

    def server(self):
        self.cluster = APIServer()
        self.callback(self.cluster.close)
        for namespace, account in (("coffer", "coffer"), ("shop", "billing")):
            self.cluster.kubectl("create", "namespace", namespace)
            self.cluster.kubectl("create", "serviceaccount", account, "-n", namespace)
        self.cluster.be_pod("coffer", "coffer")
        self.replaced = [
            ("https://kubernetes.default.svc", self.cluster.url),
            ("https://203.0.113.10:6443", self.cluster.url),
        ]
        self.environment.update(KUBECONFIG=self.cluster.path("kubeconfig"))
        return self.cluster.program_in_pod(self.binary)

    def allow_token_reviews(self):
        self.cluster.kubectl(
            "create",
            "clusterrolebinding",
            "coffer-token-review",
            "--clusterrole=system:auth-delegator",
            "--serviceaccount=coffer:coffer",
        )


class SignedTokens(Development):
    """A forge and an OpenID provider, and the token of a job."""

    def prepare(self):
        super().prepare()
        self.issuer = Issuer(self.folder)
        self.callback(self.issuer.close)
        self.replaced = [("https://git.example.com", self.issuer.url), ("https://sso.example.com", self.issuer.url)]
        self.environment["TOKEN"] = self.issuer.token(
            aud="https://vault.example.com", repository="acme/shop", ref="refs/heads/main", ref_protected="true"
        )
