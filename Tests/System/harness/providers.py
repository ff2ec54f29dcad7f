"""Keycloak, Gitea, and Samba as a domain controller of Active Directory."""

import base64
import contextlib
import json
import os
import signal
import subprocess
import urllib.parse
import urllib.request

from harness import network
from harness.paths import cache
from harness.ports import free_port
from harness.programs import find
from harness.server_certificate import ServerCertificate
from harness.waiting import HANG_LIMIT, eventually


class Provider:
    def __init__(self, folder):
        self.folder, self.tls = folder, ServerCertificate(folder, ["127.0.0.1"])

    @contextlib.contextmanager
    def running(self, command, is_ready, **variables):
        with open(self.folder / "output", "wb") as log:
            process = subprocess.Popen(
                command,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=os.environ | variables,
                start_new_session=True,
            )
        try:
            eventually(is_ready, (self.folder / "output").read_text, within=600, every=1, tolerate=OSError)
            yield self
        finally:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()


class Keycloak(Provider):
    VERSION = "26.7.3"

    def start(self):
        find("java")
        archive = cache() / f"programs/keycloak-quarkus-dist-{self.VERSION}.tar.gz"
        if not archive.exists():
            artifact = f"-Dartifact=org.keycloak:keycloak-quarkus-dist:{self.VERSION}:tar.gz"
            fetch = [find("mvn"), "-q", "-B", "dependency:copy", artifact, f"-DoutputDirectory={archive.parent}"]
            subprocess.run(fetch, check=True, cwd=self.folder)
        subprocess.run(["tar", "xf", archive, "--strip-components=1"], check=True, cwd=self.folder)
        self.port = free_port()
        return self.running(
            [self.folder / "bin/kc.sh", "start-dev", "--http-host=127.0.0.1", f"--http-port={free_port()}"],
            lambda: self.ask("realms/master"),
            KC_HTTPS_PORT=str(self.port),
            KC_HTTPS_CERTIFICATE_FILE=self.tls.certificate,
            KC_HTTPS_CERTIFICATE_KEY_FILE=self.tls.key,
            KC_BOOTSTRAP_ADMIN_USERNAME="admin",
            KC_BOOTSTRAP_ADMIN_PASSWORD="admin",
            JAVA_OPTS_APPEND="-XX:TieredStopAtLevel=1 -Xmx600m",
        )

    def ask(self, path, body=None, headers=None):
        request = urllib.request.Request(f"https://127.0.0.1:{self.port}/{path}", body and body.encode(), headers or {})
        with urllib.request.urlopen(request, context=self.tls.context, timeout=HANG_LIMIT) as answer:
            return json.loads(answer.read() or "null")

    def token(self, realm, **form):
        return self.ask(f"realms/{realm}/protocol/openid-connect/token", urllib.parse.urlencode(form))["access_token"]

    def administer(self, path, body=None):
        token = self.token("master", grant_type="password", client_id="admin-cli", username="admin", password="admin")
        headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
        return self.ask(f"admin/{path}", body and json.dumps(body), headers)


class Gitea(Provider):
    """Has the user `shop`."""

    PASSWORD = "a&b: c-password"

    def start(self):
        self.port, settings = free_port(), self.folder / "app.ini"
        settings.write_text(
            "I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true\n[database]\nDB_TYPE = sqlite3\n[security]\nINSTALL_LOCK = true\n"
            f"[server]\nPROTOCOL = https\nHTTP_ADDR = 127.0.0.1\nHTTP_PORT = {self.port}\nDISABLE_SSH = true\n"
            f"ROOT_URL = https://127.0.0.1:{self.port}/\n"
            f"CERT_FILE = {self.tls.certificate}\nKEY_FILE = {self.tls.key}\n[cron.update_checker]\nENABLED = false\n"
        )
        gitea = [find("gitea"), "--work-path", self.folder, "--config", settings]
        account = ["--username=shop", f"--password={self.PASSWORD}", "--email=shop@example.com"]
        for words in (["migrate"], ["admin", "user", "create", *account, "--must-change-password=false"]):
            subprocess.run(gitea + words, check=True, capture_output=True)
        return self.running([*gitea, "web"], lambda: self.ask("version"))

    def ask(self, path, body=None, method=None, token=None):
        login = f"token {token}" if token else "Basic " + base64.b64encode(f"shop:{self.PASSWORD}".encode()).decode()
        headers = {"Authorization": login, "Content-Type": "application/json"}
        url, content = f"https://127.0.0.1:{self.port}/api/v1/{path}", body and json.dumps(body).encode()
        request = urllib.request.Request(url, content, headers, method=method)
        with urllib.request.urlopen(request, context=self.tls.context, timeout=HANG_LIMIT) as answer:
            return json.loads(answer.read() or "null")


class Samba(Provider):
    """The domain corp.test. Its ports are fixed, so it needs a network of its own."""

    URL, USERS, PASSWORD = "ldaps://127.0.0.1", "CN=Users,DC=corp,DC=test", "F1rst-password"

    def start(self):
        network.require_isolation()
        settings = self.folder / "smb.conf"
        settings.touch()
        domain = ["--realm=CORP.TEST", "--domain=CORP", "--host-name=dc", "--host-ip=127.0.0.1", "--dns-backend=NONE"]
        provision = [find("samba-tool"), "domain", "provision", "-s", settings, f"--targetdir={self.folder}"]
        subprocess.run([*provision, *domain, f"--adminpass={self.PASSWORD}"], check=True)
        options = {
            "server services": "ldap",
            "pid directory": self.folder,
            "ncalrpc dir": self.folder / "rpc",
            "log file": self.folder / "log",
            "tls keyfile": self.tls.key,
            "tls certfile": self.tls.certificate,
            "tls cafile": self.tls.authority,
        }
        command = [find("samba"), "-i", "-M", "single", "-s", self.folder / "etc/smb.conf"]
        command += [f"--option={name}={value}" for name, value in options.items()]
        return self.running(command, lambda: self.accepts("Administrator", self.PASSWORD))

    def run(self, program, *words, user="Administrator", password=PASSWORD, **settings):
        command = [program, "-x", "-H", self.URL, "-D", f"{user}@corp.test", "-w", password, *words]
        variables = os.environ | {"LDAPTLS_CACERT": self.tls.authority}
        return subprocess.run(command, env=variables, capture_output=True, text=True, timeout=HANG_LIMIT, **settings)

    def accepts(self, user, password):
        return self.run("ldapsearch", "-s", "base", "-b", "", user=user, password=password).returncode == 0

    def add(self, name, is_admin=False, is_enabled=True):
        entry, password = f"CN={name},{self.USERS}", base64.b64encode(f'"{self.PASSWORD}"'.encode("utf-16-le")).decode()
        text = f"dn: {entry}\nobjectClass: user\nsAMAccountName: {name}\nunicodePwd:: {password}\n"
        text += f"userAccountControl: {512 if is_enabled else 514}\n\n"
        if is_admin:
            text += f"dn: CN=Domain Admins,{self.USERS}\nchangetype: modify\nadd: member\nmember: {entry}\n"
        self.run("ldapadd", input=text, check=True)
        return entry
