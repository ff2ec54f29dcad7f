"""Random changes and requests from a seed. Each goes to the model and to a cluster."""

import json
import random
import re
from dataclasses import dataclass, field

from .model import Entity, Group, Request, Rule, Token, World, path_of

POLICIES = ["p1", "p2", "p3", "p4"]
FIXED_POLICIES = {
    "maker": [Rule("auth/token/create*", {"update"})],
    "sudo-maker": [Rule("auth/token/create*", {"update", "sudo"})],
}
TOKEN_ROLES = {
    "child": {"allowed_policies": ["p1", "p2", "maker"]},
    "orphan": {"allowed_policies": ["p2", "p3"], "orphan": True},
}
PEOPLE = ["a", "b", "ab"]
HERE, ELSEWHERE = "127.0.0.1", "127.0.0.2"
METHODS = {"read": "GET", "list": "LIST", "create": "POST", "update": "POST", "patch": "PATCH", "delete": "DELETE"}

# For each field: values for rules, and values for requests.
PLAIN_FIELDS = {
    "x": (["a", "a*", "*b", "*c*", 1], ["a", "ab", "b", "A", "bcd", 1, ["a", "ab"], ["a", "z"]]),
    "y": (["a", "b"], ["a", "b", "a,b"]),
}
ROLE_FIELDS = {
    "token_policies": (
        ["dev-*", "dev-*", "admin", "*-ops", ""],
        ["dev-a", ["dev-a", "dev-b"], "dev-a,admin", '["admin"]', "ADMIN", [" admin"], "admin\u00a0", "x-ops", [], ""],
    ),
    "token_ttl": (["1h", 3600, "30m"], ["1h", "60m", 3600, "3600", "1800s", "2h"]),
    "token_no_default_policy": ([True, False, "true"], [True, False, 1, "T", "true", "0"]),
}


@dataclass
class Area:
    """Paths that a history asks for, each with its operations. Its rules are made from these paths."""

    paths: dict
    fields: dict = field(default_factory=dict)
    # Of a write that has none of the fields.
    body: dict = field(default_factory=dict)
    # The pattern of a name whose letter case does not count.
    lower_case: str = None
    # Whether a trailing slash does not count.
    slashes: bool = False
    # How often a name in a rule is a template, and how often a rule denies.
    templates: float = 0.2
    denials: float = 0.22


def each(prefixes, names, operations):
    return {prefix + name: operations.split() for prefix in prefixes.split() for name in names.split(" ")}


def areas(entities):
    secrets, folders = "a b ab A a/a a/b b/a ab/b a/b/a a/b/b b/a/b", " a/ b/ ab/ a/b/"
    return {
        "kv": Area(each("kv/", secrets, "read read write delete") | each("kv/", folders, "list"), body={"z": "z"}),
        "folders": Area(each("kv/", "a b a/b", "read") | each("kv/", folders, "list")),
        "templates": Area(each("kv/", "a b a/b a/b/a", "read") | each("kv/", "a/b/", "list"), templates=0.8),
        "kv-parameters": Area(
            each("kv/", "a a/b", "write write write read delete"), PLAIN_FIELDS, {"y": "a"}, denials=0.05
        ),
        "kv2": Area(
            each("secret/data/", "a b a/b", "read write patch")
            | each("secret/metadata/ secret/subkeys/", "a b a/b", "read")
            | each("secret/metadata/", " a/ a/b/", "list"),
            body={"data": {"z": "z"}},
            slashes=True,
        ),
        "roles": Area(
            each("auth/approle/role/", "a ab", "read write delete")
            | each("auth/approle/role/", "a/role-id ab/role-id", "read"),
            lower_case="(?<=/role/)[^/]+",
        ),
        "exceptions": Area(
            each("auth/approle/role/", "a/role-id", "read"), lower_case="(?<=/role/)[^/]+", denials=0.35
        ),
        "role-parameters": Area(each("auth/approle/role/", "a", "write"), ROLE_FIELDS, denials=0.05),
        "policies": Area(each("sys/policy/ sys/policies/acl/", "a ab", "read delete"), lower_case="(?<=/)[ab]+$"),
        "entities": Area(
            each("identity/entity/name/", " ".join(PEOPLE), "read")
            | each("identity/entity/id/", " ".join(entity.id for entity in entities), "read"),
            lower_case="(?<=name/).+",
        ),
        "mounts": Area(each("sys/mounts/", "kv secret", "read"), slashes=True),
        "tokens": Area(each("auth/token/roles/", "a A", "read delete") | {"auth/token/accessors/": ["list"]}),
    }


AREAS = list(areas([]))


def prepare(admin):
    admin.write("sys/mounts/kv", type="kv")
    if "secret/" not in admin.read("sys/mounts"):
        admin.write("sys/mounts/secret", type="kv-v2")
    for name in ("approle", "people"):
        admin.write(f"sys/auth/{name}", type="approle")
    for name, rules in FIXED_POLICIES.items():
        admin.write(f"sys/policies/acl/{name}", policy=text_of(rules))
    for name, role in TOKEN_ROLES.items():
        admin.write(f"auth/token/roles/{name}", **role)
    for name in PEOPLE:
        admin.write(f"auth/people/role/{name}", bind_secret_id=False, secret_id_bound_cidrs="127.0.0.0/8")
        admin.write(f"auth/people/role/{name}/role-id", role_id=name)


def text_of(rules):
    def block(rule):
        lines = [f"capabilities = {json.dumps(sorted(rule.capabilities))}"]
        if rule.required:
            lines.append(f"required_parameters = {json.dumps(sorted(rule.required))}")
        for key, limits in (("allowed_parameters", rule.allowed), ("denied_parameters", rule.denied)):
            if limits:
                lines.append(f"{key} = {json.dumps(limits, separators=(', ', ' = '))}")
        if rule.allow_slashes:
            lines.append("allow_slashes_in_templates = true")
        if rule.factors:
            lines += ["control_group {", *map(str, rule.factors), "}"]
        return f'path "{rule.path}" {{\n  ' + "\n  ".join(lines) + "\n}\n"

    return "".join(map(block, rules))


class History:
    """`connections` has one for each node and client address. `verdicts` is a Counter."""

    def __init__(self, seed, area, admin, connections, verdicts):
        self.name, self.random = f"seed {seed}, area {area}", random.Random(f"{seed} {area}")
        self.admin, self.connections, self.verdicts = admin, connections, verdicts
        self.nodes = sorted({node for node, _ in connections})
        self.world, self.stored, self.disagreements = World(), set(), []
        self.world.policies |= FIXED_POLICIES
        self.populate()
        self.area = areas(self.world.entities)[area]

    def populate(self):
        accessor = self.admin.read("sys/auth/people")["accessor"]
        for name in PEOPLE:
            entity = Entity(self.change("POST", "identity/entity", name=name)["data"]["id"], name)
            self.change("POST", "identity/entity-alias", name=name, canonical_id=entity.id, mount_accessor=accessor)
            self.world.entities.append(entity)
        for name in PEOPLE:
            self.world.groups.append(Group(self.change("POST", "identity/group", name=name)["data"]["id"], name))

    def run(self, steps):
        """Leaves nothing that another history could notice."""
        for name in POLICIES:
            self.write_policy(name)
        for group in self.world.groups:
            self.change_group(group)
        for entity in self.world.entities:
            self.change_entity(entity)
        for _ in range(3):
            self.log_in()
        weights = {self.request: 70, self.write_policy: 9, self.change_entity: 3, self.change_group: 3}
        weights |= {self.log_in: 3, self.create_token: 9, self.revoke: 2, self.create_odd_token: 0.5}
        for step in self.random.choices(list(weights), list(weights.values()), k=steps):
            step()
        self.suspend()
        paths = [f"identity/entity/id/{entity.id}" for entity in self.world.entities]
        paths += [f"identity/group/id/{group.id}" for group in self.world.groups]
        for path in paths + [path.replace("secret/data/", "secret/metadata/") for path in self.stored]:
            self.change("DELETE", path)
        return self.disagreements

    def chance(self, probability):
        return self.random.random() < probability

    def some(self, values, least, most):
        return self.random.sample(list(values), self.random.randint(least, min(most, len(values))))

    def change(self, method, path, **fields):
        answer = self.connections["leader", HERE].request(method, "/v1/" + path, fields or None)
        assert answer.status in (200, 204), f"{self.name}: {method} {path} {fields}: {answer}"
        return answer.json

    # Policies

    def respelled(self, path):
        if self.area.lower_case and self.chance(0.45):
            spell = self.random.choice([str.upper, str.capitalize])
            return re.sub(self.area.lower_case, lambda found: spell(found[0]), path)
        return path + "/" if self.area.slashes and not re.search("/$|/data/", path) and self.chance(0.3) else path

    def template(self):
        group = self.random.choice(self.world.groups)
        keys = ["entity.name", "entity.metadata.team", "entity.metadata.team", f"groups.ids.{group.id}.name"]
        return "{{identity." + self.random.choice([*keys, f"groups.names.{group.name}.metadata.team"]) + "}}"

    def rule_path(self):
        segments = self.respelled(self.random.choice(list(self.area.paths))).split("/")
        for index, segment in enumerate(segments):
            if segment and self.chance(0.12):
                segments[index] = "+"
            elif segment in PEOPLE and self.chance(self.area.templates):
                segments[index] = self.template()
        if self.chance(0.55):
            segments = segments[: max(1, len(segments) - self.random.choice([0, 0, 0, 1, 1, 2]))]
            last = segments.pop()
            # Where an ID begins is chance, and must not decide which rules match.
            stays_whole = last == "+" or "{" in last or len(last) > 30
            ends = [last + "/*", "*"] if stays_whole else [last + "/*", "*", last + "*", last[:1] + "*"]
            segments.append(self.random.choice(ends) if last else "*")
        return "/".join(segments)

    def rule(self):
        rule = Rule(self.rule_path(), {"deny"})
        if self.chance(self.area.denials):
            return rule
        rule.capabilities = {name for name in [*METHODS, "sudo"] if self.chance(0.8)} or {"read"}
        rule.allow_slashes = "{" in rule.path and self.chance(0.15)

        def limits():
            names = self.some(self.area.fields, 1, 2)
            return {name: self.some(self.area.fields[name][0], 0 if self.chance(0.2) else 1, 2) for name in names}

        if self.area.fields:
            rule.required = set(self.some(self.area.fields, 1, 1) if self.chance(0.15) else [])
            rule.allowed = limits() | ({"*": []} if self.chance(0.6) else {}) if self.chance(0.5) else {}
            rule.denied = ({"*": []} if self.chance(0.05) else limits()) if self.chance(0.45) else {}
        return rule

    def write_policy(self, name=None):
        if not name and self.chance(0.1):
            name = self.random.choice(POLICIES)
            self.change("DELETE", f"sys/policies/acl/{name}")
            self.world.policies.pop(name, None)
            return
        name = name or self.random.choice(POLICIES)
        rules = [self.rule() for _ in range(self.random.randint(1, 2 if self.area.fields else 4))]
        if self.chance(0.3):
            top = next(iter(self.area.paths)).split("/")[0]
            rules.append(Rule(f"{top}/*", set(METHODS)))
        self.change("POST", f"sys/policies/acl/{name}", policy=text_of(rules))
        self.world.policies[name] = rules

    # Entities and groups

    def metadata(self):
        return {"team": self.random.choice(["a", "a", "b", "ab", *["a/b"] * 4, "", "*", "+", "a*"])}

    def change_entity(self, entity=None):
        entity = entity or self.random.choice(self.world.entities)
        entity.policies, entity.disabled = self.some(POLICIES, 0, 1), self.chance(0.15)
        entity.metadata = self.metadata() if self.chance(0.85) else {"other": "a"}
        fields = {"policies": entity.policies, "metadata": entity.metadata, "disabled": entity.disabled}
        self.change("POST", f"{entity.namespace}identity/entity/id/{entity.id}", **fields)
        # The change applies at once, also to existing tokens.
        for token in [token for token in self.world.tokens if token.entity is entity][-1:]:
            self.request(token)

    def suspend(self):
        """Ends each history, so that short ones have a disabled entity, too."""
        for token in [token for token in self.world.tokens if token.entity][-1:]:
            for disabled in (True, False):
                token.entity.disabled = disabled
                self.change("POST", f"identity/entity/id/{token.entity.id}", disabled=disabled)
                self.request(token)

    def change_group(self, group=None):
        group = group or self.random.choice(self.world.groups)

        def members(candidates):
            return self.some([member for member in candidates if group.namespace.startswith(member.namespace)], 0, 2)

        # Only earlier groups can be members, so there is no cycle.
        entities, groups = members(self.world.entities), members(self.world.groups[: self.world.groups.index(group)])
        group.policies, group.metadata, group.members = self.some(POLICIES, 0, 1), self.metadata(), entities + groups
        self.change(
            "POST",
            f"{group.namespace}identity/group/id/{group.id}",
            policies=group.policies,
            metadata=group.metadata,
            member_entity_ids=[member.id for member in entities],
            member_group_ids=[member.id for member in groups],
        )

    # Tokens

    def token(self):
        """As a rule, one that still works."""
        working = [token for token in self.world.tokens if not self.world.has_ended(token)]
        return self.random.choice(working[-6:] if working and self.chance(0.9) else self.world.tokens)

    def keep(self, token, response):
        token.id = response["auth"]["client_token"]
        self.world.tokens.append(token)

    def log_in(self):
        entity = self.random.choice(self.world.entities)
        policies = self.some(POLICIES, 1, 3) + self.some(FIXED_POLICIES, 1, 1)
        token = Token(policies, entity=entity, address=HERE if self.chance(0.4) else None)
        fields = {"token_policies": policies, "token_bound_cidrs": [HERE + "/32"] if token.address else []}
        self.change("POST", f"auth/people/role/{entity.name}", token_no_default_policy=True, **fields)
        node = self.connections[self.random.choice(self.nodes), HERE]
        answer = node.request("POST", "/v1/auth/people/login", {"role_id": entity.name}, token=None)
        assert answer.status == (403 if entity.disabled else 200), f"{self.name}: login of {entity}: {answer}"
        if not entity.disabled:
            self.keep(token, answer.json)
        elif not self.world.tokens:
            self.keep(Token(policies), self.change("POST", "auth/token/create", policies=policies))

    def create_odd_token(self):
        """One name that looks like several. It is refused, or names a policy that does not exist."""
        name = self.random.choice("\0\n ").join(sorted(self.some(POLICIES, 2, 2)))
        fields = {"policies": [name], "no_default_policy": True}
        answer = self.connections["leader", HERE].request("POST", "/v1/auth/token/create", fields)
        assert answer.status in (200, 400), f"{self.name}: {fields}: {answer}"
        if answer.status == 200:
            self.keep(Token([name]), answer.json)

    def create_token(self):
        maker, fields = self.token(), {"no_default_policy": True}
        way = self.random.choice(["create"] * 4 + ["create-orphan", "create/child", "create/orphan"])
        if self.chance(0.6):
            names = self.some(maker.policies if self.chance(0.7) and maker.policies else POLICIES, 1, 3)
            fields["policies"] = [name.upper() if self.chance(0.1) else name for name in names if name.isprintable()]
        extras = [{}, {}, {}, {"num_uses": self.random.randint(1, 3)}, {"type": "batch"}]
        fields |= self.random.choice([*extras, {"no_parent": True}] if way == "create" else extras)
        request = Request("update", "auth/token/" + way, fields)
        verdict = self.world.ask(maker, request)
        role = TOKEN_ROLES.get(way.removeprefix("create/"))
        token = verdict.allowed and self.world.create(maker, request, "sudo" in verdict.rule.capabilities, role)
        node = self.random.choice(self.nodes)
        answer = self.send(node, maker, request)
        if answer.status != (200 if token else 400 if verdict.allowed else 403):
            self.disagree(node, maker, request, verdict, answer)
        elif token:
            self.keep(token, answer.json)
            self.verdicts["a child" if token.parent else "an orphan"] += 1
            # What it has inherited shows in its requests.
            for _ in range(token.uses + 1 if token.uses else 1):
                self.request(token)
        elif verdict.allowed:
            self.verdicts["a token is refused"] += 1

    def revoke(self):
        token = self.token()
        if not token.batch and not self.world.has_ended(token):
            keep_children = self.chance(0.3)
            self.change("POST", "auth/token/revoke" + "-orphan" * keep_children, token=token.id)
            children = [child for child in self.world.tokens if child.parent is token]
            self.world.revoke(token, keep_children)
            for concerned in [token, *children]:
                self.request(concerned)

    # Requests

    def parameters(self):
        fields = {name: self.random.choice(self.area.fields[name][1]) for name in self.some(self.area.fields, 0, 2)}
        if "token_policies" in fields and self.chance(0.25):
            fields["policies"] = fields.pop("token_policies")
        return fields or self.area.body

    def namespace_for(self, token):
        return token.namespace

    def request(self, token=None):
        token, path = token or self.token(), self.random.choice(list(self.area.paths))
        request = Request(self.random.choice(self.area.paths[path]), self.namespace_for(token) + self.respelled(path))
        request.address = ELSEWHERE if self.chance(0.08) else HERE
        place = path_of(request)
        if request.operation in ("write", "patch"):
            request.parameters = self.parameters()
        if request.operation == "write":
            request.operation = "update" if place in self.stored else "create"
        for node in self.random.sample(self.nodes, len(self.nodes) if request.operation in ("read", "list") else 1):
            verdict, answer = self.world.ask(token, request), self.send(node, token, request)
            if answer.status not in ((200, 204, 400, 404) if verdict.allowed else (403,)):
                self.disagree(node, token, request, verdict, answer)
            word = "allowed" if verdict.allowed else "denied"
            facts = [verdict.reason, request.operation, node, *verdict.notes]
            self.verdicts.update(f"{word}: {fact}" for fact in facts)
            if answer.status < 300 and request.operation in ("create", "update"):
                self.stored.add(place)
            elif answer.status < 300 and request.operation == "delete":
                self.stored.discard(place)

    def send(self, node, token, request, headers=()):
        headers = [*headers] + [("Content-Type", "application/merge-patch+json")] * (request.operation == "patch")
        method, connection = METHODS[request.operation], self.connections[node, request.address]
        return connection.request(method, "/v1/" + request.path, request.parameters or None, headers, token.id)

    def disagree(self, node, token, request, verdict, answer):
        names = self.world.policies_of(token)
        rules = [f"{name}: {text_of([rule])}" for name in names for rule in self.world.policies.get(name, [])]
        kind = "a child" if token.parent else "no parent"
        lines = [
            f"{self.name}: the {node} answers {answer.status} to {request}",
            f"model: {'allowed' if verdict.allowed else 'denied'}, {verdict.reason} {sorted(verdict.notes)}",
            f"rule: {verdict.rule and ascii(verdict.rule.path)}",
            f"token: {kind}, {token.policies}, {token.uses=}, {token.batch=}, {token.address=}, {token.entity}",
            *(" ".join(rule.split()) for rule in rules),
        ]
        self.disagreements.append("\n    ".join(lines))
