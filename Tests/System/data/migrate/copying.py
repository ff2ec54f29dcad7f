"""`coffer migrate vault URL` copies what the API returns. With the program of HashiCorp, also from it and to it."""

import contextlib
import os
import subprocess
import time

from program import free_port
from server import Server
from volumes import real_vault

KV = "team/kv/"


class Side:
    """A new server, and its root token."""

    def __init__(self, server):
        self.server = server
        started = server.send("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})[1]
        self.root = started["root_token"]
        server.unseal(started["keys"])

    def write(self, path, body, method="POST"):
        status, answer = self.server.send(method, path, body, self.root)
        if status >= 300:
            raise AssertionError(f"{method} {path}: {status} {answer}")
        return answer.get("data") or answer

    def read(self, path):
        return self.server.send("GET", path, token=self.root)[1].get("data") or {}

    def await_mount(self, mount):
        """Vault refuses requests while it prepares a new KV mount."""
        end = time.monotonic() + 60
        while not self.read(mount + "config") and time.monotonic() < end:
            time.sleep(0.05)

    def put(self, key, *values):
        for value in values:
            current = self.read(f"{KV}metadata/{key}").get("current_version", 0)
            self.write(f"{KV}data/{key}", {"data": {"value": value} if value else {}, "options": {"cas": current}})

    def change(self, action, key, *versions):
        self.write(f"{KV}{action}/{key}", {"versions": versions})

    def history(self, key):
        """The value of each version by its number, or `deleted` or `destroyed`."""
        found = {}
        for number, state in (self.read(f"{KV}metadata/{key}").get("versions") or {}).items():
            data = self.read(f"{KV}data/{key}?version={number}").get("data")
            found[int(number)] = "destroyed" if state["destroyed"] else "deleted" if data is None else data.get("value")
        return found

    def accessor(self, path):
        return self.read("sys/auth")[path + "/"]["accessor"]

    def id(self, kind, name):
        return self.read(f"identity/{kind}/name/{name}").get("id")


class Copying:
    def __init__(self, binary, folder, name, old, new, expect):
        self.binary, self.folder, self.old, self.new = binary, folder, old, new
        self.expect = lambda text, *more: expect(f"{name}: {text}", *more)

    def copy(self, text, *flags, differences=(), token=None):
        """Runs the command, which must report exactly the differences with these words."""
        environment = {
            **os.environ, "VAULT_ADDR": self.new.server.address, "VAULT_TOKEN": self.new.root, "SOURCE_TOKEN": token or self.old.root}
        result = subprocess.run(
            [self.binary, "migrate", "vault", *flags, self.old.server.address], env=environment, capture_output=True, text=True)
        lines = [line for line in result.stdout.splitlines() if line.startswith("Difference: ")]
        is_expected = len(lines) == len(differences) and all(any(words in line for line in lines) for words in differences)
        self.expect(text, is_expected and result.returncode == (2 if differences else 0), "\n".join(lines) + result.stderr)
        return result.stdout

    def same(self, text, found, wanted):
        self.expect(text, found == wanted, f"wanted {wanted}, got {found}")

    def histories(self, wanted):
        for key, history in wanted.items():
            self.same(f"the versions of {key}", self.new.history(key), history)

    def run(self):
        self.fill_secrets()
        self.fill_settings()
        report = self.copy("the first copy")
        self.check_secrets(report)
        self.check_settings(report)
        self.repeat()
        self.check_settings(report)
        self.conflicts()
        self.limited_token()
        if self.old.server.binary != self.binary:
            self.foreign_factor()

    def fill_secrets(self):
        old = self.old
        old.write("sys/mounts/team/kv", {"type": "kv", "options": {"version": "2"}})
        old.write("sys/mounts/plain", {"type": "kv"})
        old.await_mount(KV)
        old.write(KV + "config", {"max_versions": 12, "cas_required": True})
        old.write("plain/app", {"value": "a"})
        old.put("app/db", "a", "b")
        old.put("withdrawn", "a", "b")
        old.change("delete", "withdrawn", 2)
        old.put("gaps", "a", "b", "c", "d")
        old.change("delete", "gaps", 1)
        old.change("destroy", "gaps", 3)
        old.put("gone", "a")
        old.change("destroy", "gone", 1)
        old.put("pruned", *"abcdefghijklmn")
        old.write(KV + "metadata/lowered", {"max_versions": 14})
        old.put("lowered", *"abcdefghijklmn")
        old.write(KV + "metadata/lowered", {"max_versions": 2})
        old.write(KV + "metadata/planned", {"custom_metadata": {"owner": "shop"}, "delete_version_after": "24h"})

    def check_secrets(self, report):
        self.same("the settings of the mount", self.new.read(KV + "config"), self.old.read(KV + "config"))
        self.histories({
            "app/db": {1: "a", 2: "b"}, "withdrawn": {1: "a", 2: "deleted"}, "gaps": {1: "deleted", 2: "b", 3: "destroyed", 4: "d"},
            "gone": {1: "destroyed"}, "pruned": dict(enumerate("cdefghijklmn", 3)), "lowered": dict(enumerate("abcdefghijklmn", 1))})
        self.same("no older value becomes current", self.new.read(KV + "data/withdrawn").get("data"), None)
        self.expect("the report names deleted versions", "team/kv/withdrawn: deleted versions" in report, report)
        self.same("the limit of a secret", self.new.read(KV + "metadata/lowered").get("max_versions"), 2)
        planned = self.new.read(KV + "metadata/planned")
        self.same("a secret without versions", [planned.get("custom_metadata"), planned.get("delete_version_after")], [{"owner": "shop"}, "24h0m0s"])
        self.same("a secret of version 1", self.new.read("plain/app"), {"value": "a"})

    def fill_settings(self):
        old = self.old
        old.write("sys/auth/approle", {"type": "approle"})
        old.write("sys/auth/staff", {"type": "userpass"})
        old.write("auth/approle/role/shop", {"token_policies": ["shop"], "token_ttl": 600})
        self.role_id = old.read("auth/approle/role/shop/role-id")["role_id"]
        entity = old.write("identity/entity", {"name": "shop", "metadata": {"team": "a"}})["id"]
        old.write("identity/entity-alias", {"name": self.role_id, "canonical_id": entity, "mount_accessor": old.accessor("approle")})
        group = old.write("identity/group", {"name": "all", "member_entity_ids": [entity], "policies": ["shop"]})["id"]
        old.write("identity/group", {"name": "above", "member_group_ids": [group]})
        external = old.write("identity/group", {"name": "external", "type": "external"})["id"]
        old.write("identity/group-alias", {"name": "ops", "canonical_id": external, "mount_accessor": old.accessor("staff")})
        old.write("sys/policies/acl/shop", {"policy": "".join(f'path "plain/{part}" {{ capabilities = ["read"] }}\n' for part in (
            "{{identity.entity.aliases.%s.metadata.role_name}}" % old.accessor("approle"), "{{identity.groups.ids.%s.name}}" % group))})
        for name in ("shop", "all"):
            old.write("plain/" + name, {"value": name})
        old.write("auth/token/roles/pipeline", {"allowed_policies": ["shop"], "token_period": 600, "orphan": True})
        old.write("sys/quotas/rate-limit/logins", {"path": "auth/staff/", "rate": 50})
        old.write("sys/config/cors", {"allowed_origins": ["https://console.example.com"], "allowed_headers": ["X-Job"]})
        old.write("sys/config/auditing/request-headers/x-job", {"hmac": True})
        old.write("sys/audit/requests", {"type": "file", "options": {"file_path": os.path.join(self.folder, "audit.log")}})
        method = old.write("identity/mfa/method/totp", {"issuer": "Shop", "digits": 8})["method_id"]
        old.write("identity/mfa/login-enforcement/staff", {"mfa_method_ids": [method], "auth_method_accessors": [old.accessor("staff")]})
        old.write("identity/oidc/key/apps", {"algorithm": "ES256"})
        old.write("identity/oidc/role/apps", {"key": "apps", "template": '{"login": {{identity.entity.aliases.%s.name}}}' % old.accessor("approle")})
        old.write("identity/oidc/scope/team", {"template": '{"team": {{identity.entity.metadata.team}}}'})
        old.write("identity/oidc/assignment/all", {"group_ids": [group], "entity_ids": [entity]})
        old.write("identity/oidc/client/wiki", {"key": "apps", "assignments": ["all"], "redirect_uris": ["https://wiki.example.com/back"]})
        client = old.read("identity/oidc/client/wiki")["client_id"]
        old.write("identity/oidc/key/apps", {"allowed_client_ids": [client]})
        old.write("identity/oidc/provider/team", {"allowed_client_ids": [client], "scopes_supported": ["team"]})
        old.write("sys/mounts/transit", {"type": "transit"})
        old.write("transit/keys/orders", {"exportable": True, "allow_plaintext_backup": True})
        old.write("transit/keys/closed", {})
        old.write("sys/mounts/cluster", {"type": "kubernetes"})
        old.write("cluster/roles/web", {"allowed_kubernetes_namespaces": ["shop"], "service_account_name": "web"})
        old.write("sys/mounts/directory", {"type": "ldap"})
        old.write("directory/role/team/web", {"creation_ldif": "dn: cn=a\ncn: a\n", "deletion_ldif": "dn: cn=a\nchangetype: delete\n"})

    def check_settings(self, report):
        old, new = self.old, self.new
        for path in ("auth/approle/role/shop/role-id", "auth/token/roles/pipeline", "sys/config/cors", "sys/config/auditing/request-headers",
                     "identity/oidc/scope/team", "cluster/roles/web", "directory/role/team/web"):
            self.same(path, *({name: value for name, value in side.read(path).items() if value} for side in (new, old)))
        self.same("the quota", [new.read("sys/quotas/rate-limit/logins").get(name) for name in ("path", "rate")], ["auth/staff/", 50])
        for words in ("audit device requests/ (file)", "transit/keys/closed cannot be exported", "let people enrol again", "new client_id"):
            self.expect(f"the report says: {words}", words in report, report)

        entity, group = new.read("identity/entity/name/shop"), new.id("group", "all")
        self.same("the entity", [entity["metadata"], [alias["name"] for alias in entity["aliases"]]], [{"team": "a"}, [self.role_id]])
        self.same("the group in a group", new.read("identity/group/name/above")["member_group_ids"], [group])
        self.same("the alias of a group", new.read("identity/group/name/external")["alias"].get("mount_accessor"), new.accessor("staff"))
        secret_id = new.write("auth/approle/role/shop/secret-id", {})["secret_id"]
        token = new.write("auth/approle/login", {"role_id": self.role_id, "secret_id": secret_id})["auth"]["client_token"]
        statuses = [new.server.send("GET", "plain/" + name, token=token)[0] for name in ("shop", "all", "app")]
        self.same("templates of policies have the new accessor and ID", statuses, [200, 200, 403])

        new.write("auth/staff/users/ann", {"password": "ann-pw"})
        auth = new.server.send("POST", "auth/staff/login/ann", {"password": "ann-pw"})[1].get("auth") or {}
        self.expect("a login needs its second factor", auth.get("mfa_requirement") and not auth["client_token"], auth)
        methods = new.read("identity/mfa/method?list=true")["keys"]
        self.same("the method", [new.read("identity/mfa/method/" + id)["digits"] for id in methods], [8])

        client = new.read("identity/oidc/client/wiki")["client_id"]
        for path in ("key/apps", "provider/team"):
            self.same(f"the clients of {path}", new.read("identity/oidc/" + path).get("allowed_client_ids"), [client])
        self.same("the assignment", new.read("identity/oidc/assignment/all"), {"entity_ids": [entity["id"]], "group_ids": [group]})
        self.expect("the template of identity tokens", new.accessor("approle") in new.read("identity/oidc/role/apps")["template"])

    def repeat(self):
        """The old server goes on working, and a copy was interrupted at each of its steps."""
        old, new = self.old, self.new
        old.put("app/db", "c")
        old.put("withdrawn", "c")
        old.change("delete", "gaps", 4)
        old.change("destroy", "app/db", 1)
        old.put("pruned", "o")
        old.write(KV + "metadata/planned", {"custom_metadata": {"owner": "web"}})
        for key in ("after-settings", "between-versions", "before-deletions"):
            old.put(key, "a", "b", "c")
            old.change("delete", key, 2)
            new.write(KV + "metadata/" + key, {"max_versions": 3})
        new.put("between-versions", "a", None)
        new.put("before-deletions", "a", None, "c")
        self.copy("the second copy")
        resumed = {1: "a", 2: "deleted", 3: "c"}
        self.histories({
            "app/db": {1: "destroyed", 2: "b", 3: "c"}, "withdrawn": resumed, "gaps": {1: "deleted", 2: "b", 3: "destroyed", 4: "deleted"},
            "pruned": dict(enumerate("defghijklmno", 4)), "after-settings": resumed, "between-versions": resumed, "before-deletions": resumed})
        self.same("the limit after an interruption", new.read(KV + "metadata/before-deletions")["max_versions"], 0)
        self.same("changed metadata", new.read(KV + "metadata/planned")["custom_metadata"], {"owner": "web"})

    def conflicts(self):
        """What the new server has of its own stays without -force."""
        old, new = self.old, self.new
        new.put("app/db", "own")
        old.put("withdrawn", "d")
        new.put("withdrawn", "own")
        old.put("unrelated", "a", "b")
        old.change("destroy", "unrelated", 1)
        new.put("unrelated", "own")
        old.change("undelete", "between-versions", 2)
        old.write("plain/app", {"value": "b"})
        old.write("transit/keys/orders/rotate", {})
        old.write(KV + "metadata/gone", None, "DELETE")
        old.write("sys/mounts/other", {"type": "kv", "options": {"version": "2"}})
        new.write("sys/mounts/other", {"type": "kv"})
        old.await_mount("other/")
        old.write("other/data/app", {"data": {"value": "a"}})
        remaining = ["team/kv/gone exists only on the new server", "other/ has another type"]
        keys = ["app/db", "withdrawn", "unrelated", "between-versions"]
        self.copy("differences are reported", differences=[*remaining, *(KV + key for key in keys), "plain/app", "transit/keys/orders"])
        self.histories({"unrelated": {1: "own"}, "withdrawn": {1: "a", 2: "deleted", 3: "c", 4: "own"}})
        self.same("a changed secret of version 1 stays", new.read("plain/app"), {"value": "a"})
        self.same("a mount of another type gets nothing", new.read("other?list=true"), {})

        self.copy("-force", "-force", differences=remaining)
        self.histories({key: old.history(key) for key in keys})
        self.same("-force replaces a secret of version 1", new.read("plain/app"), {"value": "b"})
        self.same("-force replaces a key", new.read("transit/keys/orders")["latest_version"], 2)
        new.write(KV + "metadata/gone", None, "DELETE")
        old.write("sys/mounts/other", None, "DELETE")

    def foreign_factor(self):
        """A second factor whose keys the API does not return still protects its logins."""
        old, new = self.old, self.new
        old.write("sys/auth/guests", {"type": "userpass"})
        duo = old.write("identity/mfa/method/duo", {"secret_key": "a", "integration_key": "b", "api_hostname": "duo.invalid"})["method_id"]
        old.write("identity/mfa/login-enforcement/guests", {"mfa_method_ids": [duo], "auth_method_accessors": [old.accessor("guests")]})
        report = self.copy("a copy with Duo")
        self.expect("the report names Duo", "(duo) became a TOTP method" in report, report)
        new.write("auth/guests/users/bo", {"password": "bo-pw"})
        auth = new.server.send("POST", "auth/guests/login/bo", {"password": "bo-pw"})[1].get("auth") or {}
        self.expect("a login that needed Duo gets no token", auth.get("mfa_requirement") and not auth["client_token"], auth)

    def limited_token(self):
        rules = {"*": '"read", "list", "sudo"', KV + "data/gaps": '"deny"', KV + "metadata/app*": '"deny"'}
        self.old.write("sys/policies/acl/most", {"policy": "".join(f'path "{path}" {{ capabilities = [{c}] }}\n' for path, c in rules.items())})
        token = self.old.write("auth/token/create", {"policies": ["most"], "no_default_policy": True})["auth"]["client_token"]
        self.copy("what the token may not read", token=token, differences=["read team/kv/data/gaps", "list team/kv/metadata/app"])


def copying(binary, folder, expect):
    directions = {"copy": (binary, binary)}
    vault = real_vault()
    if vault:
        directions.update({"copy-from-vault": (vault, binary), "copy-to-vault": (binary, vault)})
    for name, programs in directions.items():
        place = os.path.join(folder, name)
        with contextlib.ExitStack() as stack:
            sides = []
            for side, program in zip(("old", "new"), programs):
                data = os.path.join(place, side)
                os.makedirs(data)
                sides.append(Side(stack.enter_context(Server(program, place, data, free_port(), name=side))))
            Copying(binary, place, name, *sides, expect).run()
