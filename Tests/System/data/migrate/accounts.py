"""The engines that create accounts in other systems go on where the Vault stopped, and end its leases.

`accounts_fill.py` fills the Vault. Without the program of HashiCorp, its stored snapshot is used.
"""

import base64
import json
import os
import subprocess

from account_systems import LONG, AccountSystems
from accounts_fill import REFUSED, connections, fill
from directory import ROOT, Directory
from server import Server, migrate
from volumes import real_vault

HERE = os.path.dirname(os.path.abspath(__file__))
RBAC = "/apis/rbac.authorization.k8s.io/v1/"


class Accounts:
    def __init__(self, binary, folder, port, expect):
        os.mkdir(folder)
        self.binary, self.folder, self.port, self.expect = binary, folder, port, expect

    def run(self):
        self.directory = Directory()
        try:
            with AccountSystems() as self.systems:
                self.convert_and_ask()
        finally:
            self.directory.remove()

    def convert_and_ask(self):
        vault = real_vault()
        if vault:
            self.facts = fill(vault, self.folder, self.systems, self.directory)
        else:
            with open(os.path.join(HERE, "accounts.json")) as file:
                self.facts = json.load(file)
        self.leases = self.facts["leases"]
        data = os.path.join(self.folder, "data")
        result = migrate(self.binary, data, os.path.join(self.folder if vault else HERE, "accounts.snap"), [self.facts["key"]])
        self.expect("migrating engines for accounts", result.returncode == 0, result.stderr)
        self.report(result)
        with Server(self.binary, self.folder, data, self.port, f'max_lease_ttl = "{2 * LONG}s"') as self.server:
            self.server.unseal([self.facts["key"]])
            self.settings()
            if not vault:
                self.connect()
            self.kubernetes()
            self.rabbitmq()
            self.aws()
            self.ldap()

    def send(self, method, path, body=None):
        return self.server.send(method, path, body, self.facts["root_token"])

    def report(self, result):
        warnings = [line for line in result.stderr.splitlines() if "cannot convert" in line]
        self.expect("only consul/ cannot be converted", len(warnings) == 1 and "consul/" in warnings[0], warnings)
        left_out = [line for line in result.stdout.splitlines() if "was left out" in line]
        named = {line.split(" ")[1].rstrip(":") + line.split(" ")[2] for line in left_out}
        self.expect("the report names what was left out", named == set(REFUSED), left_out)

    def settings(self):
        for path, old in self.facts["answers"].items():
            status, answer = self.send("GET", path)
            new = answer.get("data") or {}
            # The time to the next rotation runs.
            names = old.keys() & new.keys() - ({"ttl"} if "static-cred" in path else set())
            different = {name: (old[name], new[name]) for name in names if (old[name] or None) != (new[name] or None)}
            self.expect(f"{path} is the same", names and not different, f"{status} {different}")
        answer = self.send("GET", "consul/config/access")
        self.expect("consul/ says why it does not work", answer[0] >= 400 and "its data is kept" in str(answer[1]), answer)
        for path in REFUSED:
            self.expect(f"{path} does not exist without its restriction", self.send("GET", path)[0] == 404)

    def connect(self):
        """The systems of the stored snapshot are gone, so the new ones take their place."""
        for path, body in connections(self.systems, self.directory).items():
            # Only this write keeps the other fields.
            if path == "ldap/config":
                self.send("POST", path, {"url": body["url"]})
            else:
                self.send("POST", path, {**(self.send("GET", path)[1].get("data") or {}), **body})
        name = self.leases["temporary"]["username"]
        self.admin("ldapadd", input=f"dn: cn={name},ou=people,{ROOT}\nobjectClass: person\ncn: {name}\nsn: temporary\n")
        self.admin("ldappasswd", "-s", self.leases["borrowed"]["password"], f"uid=backup,ou=services,{ROOT}")

    def admin(self, program, *arguments, input=None):
        subprocess.run(
            [program, "-x", "-H", self.directory.url, "-D", f"cn=admin,{ROOT}", "-w", "admin-pw", *arguments], input=input, text=True,
            capture_output=True, check=True)

    def binds(self, user, password):
        command = ["ldapwhoami", "-x", "-H", self.directory.url, "-D", f"uid={user},ou=services,{ROOT}", "-w", password]
        return subprocess.run(command, capture_output=True).returncode == 0

    def revoke(self, name):
        """Returns the requests that the other system got."""
        self.systems.requests.clear()
        answer = self.send("PUT", "sys/leases/revoke", {"lease_id": self.leases[name]["id"], "sync": True})
        self.expect(f"revoking the lease {name}", answer[0] == 204, answer)
        return list(self.systems.requests)

    def renew(self, name):
        status, answer = self.send("PUT", "sys/leases/renew", {"lease_id": self.leases[name]["id"], "increment": 86400})
        self.expect(f"renewing the lease {name}", status == 200 and answer["lease_duration"] == 86400, answer)

    def issues(self, method, path):
        status, answer = self.send(method, path, {} if method == "POST" else None)
        self.expect(f"{path} issues credentials", status == 200, answer)
        return answer.get("data") or {}

    def kubernetes(self):
        self.expect("an existing ServiceAccount stays", self.revoke("existing") == [])
        owners = {
            "bound": "namespaces/shop/rolebindings", "bound in the cluster": "clusterrolebindings", "generated": "namespaces/shop/roles",
            "wide": "clusterroles"}
        for name, folder in owners.items():
            got = [request[:2] for request in self.revoke(name)]
            wanted = (f"DELETE {RBAC}{folder}/{self.leases[name]['service_account_name']}", "Bearer cluster-token")
            self.expect(f"the lease {name} deletes the owner of its objects", got == [wanted], got)
        self.issues("POST", "kubernetes/creds/existing")

    def rabbitmq(self):
        self.renew("rabbitmq")
        got = [request[:2] for request in self.revoke("rabbitmq")]
        wanted = ("DELETE /api/users/" + self.leases["rabbitmq"]["username"], "Basic " + base64.b64encode(b"admin:admin-pw").decode())
        self.expect("the user of RabbitMQ is deleted", got == [wanted], got)
        self.expect("new users have the same names", self.issues("GET", "rabbitmq/creds/app").get("username", "").startswith("app-"))

    def aws(self):
        self.expect("temporary credentials only expire", self.revoke("session") == [])
        self.renew("user")
        got = [request for request in self.revoke("user") if request.action == "DeleteUser"]
        users = [request.fields["UserName"] for request in got if "Credential=AKIAROOT/" in request.authorization]
        self.expect("the IAM user is deleted", ["secret of " + user for user in users] == [self.leases["user"]["secret_key"]], got)
        self.expect("new IAM users have the same names", "vault-root-user-" in self.issues("GET", "aws/creds/user").get("secret_key", ""))

    def ldap(self):
        self.renew("temporary")
        self.expect("the account on demand exists", self.directory.users() == {self.leases["temporary"]["username"]})
        self.revoke("temporary")
        self.expect("its lease deletes it", self.directory.users() == set())

        library = "ldap/library/team/shared"
        lent = self.issues("POST", library + "/check-out")
        self.expect("a borrowed account is not lent twice", lent.get("service_account_name") == "report" and len(lent["password"]) == 12, lent)
        self.renew("borrowed")
        self.expect("the borrower's password works", self.binds("backup", self.leases["borrowed"]["password"]))
        self.revoke("borrowed")
        self.expect("the end of the lease changes it", not self.binds("backup", self.leases["borrowed"]["password"]))
        lent = self.issues("POST", library + "/check-out")
        self.expect("then the account is lent again", self.binds("backup", lent.get("password", "none")), lent)

        self.send("POST", "ldap/rotate-role/team/deploy", {})
        new = self.issues("GET", "ldap/static-cred/team/deploy")
        old = self.facts["answers"]["ldap/static-cred/team/deploy"]["password"]
        self.expect("a static role is rotated", new.get("last_password") == old and self.binds("deploy", new["password"]), new)
