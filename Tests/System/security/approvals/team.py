"""People who ask and approve."""

import json

from harness.client import Client


def rule(path, capabilities="create read update patch delete list", by=None, approvals=1, controlled="", more=""):
    """With a factor, if `by` names a group."""
    if by:
        identity = f'identity {{ group_names = ["{by}"], approvals = {approvals} }}'
        factor = f'factor "{by}" {{\n controlled_capabilities = {json.dumps(controlled.split())}\n {identity}\n}}'
        more += f"\ncontrol_group {{\n{factor}\n}}"
    return f'path "{path}" {{\n capabilities = {json.dumps(capabilities.split())}\n{more}\n}}\n'


class Person(Client):
    def __init__(self, server, token, namespace="", entity=None):
        super().__init__(server, token)
        self.namespace, self.entity = namespace, entity

    def answer(self, method, path, fields=None, headers=()):
        return super().answer(method, self.namespace + path, fields, headers)

    def holder(self, response):
        return Person(self.server, response["auth"]["client_token"], self.namespace, response["auth"]["entity_id"])

    def visiting(self, team):
        return Person(self.server, self.token, team.root.namespace, self.entity)

    def ask(self, method, path, fields=None, headers=()):
        """The `wrap_info` of a request that must be held."""
        answer = self.answer(method, path, fields, headers)
        assert "x-coffer-approval" in answer.headers and answer.json["data"] is None, f"{method} {path}: {answer}"
        assert answer.json["wrap_info"]["approval_id"] == answer.headers["x-coffer-approval"]
        return answer.json["wrap_info"]

    def show(self, held):
        return self.write("sys/control-group/request", accessor=held["accessor"])

    def approve(self, held):
        return self.write("sys/control-group/authorize", accessor=held["accessor"])["approved"]

    def deny(self, held, reason=""):
        self.write("sys/control-group/deny", accessor=held["accessor"], reason=reason)

    def cannot(self, action, held, status=403, error="permission denied"):
        self.is_refused("POST", f"sys/control-group/{action}", {"accessor": held["accessor"]}, status, error)

    def inbox(self):
        answer = self.answer("LIST", "sys/control-group/requests")
        return {} if answer.status == 404 else answer.json["data"]["key_info"]

    def unwrap(self, held):
        return Client(self.server, held["token"]).request("POST", "sys/wrapping/unwrap")

    def cannot_unwrap(self, held, error="Request needs further approval", status=400):
        Client(self.server, held["token"]).is_refused("POST", "sys/wrapping/unwrap", None, status, error)


class Team:
    """Ann has the policy `guarded`, under which `kv/` needs somebody from `ops`. Bob is in that group."""

    def __init__(self, server, namespace=""):
        root = self.root = Person(server, server.root, namespace)
        root.write("sys/mounts/kv", type="kv-v2")
        root.write("kv/data/db", data={"password": "one"})
        root.write("auth/token/roles/people", allowed_entity_aliases="*", allowed_policies_glob="*")
        self.guard(rule("kv/*", by="ops"))
        self.ann, self.bob = self.person("ann", "guarded"), self.person("bob")
        self.ops = self.group("ops", self.bob)

    def below(self, name):
        self.root.write(f"sys/namespaces/{name}")
        return Team(self.root.server, f"{self.root.namespace}{name}/")

    def guard(self, *rules, name="guarded"):
        """Returns the warnings."""
        return (self.root.request("POST", f"sys/policies/acl/{name}", {"policy": "".join(rules)}) or {}).get("warnings")

    def person(self, name, *policies, maker=None, **fields):
        fields |= {"entity_alias": name, "display_name": name, "policies": ["default", *policies]}
        return self.root.holder((maker or self.root).request("POST", "auth/token/create/people", fields))

    def group(self, name, *people, **fields):
        members = {"member_entity_ids": [person.entity for person in people]} if "type" not in fields else {}
        self.root.write(f"identity/group/name/{name}", **members, **fields)
        return self.root.read(f"identity/group/name/{name}")["id"]

    def approved(self, method="GET", path="kv/data/db", fields=None, headers=(), by=None):
        held = (by or self.ann).ask(method, path, fields, headers)
        assert self.bob.approve(held)
        return held
