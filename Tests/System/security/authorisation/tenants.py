"""Histories with several namespaces. Each has the same names of mounts, policies, people and groups."""

import re
from dataclasses import replace

from .histories import HERE, METHODS, PEOPLE, POLICIES, History, text_of
from .model import NAMESPACE, Entity, Group, Rule, Token

# Parents come first. One name is the start of another, and one occurs on two levels.
NAMESPACES = ["", "t1/", "t1/t12/", "t12/"]
TENANT_AREAS = ["kv", "folders", "templates", "kv2", "roles", "role-parameters", "policies", "mounts", "tokens"]


def below(namespace):
    return [other for other in NAMESPACES if other.startswith(namespace)]


def prepare_tenants(admin):
    for namespace in NAMESPACES:
        if namespace:
            admin.write(re.sub("([^/]+)/$", r"sys/namespaces/\1", namespace))
        admin.write(f"{namespace}sys/mounts/kv", type="kv")
        if "secret/" not in admin.read(f"{namespace}sys/mounts"):
            admin.write(f"{namespace}sys/mounts/secret", type="kv-v2")
        admin.write(f"{namespace}sys/auth/approle", type="approle")
        admin.write(f"{namespace}auth/token/roles/person", allowed_entity_aliases="*", allowed_policies=POLICIES)


class TenantHistory(History):
    def populate(self):
        admin, self.ids = self.admin, {}
        for namespace in NAMESPACES:
            accessor = admin.read(f"{namespace}sys/auth")["token/"]["accessor"]
            for name in PEOPLE[:2]:
                entity = self.create(Entity, name, namespace)
                alias = {"name": name, "canonical_id": entity.id, "mount_accessor": accessor}
                self.change("POST", f"{namespace}identity/entity-alias", **alias)
                self.world.entities.append(entity)
                self.world.groups.append(self.create(Group, name, namespace))
            self.ids[namespace] = admin.read(self.path(entity))["namespace_id"]

    def create(self, kind, name, namespace):
        made = self.change("POST", f"{namespace}identity/{kind.__name__.lower()}", name=name)
        return kind(made["data"]["id"], name, namespace=namespace)

    def path(self, holder):
        return f"{holder.namespace}identity/{type(holder).__name__.lower()}/id/{holder.id}"

    def run(self, steps):
        for name in (namespace + name for namespace in NAMESPACES for name in POLICIES):
            self.write_policy(name)
        for group in self.world.groups:
            self.change_group(group)
        for entity in self.world.entities:
            self.change_entity(entity)
        for _ in range(4):
            self.log_in()
        weights = {self.request: 70, self.write_policy: 9, self.change_entity: 2, self.change_group: 6}
        weights |= {self.log_in: 5, self.replace_group: 2, self.look_up: 4}
        for step in self.random.choices(list(weights), list(weights.values()), k=steps):
            step()
        paths = [self.path(holder) for holder in self.world.entities + self.world.groups]
        for path in paths + [path.replace("secret/data/", "secret/metadata/") for path in self.stored]:
            self.change("DELETE", path)
        return self.disagreements

    def write_policy(self, name=None):
        name = name or self.random.choice(NAMESPACES) + self.random.choice(POLICIES)
        namespace = re.match(NAMESPACE, name)[0]

        def prefixed(rule):
            # Some rules name a namespace that is not below their own.
            way = self.random.choice(NAMESPACES if self.chance(0.1) else below(namespace)).removeprefix(namespace)
            return replace(
                rule, path=re.sub("[^/]+", lambda part: "+" if self.chance(0.25) else part[0], way) + rule.path
            )

        rules = [prefixed(self.rule()) for _ in range(self.random.randint(1, 2 + len(below(namespace))))]
        if self.chance(0.3):
            rules.append(prefixed(Rule(self.random.choice(["*", "*", "t1*"]), set(METHODS))))
        self.change("POST", f"{namespace}sys/policies/acl/{name.removeprefix(namespace)}", policy=text_of(rules))
        self.world.policies[name] = rules

    def replace_group(self):
        """Groups below still have the old ID."""
        old = self.random.choice(self.world.groups)
        self.change("DELETE", self.path(old))
        new = self.world.groups[self.world.groups.index(old)] = self.create(Group, old.name, old.namespace)
        self.change_group(new)

    def log_in(self):
        working = [entity for entity in self.world.entities if not entity.disabled]
        entity = self.random.choices(working, [len(below(entity.namespace)) for entity in working])[0]
        token = Token(self.some(POLICIES, 1, 2), entity=entity, namespace=entity.namespace)
        fields = {"policies": token.policies, "entity_alias": entity.name, "no_default_policy": True}
        self.keep(token, self.change("POST", f"{entity.namespace}auth/token/create/person", **fields))

    def look_up(self):
        token, expected = self.token(), {}
        for name in sorted(self.world.policies_of(token)):
            if (namespace := re.match(NAMESPACE, name)[0]) != token.namespace:
                expected.setdefault(self.ids[namespace], []).append(name.removeprefix(namespace))
        for node in self.nodes:
            found = self.connections[node, HERE].request("POST", "/v1/auth/token/lookup", {"token": token.id})
            assert found.json["data"]["external_namespace_policies"] == expected, self.name
        self.verdicts["a lookup with policies from below"] += bool(expected)

    def namespace_for(self, token):
        return self.random.choice(NAMESPACES if self.chance(0.25) else below(token.namespace))

    def send(self, node, token, request):
        """Divides the namespace between the header and the path, and also asks the server to explain its answer."""
        start = self.random.choice([namespace for namespace in NAMESPACES if request.path.startswith(namespace)])
        relative, headers = request.path.removeprefix(start), [("X-Vault-Namespace", start)]
        answer = super().send(node, token, replace(request, path=relative), headers)
        if self.chance(0.3):
            question = {"token": token.id, "operation": request.operation, "parameters": request.parameters}
            explained = self.connections["leader", HERE].request(
                "POST", "/v1/sys/policies/explain", question | {"path": relative}, headers
            )
            # An explanation is about the normal form, which has no slash at its end.
            if request.operation == "list" or not relative.endswith("/"):
                assert explained.json["data"]["allowed"] == (answer.status != 403), f"{self.name}: {explained}"
        return answer
