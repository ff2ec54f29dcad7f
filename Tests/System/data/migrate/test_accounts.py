"""The engines that create accounts in other systems go on where the Vault stopped, and end its leases.

`accounts_fill.py` has filled the stored Vault. `test_live_vault.py` repeats these tests with a new one.
"""

import base64
import subprocess

import pytest

from harness.directory import ROOT, Directory
from harness.ports import free_port

from .account_systems import LONG, AccountSystems
from .accounts_fill import REFUSED, connections, fill
from .recorded import HERE, facts
from .server import Server, migrate

RBAC = "/apis/rbac.authorization.k8s.io/v1/"


class Converted:
    """The new server, the other systems, and what the Vault has answered."""

    def __init__(self, server, systems, directory, known, report):
        self.server, self.systems, self.directory, self.report = server, systems, directory, report
        self.root, self.leases, self.old_answers = known["root_token"], known["leases"], known["answers"]

    def send(self, method, path, body=None):
        return self.server.send(method, path, body, self.root)

    def data(self, method, path):
        status, answer = self.send(method, path, {} if method == "POST" else None)
        assert status == 200, f"{path}: {answer}"
        return answer["data"]

    def settings(self):
        return {path: self.send("GET", path)[1].get("data") or {} for path in self.old_answers}

    def connect(self):
        """The systems of the stored snapshot are gone, so the new ones take their place."""
        for path, body in connections(self.systems, self.directory).items():
            # Only the write for LDAP keeps the other fields.
            old = self.send("GET", path)[1].get("data") or {}
            self.server.require("POST", path, {"url": body["url"]} if path == "ldap/config" else old | body, self.root)
        name = self.leases["temporary"]["username"]
        self.admin("ldapadd", input=f"dn: cn={name},ou=people,{ROOT}\nobjectClass: person\ncn: {name}\nsn: temporary\n")
        self.admin("ldappasswd", "-s", self.leases["borrowed"]["password"], f"uid=backup,ou=services,{ROOT}")

    def admin(self, program, *words, input=None):
        login = ["-x", "-H", self.directory.url, "-D", f"cn=admin,{ROOT}", "-w", "admin-pw"]
        subprocess.run([program, *login, *words], input=input, text=True, check=True)

    def binds(self, user, password):
        login = ["-x", "-H", self.directory.url, "-D", f"uid={user},ou=services,{ROOT}", "-w", password]
        return subprocess.run(["ldapwhoami", *login], capture_output=True).returncode == 0

    def revoke(self, name):
        """Returns the requests that the other system got."""
        self.systems.requests.clear()
        assert self.send("PUT", "sys/leases/revoke", {"lease_id": self.leases[name]["id"], "sync": True}) == (204, {})
        return list(self.systems.requests)

    def renew(self, name):
        status, answer = self.send("PUT", "sys/leases/renew", {"lease_id": self.leases[name]["id"], "increment": 86400})
        assert status == 200, answer
        assert answer["lease_duration"] == 86400


class TestAccounts:
    @pytest.fixture(scope="class")
    def source(self):
        """The program of HashiCorp, or None for the stored snapshot."""
        return None

    @pytest.fixture(scope="class")
    def new(self, request, binary, module_folder, source):
        vault, folder = source, module_folder / "accounts"
        folder.mkdir()
        directory = Directory()
        request.addfinalizer(directory.remove)
        with AccountSystems() as systems:
            known = fill(vault, folder, systems, directory) if vault else facts("accounts")
            report = migrate(binary, folder / "data", (folder if vault else HERE) / "accounts.snap", [known["key"]])
            assert report.returncode == 0, report.stderr
            with Server(binary, folder, folder / "data", free_port(), f'max_lease_ttl = "{2 * LONG}s"') as server:
                server.unseal([known["key"]])
                converted = Converted(server, systems, directory, known, report)
                # Before the addresses change.
                converted.first_answers = converted.settings()
                if not vault:
                    converted.connect()
                yield converted

    def test_only_consul_cannot_be_converted(self, new):
        (warning,) = (line for line in new.report.stderr.splitlines() if "cannot convert" in line)
        assert "consul/" in warning
        status, answer = new.send("GET", "consul/config/access")
        assert status >= 400
        assert "its data is kept" in str(answer)

    def test_what_would_lose_a_restriction_is_left_out_and_named(self, new):
        left_out = [line.split(" ") for line in new.report.stdout.splitlines() if "was left out" in line]
        assert {words[1].rstrip(":") + words[2] for words in left_out} == set(REFUSED)
        assert {path: new.send("GET", path)[0] for path in REFUSED} == dict.fromkeys(REFUSED, 404)

    def test_the_settings_are_the_same(self, new):
        for path, old in new.old_answers.items():
            now = new.first_answers[path]
            # The time to the next rotation runs.
            names = old.keys() & now.keys() - ({"ttl"} if "static-cred" in path else set())
            assert names, path
            assert {name: now[name] or None for name in names} == {name: old[name] or None for name in names}, path

    def test_leases_of_kubernetes_delete_the_owners_of_their_objects(self, new):
        assert new.revoke("existing") == [], "an existing ServiceAccount stays"
        owners = {
            "bound": "namespaces/shop/rolebindings",
            "bound in the cluster": "clusterrolebindings",
            "generated": "namespaces/shop/roles",
            "wide": "clusterroles",
        }
        for name, kind in owners.items():
            deletion = f"DELETE {RBAC}{kind}/{new.leases[name]['service_account_name']}"
            assert [request[:2] for request in new.revoke(name)] == [(deletion, "Bearer cluster-token")]
        assert new.data("POST", "kubernetes/creds/existing")

    def test_rabbitmq_deletes_an_old_user_and_names_new_ones_alike(self, new):
        new.renew("rabbitmq")
        deletion = "DELETE /api/users/" + new.leases["rabbitmq"]["username"]
        login = "Basic " + base64.b64encode(b"admin:admin-pw").decode()
        assert [request[:2] for request in new.revoke("rabbitmq")] == [(deletion, login)]
        assert new.data("GET", "rabbitmq/creds/app")["username"].startswith("app-")

    def test_aws_deletes_an_old_user_and_names_new_ones_alike(self, new):
        assert new.revoke("session") == [], "temporary credentials only expire"
        new.renew("user")
        deletions = [request for request in new.revoke("user") if request.action == "DeleteUser"]
        users = [request.fields["UserName"] for request in deletions if "Credential=AKIAROOT/" in request.authorization]
        assert [f"secret of {user}" for user in users] == [new.leases["user"]["secret_key"]]
        assert "vault-root-user-" in new.data("GET", "aws/creds/user")["secret_key"]

    def test_aws_keeps_groups_and_the_identity_of_the_machine(self, new):
        assert new.data("GET", "aws/roles/grouped")["iam_groups"] == ["apps"]
        assert new.data("GET", "aws-machine/config/root")["region"] == "eu-central-1"

    def test_a_lease_of_ldap_deletes_its_account(self, new):
        new.renew("temporary")
        assert new.directory.users() == {new.leases["temporary"]["username"]}
        new.revoke("temporary")
        assert new.directory.users() == set()

    def test_a_borrowed_account_of_ldap_is_lent_again_only_after_its_lease(self, new):
        check_out, borrowed = "ldap/library/team/shared/check-out", new.leases["borrowed"]["password"]
        lent = new.data("POST", check_out)
        assert lent["service_account_name"] == "report"
        assert len(lent["password"]) == 12
        new.renew("borrowed")
        assert new.binds("backup", borrowed)
        new.revoke("borrowed")
        assert not new.binds("backup", borrowed)
        assert new.binds("backup", new.data("POST", check_out)["password"])

    def test_a_static_role_of_ldap_is_rotated(self, new):
        path = "ldap/static-cred/team/deploy"
        new.send("POST", "ldap/rotate-role/team/deploy", {})
        rotated = new.data("GET", path)
        assert rotated["last_password"] == new.old_answers[path]["password"]
        assert new.binds("deploy", rotated["password"])
