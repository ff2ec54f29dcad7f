"""The settings of the pages on logins, permissions and audit."""

import base64
import hmac
import json
import os
import socketserver
import subprocess
import time
import urllib.parse

from harness.http_mock import MockHandler, MockServer
from harness.ports import free_port
from harness.program import Program
from harness.programs import Missing
from harness.waiting import HANG_LIMIT

from .settings import (
    Development,
    Directory,
    Kubernetes,
    Setting,
    SignedTokens,
)


def given(setting, script, *variables):
    """Runs what a page takes for granted. The page's shell gets these variables of the script."""
    report = "".join(f'\necho "${name}" >> .given' for name in variables)
    done = subprocess.run(
        ["bash", "-ec", f": > .given\n{setting.placed(script)}{report}"],
        cwd=setting.home,
        env=setting.environment,
        capture_output=True,
        text=True,
        timeout=HANG_LIMIT,
    )
    assert done.returncode == 0, done.stderr
    with open(setting.path("home/.given")) as file:
        setting.environment.update(zip(variables, file.read().splitlines(), strict=True))


PEOPLE = """
coffer auth enable userpass
log_in() {
  coffer write auth/userpass/users/$1 password=correct-horse "${@:2}" > /dev/null
  coffer login -token-only -method=userpass username=$1 password=correct-horse
}
entity() { VAULT_TOKEN=$1 coffer read -field=entity_id auth/token/lookup-self; }
"""


class Lockout(Development):
    any_status = ("for n in 1 2; do coffer login",)


class Team(Development):
    """Ann is in the group `research`."""

    GIVEN = """
ANN=$(log_in ann)
coffer write identity/group name=research member_entity_ids=$(entity $ANN)
"""

    def prepare(self):
        super().prepare()
        given(self, PEOPLE + self.GIVEN, "ANN")


class Colleagues(Development):
    """Ann and Bob are in the group `on-call`. Bob looks up the accessor of her request."""

    GIVEN = """
ANN=$(log_in ann)
BOB=$(log_in bob)
coffer write identity/group name=on-call member_entity_ids=$(entity $ANN),$(entity $BOB)
coffer kv put secret/database password=hunter2
coffer kv put secret/signing key=one
"""
    AWAIT_REQUEST = """
oldest() { VAULT_TOKEN=$BOB coffer approval list -format=json | jq -er 'keys_unsorted[0]'; }
until ACCESSOR=$(oldest 2> /dev/null); do sleep 0.2; done
"""

    def prepare(self):
        super().prepare()
        given(self, PEOPLE + self.GIVEN, "ANN", "BOB")

    def command(self, command):
        return (self.AWAIT_REQUEST if "approval show" in command else "") + super().command(command)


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
        self.replaced = [
            ("https://logs.example.com/", f"http://127.0.0.1:{web}/"),
            ("logs.example.com:9090", f"127.0.0.1:{stream}"),
            ("10.0.0.0/8", "127.0.0.0/8"),
        ]
        # The page reloads the server as systemd would.
        self.put(
            "usr/local/bin/systemctl",
            f"""#!/bin/sh
reloads() {{ grep -c reloaded {self.program.log_path}; }}
before=$(reloads)
kill -HUP {self.program.process.pid}
while [ "$(reloads)" = "$before" ]; do sleep 0.02; done
""",
            0o755,
        )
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
        auth = json.loads(
            self.run("login", "-format=json", "-no-store", "-method=userpass", "username=eve", "password=correct-horse")
        )["auth"]
        self.environment["ENTITY"] = auth["entity_id"]
        self.run("kv", "put", "-mount=secret", "prod/db", "password=" + self.environment["LEAKED"])
        self.run("kv", "delete", "-mount=secret", "prod/db")
        refused = self.program.connection(token=auth["client_token"]).request("GET", "/v1/secret/data/prod/db")
        assert refused.status == 403, refused
        log = self.path("var/log/coffer/audit.log")
        subprocess.run(f"gzip -c {log} > {log}.1.gz", shell=True, check=True)


class Emergencies(Audit):
    """A secret has been read. An administrator without a root token creates the break-glass code."""

    GIVEN = """
coffer audit enable file file_path=/var/log/coffer/audit.log
coffer kv put secret/stripe key=leaked
coffer kv get secret/stripe
"""

    def prepare(self):
        super().prepare()
        given(self, self.GIVEN)

    def command(self, command):
        if "emergency create" not in command:
            return super().command(command)
        self.put("home/admin.hcl", 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }')
        self.run("policy", "write", "admin", "admin.hcl")
        return f"VAULT_TOKEN={self.run('token', 'create', '-policy=admin', '-field=token')}\n{command}"


class AuditDevices(Audit):
    previous_pages = ["audit-logs"]


class SecondFactor(Development):
    """Ann has an entity. Where the page says 123456, her current passcode is meant.

    Each passcode counts once, and those of the periods beside the present one count, too.
    """

    PERIOD = 30

    def prepare(self):
        super().prepare()
        given(self, PEOPLE + "coffer write identity/entity/id/$(entity $(log_in ann)) name=ann")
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
        return f"{(int.from_bytes(digest[place : place + 4], 'big') & 0x7FFFFFFF) % 1000000:06}"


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
        assert connection.request("GET", "/v1/secret/data/other").status == 403


class Forge(Development):
    """The API of a forge with one user."""

    RESPONSES = {
        "/api/v1/orgs/shop": {"id": 42},
        "/api/v1/user": {"login": "eve"},
        "/api/v1/user/orgs": [{"id": 42}],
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


class Provider(Development):
    """Ada is in the group `staff`. Services reach the server under another name than its `api_addr`."""

    GIVEN = """
echo 'path "identity/oidc/token/*" { capabilities = ["read"] }' | coffer policy write own-tokens -
ADA=$(log_in ada token_policies=own-tokens)
coffer write identity/entity/id/$(entity $ADA) name=ada metadata=mail=ada@example.com
coffer write identity/group name=staff member_entity_ids=$(entity $ADA)
"""

    def prepare(self):
        super().prepare()
        given(self, PEOPLE + self.GIVEN, "ADA")
        self.replaced = [("https://coffer.example.com", f"http://localhost:{self.program.port}")]


class ClientCertificates(Setting):
    """A server with a second listener, which uses TLS. A CA has issued a client certificate, and revoked it."""

    GIVEN = r"""
openssl req -x509 -newkey ed25519 -noenc -keyout ca.key -out ca.pem -days 30 -subj '/CN=Shop CA'
openssl req -x509 -newkey ed25519 -noenc -keyout web.key -out web.pem -days 30 -subj '/O=Shop/CN=web-1' \
  -CA ca.pem -CAkey ca.key -addext basicConstraints=critical,CA:false -addext extendedKeyUsage=clientAuth
printf '[ca]\ndefault_ca=c\n[c]\ndatabase=index\ndefault_md=default\ndefault_crl_days=7\n' > ca.cnf
touch index
openssl ca -config ca.cnf -cert ca.pem -keyfile ca.key -revoke web.pem
openssl ca -config ca.cnf -cert ca.pem -keyfile ca.key -gencrl -out crl.pem
"""

    def prepare(self):
        super().prepare()
        certificate, key, port = (
            self.path("etc/coffer/tls/server.pem"),
            self.path("etc/coffer/tls/server.key"),
            free_port(),
        )
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ed25519",
                "-noenc",
                "-days",
                "2",
                "-subj",
                "/CN=coffer.example.com",
                "-addext",
                "subjectAltName=IP:127.0.0.1",
                "-keyout",
                key,
                "-out",
                certificate,
            ],
            check=True,
            capture_output=True,
        )
        os.chmod(key, 0o600)
        self.program = Program(
            self.binary,
            extra=f"""listener "tcp" {{
  address = "127.0.0.1:{port}"
  tls_cert_file = "{certificate}"
  tls_key_file = "{key}"
}}""",
        )
        self.callback(self.program.remove)
        self.program.start()
        self.environment.update(
            VAULT_ADDR=f"https://127.0.0.1:{port}",
            VAULT_CACERT=certificate,
            VAULT_TOKEN=self.program.root,
            ROOT_TOKEN=self.program.root,
        )
        given(self, self.GIVEN)

    def log(self):
        return self.program.log_tail(5)


SETTINGS = {
    "approvals": Colleagues,
    "audit-logs": Audit,
    "certificate-auth": ClientCertificates,
    "cloud-logins": Forge,
    "emergencies": Emergencies,
    "identity": Development,
    "jwt-and-oidc": SignedTokens,
    "kubernetes-auth": Kubernetes,
    "ldap-auth": Directory,
    "limits": Lockout,
    "mfa": SecondFactor,
    "namespaces": Team,
    "oidc-provider": Provider,
    "policies": Policies,
    "subjects/audit-devices": AuditDevices,
    "tokens-and-leases": Development,
    "userpass-and-approle": Development,
}
