"""The two servers of a copy, and what the old one holds at first."""

import os

from harness.waiting import eventually

KV = "team/kv/"


class Side:
    """A new server, and its root token."""

    def __init__(self, server):
        self.server = server
        started = server.send("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})[1]
        self.root = started["root_token"]
        server.unseal(started["keys"])

    def write(self, path, body, method="POST"):
        answer = self.server.require(method, path, body, self.root)
        return answer.get("data") or answer

    def read(self, path):
        return self.server.send("GET", path, token=self.root)[1].get("data") or {}

    def await_mount(self, mount):
        """Vault refuses requests while it prepares a new KV mount."""
        eventually(lambda: self.read(mount + "config"), f"{mount} serves")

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


def fill_secrets(old):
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
    old.write(KV + "config", {"max_versions": 0})
    old.write(KV + "metadata/lowered", {"max_versions": 2})
    old.write(KV + "config", {"max_versions": 12})
    old.write(KV + "metadata/planned", {"custom_metadata": {"owner": "shop"}, "delete_version_after": "24h"})


def fill_settings(old):
    old.write("sys/auth/approle", {"type": "approle"})
    old.write("sys/auth/staff", {"type": "userpass"})
    old.write("auth/approle/role/shop", {"token_policies": ["shop"], "token_ttl": 600})
    role_id = old.read("auth/approle/role/shop/role-id")["role_id"]
    entity = old.write("identity/entity", {"name": "shop", "metadata": {"team": "a"}})["id"]
    old.write(
        "identity/entity-alias", {"name": role_id, "canonical_id": entity, "mount_accessor": old.accessor("approle")}
    )
    group = old.write("identity/group", {"name": "all", "member_entity_ids": [entity], "policies": ["shop"]})["id"]
    old.write("identity/group", {"name": "above", "member_group_ids": [group]})
    external = old.write("identity/group", {"name": "external", "type": "external"})["id"]
    old.write(
        "identity/group-alias", {"name": "ops", "canonical_id": external, "mount_accessor": old.accessor("staff")}
    )
    alias = "identity.entity.aliases." + old.accessor("approle")
    templates = ("{{" + alias + ".metadata.role_name}}", "{{identity.groups.ids." + group + ".name}}")
    policy = "".join(f'path "plain/{template}" {{ capabilities = ["read"] }}\n' for template in templates)
    old.write("sys/policies/acl/shop", {"policy": policy})
    for name in ("shop", "all"):
        old.write("plain/" + name, {"value": name})
    old.write("auth/token/roles/pipeline", {"allowed_policies": ["shop"], "token_period": 600, "orphan": True})
    old.write("sys/quotas/rate-limit/logins", {"path": "auth/staff/", "rate": 50})
    old.write("sys/config/cors", {"allowed_origins": ["https://console.example.com"], "allowed_headers": ["X-Job"]})
    old.write("sys/config/auditing/request-headers/x-job", {"hmac": True})
    old.write(
        "sys/audit/requests", {"type": "file", "options": {"file_path": os.path.join(old.server.folder, "audit.log")}}
    )
    method = old.write("identity/mfa/method/totp", {"issuer": "Shop", "digits": 8})["method_id"]
    old.write(
        "identity/mfa/login-enforcement/staff",
        {"mfa_method_ids": [method], "auth_method_accessors": [old.accessor("staff")]},
    )
    old.write("identity/oidc/key/apps", {"algorithm": "ES256"})
    old.write("identity/oidc/role/apps", {"key": "apps", "template": '{"login": {{' + alias + ".name}}}"})
    old.write("identity/oidc/scope/team", {"template": '{"team": {{identity.entity.metadata.team}}}'})
    old.write("identity/oidc/assignment/all", {"group_ids": [group], "entity_ids": [entity]})
    old.write(
        "identity/oidc/client/wiki",
        {"key": "apps", "assignments": ["all"], "redirect_uris": ["https://wiki.example.com/back"]},
    )
    client = old.read("identity/oidc/client/wiki")["client_id"]
    old.write("identity/oidc/key/apps", {"allowed_client_ids": [client]})
    old.write("identity/oidc/provider/team", {"allowed_client_ids": [client], "scopes_supported": ["team"]})
    old.write("sys/mounts/transit", {"type": "transit"})
    old.write("transit/keys/orders", {"exportable": True, "allow_plaintext_backup": True})
    old.write("transit/keys/closed", {})
    old.write("sys/mounts/cluster", {"type": "kubernetes"})
    old.write("cluster/roles/web", {"allowed_kubernetes_namespaces": ["shop"], "service_account_name": "web"})
    old.write("sys/mounts/directory", {"type": "ldap"})
    old.write(
        "directory/role/team/web",
        {"creation_ldif": "dn: cn=a\ncn: a\n", "deletion_ldif": "dn: cn=a\nchangetype: delete\n"},
    )
