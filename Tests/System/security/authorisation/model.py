"""Authorisation a second time, from the guides in docs/concepts, and their rules in docs/reference/subjects.

It is slow and plain on purpose. Change it when those pages change, and never just to agree with the program.
"""

import re
from dataclasses import dataclass, field, replace

# Stand for the wildcards of a rule, because `*` and `+` in the value of a template are ordinary characters.
STAR, PLUS = "\ue000", "\ue001"
# The start of a complete path, or of a policy's name in `World.policies`. The histories have no other namespaces.
NAMESPACE = r"(?:t\d+/)*"


@dataclass
class Rule:
    path: str
    capabilities: set
    required: set = field(default_factory=set)
    allowed: dict = field(default_factory=dict)
    denied: dict = field(default_factory=dict)
    allow_slashes: bool = False
    # What is remarkable about this rule, for the statistics of verdicts.
    notes: frozenset = frozenset()
    # Of its control group. approval_model.py evaluates them.
    factors: tuple = ()

    @property
    def denies(self):
        return "deny" in self.capabilities

    @property
    def limits(self):
        return bool(self.required or self.allowed or self.denied)


@dataclass(eq=False)
class Entity:
    id: str
    name: str
    policies: list = field(default_factory=list)
    metadata: dict = field(default_factory=dict)
    disabled: bool = False
    namespace: str = ""


@dataclass(eq=False)
class Group:
    id: str
    name: str
    policies: list = field(default_factory=list)
    metadata: dict = field(default_factory=dict)
    # Entities and groups.
    members: list = field(default_factory=list)
    namespace: str = ""


@dataclass(eq=False)
class Token:
    policies: list
    parent: Token = None
    entity: Entity = None
    address: str = None
    uses: int = None
    batch: bool = False
    revoked: bool = False
    id: str = None
    namespace: str = ""
    # The policies of its identity that it may use. None for all of them.
    named: set = None


@dataclass
class Request:
    operation: str
    path: str
    parameters: dict = field(default_factory=dict)
    address: str = "127.0.0.1"

    @property
    def namespace(self):
        return re.match(NAMESPACE, self.path)[0]

    @property
    def relative(self):
        return self.path.removeprefix(self.namespace)


@dataclass
class Verdict:
    allowed: bool
    reason: str
    rule: Rule = None
    notes: frozenset = frozenset()


# One meaning for each request

LOWER_CASE = r"(auth/approle/role/|sys/policy/|sys/policies/acl/|identity/entity/name/)[^/]"
OLDER_NAMES = [("sys/policy/", "sys/policies/acl/"), ("sys/policies/acl/", "sys/policy/")]
NEEDS_SUDO = ["auth/token/accessors/"]


def normal(text, request):
    """The normal form of the path of this request, or of a rule's path in the eyes of this request."""
    if found := re.match(LOWER_CASE, request.relative):
        segments, place = text.split("/"), (request.namespace + found[1]).count("/")
        return "/".join(part.lower() if index == place else part for index, part in enumerate(segments))
    if request.relative.startswith("sys/mounts/"):
        return re.sub("/+", "/", text).rstrip("/")
    return text


def path_of(request):
    """In KV, only a request loses its trailing slash. A rule with one is for a folder."""
    if re.match("secret/(metadata|subkeys)/", request.relative) and request.operation != "list":
        return request.path.removesuffix("/")
    return normal(request.path, request)


def matches(pattern, path):
    return re.fullmatch(re.escape(pattern).replace(PLUS, "[^/]*").replace(STAR, ".*"), path) is not None


def spelled_alike(one, other):
    """For two rules that match the same request: no difference in letter case or slashes where both have text."""
    if STAR not in one + other and one.count("/") != other.count("/"):
        return False
    pairs = zip(one.split("/"), other.split("/"), strict=False)
    return all(a == b or a.lower() != b.lower() for pair in pairs for a, b in zip(*pair, strict=False))


# Which rule decides

EXACT = (float("inf"),)


def priority(pattern):
    """The greater one is more specific."""
    wildcard = re.search(f"[{STAR}{PLUS}]", pattern)
    if not wildcard:
        return EXACT
    written = pattern.replace(STAR, "*").replace(PLUS, "+")
    return wildcard.start(), not pattern.endswith(STAR), -pattern.count(PLUS), len(pattern), written


def joined(one, other):
    """The names and values of both. An empty list is any value."""
    both = {name: one[name] and other[name] and one[name] + other[name] for name in one if name in other}
    return one | other | both


def merged(rules):
    by_path = {}
    for rule in rules:
        if other := by_path.get(rule.path):
            rule = Rule(
                rule.path,
                rule.capabilities | other.capabilities,
                rule.required | other.required,
                joined(rule.allowed, other.allowed),
                joined(rule.denied, other.denied),
                notes=rule.notes | other.notes | {"merged rules"},
                factors=rule.factors + other.factors,
            )
        by_path[rule.path] = rule
    return list(by_path.values())


def rank(rule, request):
    return priority(normal(rule.path, request))


def best(rules, path, request):
    """The most specific rule for a path in normal form, or None."""
    found = [rule for rule in rules if matches(normal(rule.path, request), path)]

    def order(rule):
        has_capability, has_sudo = (name in rule.capabilities for name in (request.operation, "sudo"))
        return rank(rule, request), rule.denies, has_capability, rule.limits, has_sudo, rule.path

    rule = max(found, key=order, default=None)
    for denial in (other for other in found if other.denies and not rule.denies):
        if not spelled_alike(rule.path, denial.path):
            return replace(denial, notes=denial.notes | {"no exception in another spelling"})
    if len(found) > 1:
        rule = replace(rule, notes=rule.notes | {"several rules match"})
    return rule


def deciding(rules, request):
    path = path_of(request)
    rule = best(rules, path, request)
    if request.operation != "list":
        return rule
    bare = best(rules, path.removesuffix("/"), request)
    for exact in (rule, bare):
        if exact and priority(exact.path) == EXACT:
            return exact
    if rule and bare and rule.denies and rank(rule, request) > rank(bare, request):
        return replace(rule, notes=rule.notes | {"deny for a folder"})
    return bare or rule


# Limit parameters


def boolean(value):
    return str(value).lower() in ("1", "t", "true")


def duration(value):
    number, unit = re.fullmatch(r"(\d*)([smh]?)", str(value)).groups()
    return int(number or 0) * {"": 1, "s": 1, "m": 60, "h": 3600}[unit]


def elements(value):
    """A list, however it is written: as a list, with commas, or as the text of a JSON list."""
    parts = value if isinstance(value, list) else re.sub(r'[\[\]"]', "", value).split(",")
    return [part.strip() for part in parts if part.strip()]


# Of the roles of AppRole. The histories limit no other fields that have a type.
TYPES = {"token_policies": elements, "token_ttl": duration, "token_no_default_policy": boolean}
OLDER_FIELDS = {"policies": "token_policies"}


def fits(wanted, text):
    start, middle, end = re.fullmatch(r"(\*?)(.*?)(\*?)", wanted).groups()
    return re.fullmatch((start and ".*") + re.escape(middle) + (end and ".*"), text) is not None


def is_listed(value, values, convert, denial):
    """One element is enough for a denial. Otherwise, all must be listed."""
    if not values:
        return True
    if convert in (boolean, duration):
        return convert(value) in map(convert, values)
    if convert is elements:
        parts = elements(value) or [""]
        if denial:
            parts, values = [part.lower() for part in parts], [wanted.strip().lower() for wanted in values]
    else:
        if isinstance(value, str) and any(isinstance(wanted, str) and fits(wanted, value) for wanted in values):
            return True
        parts = value.split(",") if isinstance(value, str) else value if isinstance(value, list) else [value]
    texts = [wanted for wanted in values if isinstance(wanted, str)]
    found = (isinstance(part, str) and any(fits(wanted, part) for wanted in texts) for part in parts)
    return any(found) if denial else all(found)


def parameter_fault(rule, request):
    is_role = re.fullmatch("auth/approle/role/[^/]+", request.relative)
    types, older = (TYPES, OLDER_FIELDS) if is_role else ({}, {})
    if any(request.parameters.get(name, "") in ("", []) for name in rule.required):
        return "a required parameter is missing"
    for name, value in request.parameters.items():
        current = older.get(name, name)
        convert = types.get(current)
        if "*" in rule.denied or current in rule.denied and is_listed(value, rule.denied[current], convert, True):
            return "a parameter is denied"
        if rule.allowed and name not in rule.allowed and "*" not in rule.allowed:
            return "a parameter is not allowed"
        if not is_listed(value, rule.allowed.get(current), convert, False):
            return "a value is not allowed"
    return None


def fault(rule, request):
    """Why this rule does not allow the request, or None."""
    if not rule:
        return "no rule"
    if rule.denies:
        return "deny"
    if request.operation not in rule.capabilities:
        return "a capability is missing"
    if request.relative in NEEDS_SUDO and "sudo" not in rule.capabilities:
        return "sudo is missing"
    return None if request.operation in ("list", "delete") else parameter_fault(rule, request)


class World:
    def __init__(self):
        self.policies, self.entities, self.groups, self.tokens = {}, [], [], []

    # Entities, groups and templates

    def groups_of(self, member):
        direct = [group for group in self.groups if member in group.members]
        return direct + [outer for group in direct for outer in self.groups_of(group)]

    def template_values(self, entity, namespace):
        """For a policy of this namespace."""
        if not entity:
            return {}
        values = {"entity.id": entity.id, "entity.name": entity.name}
        values |= {f"entity.metadata.{key}": value for key, value in entity.metadata.items()}
        for group in self.groups_of(entity):
            selectors = [f"groups.ids.{group.id}"] * namespace.startswith(group.namespace)
            selectors += [f"groups.names.{group.name}"] * (namespace == group.namespace)
            for selector in selectors:
                values |= {f"{selector}.name": group.name, f"{selector}.id": group.id}
                values |= {f"{selector}.metadata.{key}": value for key, value in group.metadata.items()}
        return values

    def policies_of(self, token):
        """Each name, with a note about its origin."""
        holders = [(token, "policy of the token")]
        if token.entity:
            holders.append((token.entity, "policy of the entity"))
            for group in self.groups_of(token.entity):
                holders.append((group, "policy of a group" if token.entity in group.members else "nested group"))
        return {
            holder.namespace + name.lower(): origin
            for holder, origin in reversed(holders)
            for name in holder.policies
            if holder is token or token.named is None or holder.namespace + name.lower() in token.named
        }

    def rules_of(self, token):
        rules = []
        for name, origin in self.policies_of(token).items():
            namespace = re.match(NAMESPACE, name)[0]
            values = self.template_values(token.entity, namespace)
            origins = {origin} if namespace == token.namespace else {f"{origin} below"}
            for rule in self.policies.get(name, []):
                path = re.sub(r"(?<![^/])\+(?![^/])", PLUS, re.sub(r"\*$", STAR, rule.path))
                keys = re.findall(r"{{identity\.(.*?)}}", path)
                if any(key not in values for key in keys):
                    continue
                outer = re.findall(r"{{identity\.(.*?)}}", re.sub(r"(?<=/){{[^{}]*}}(?=/)", "", path))
                vanishes = not all(values[key] for key in outer)
                path = re.sub(r"{{identity\.(.*?)}}", lambda found, values=values: values[found[1]], path)
                notes = origins | {"template"} if keys else origins
                if vanishes or not rule.allow_slashes and any("/" in values[key] for key in keys):
                    rule = Rule(path, rule.capabilities & {"deny"}, factors=rule.factors)
                    notes = notes | {"unsafe value in a template"}
                rules.append(replace(rule, path=namespace + path, notes=frozenset(notes)))
        return merged(rules)

    # Requests

    def other_ways(self, path):
        for entity in self.entities:
            ways = {f"identity/entity/name/{entity.name}", f"identity/entity/id/{entity.id}"}
            if path in ways:
                yield from ways - {path}

    def judge(self, token, request):
        rules, path = self.rules_of(token), path_of(request)
        rule = deciding(rules, request)
        notes = rule.notes if rule else frozenset()
        if path != request.path or rule and normal(rule.path, request) != rule.path:
            notes |= {"other spelling"}
        if request.namespace != token.namespace:
            notes |= {"token from above"}
        if reason := fault(rule, request):
            return Verdict(False, reason, rule, notes)

        def restricting(other_path):
            other = replace(request, path=other_path)
            found = deciding(rules, other)
            # A rule that also matches the path of the request has had its turn.
            is_new = found and not matches(normal(found.path, request), path)
            return (found, rank(found, other)) if is_new else (None, None)

        if request.path.endswith("/") and request.operation != "list":
            folder = best(rules, request.path, replace(request, path=""))
            if folder and folder.denies and not matches(normal(folder.path, request), path):
                return Verdict(False, "deny", folder, notes)

        def fixed_of_name(rank, route):
            return max(0, rank[0] - len(request.namespace + route))

        for own, older in (names for names in OLDER_NAMES if request.relative.startswith(names[0])):
            name = path.replace(own, older, 1)
            other, its_rank = restricting(name)
            if not other or not fault(other, request):
                continue
            if matches(normal(rule.path, replace(request, path=name)), name):
                is_more_specific = its_rank > rank(rule, request)
            else:
                is_more_specific = fixed_of_name(its_rank, older) > fixed_of_name(rank(rule, request), own)
            if other.denies or is_more_specific:
                return Verdict(False, "another name of the route", other, notes)
        for other, _ in map(restricting, self.other_ways(path)):
            if other and other.denies:
                return Verdict(False, "another way to the object", other, notes)
        return Verdict(True, "parameters fit" if rule.limits and request.parameters else "capability", rule, notes)

    def ask(self, token, request):
        """The verdict. The request counts as a use."""
        if token.revoked:
            return Verdict(False, "revoked")
        if token.uses == 0:
            return Verdict(False, "used up")
        if self.has_ended(token.parent):
            return Verdict(False, "the parent has ended")
        if token.address not in (None, request.address):
            return Verdict(False, "wrong address")
        if not request.namespace.startswith(token.namespace):
            return Verdict(False, "token from below or sideways")
        if token.uses:
            token.uses -= 1
        if token.entity and token.entity.disabled:
            return Verdict(False, "disabled entity")
        verdict = self.judge(token, request)
        if token.named is None:
            return verdict
        whole = self.judge(replace(token, named=None), request)
        if verdict.allowed and not whole.allowed:
            return replace(whole, notes=whole.notes | {"restricted by the identity"})
        return replace(verdict, notes=verdict.notes | {"not named"}) if whole.allowed > verdict.allowed else verdict

    # Tokens

    def has_ended(self, token):
        return token is not None and (token.revoked or token.uses == 0 or self.has_ended(token.parent))

    def create(self, maker, request, sudo, role=None):
        """The token for a request that the policies allow, or None if it is refused."""
        fields, role = request.parameters, role or {}
        policies = fields.get("policies") or role.get("allowed_policies") or maker.policies
        permitted = role.get("allowed_policies") or (policies if sudo else maker.policies)
        if maker.batch or maker.uses is not None or fields.get("no_parent") and not sudo:
            return None
        is_child = not (fields.get("no_parent") or role.get("orphan") or request.path.endswith("create-orphan"))
        borrowed = {name.lower() for name in policies} - {name.lower() for name in permitted}
        if borrowed and (role or not is_child or not borrowed <= set(self.policies_of(maker))):
            return None
        own = [name for name in policies if name.lower() not in borrowed]
        token = Token(own, uses=fields.get("num_uses"), batch=fields.get("type") == "batch")
        if is_child:
            token.parent, token.entity, token.address = maker, maker.entity, None if role else maker.address
            token.named = borrowed if fields.get("policies") or role else maker.named
        return token

    def revoke(self, token, keep_children=False):
        if keep_children and not self.has_ended(token):
            # A batch token has its parent in its own record, which nobody can change.
            for child in (child for child in self.tokens if child.parent is token and not child.batch):
                child.parent = None
        token.revoked = True
