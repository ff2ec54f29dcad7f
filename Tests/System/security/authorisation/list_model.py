"""The names in lists and scans a second time, from "List filters" in docs/reference/subjects/policies.md."""

from dataclasses import dataclass

from .model import Request, best, deciding, fault, priority

# Each template, with what it does.
TEMPLATES = {
    "{{ .path }}{{ .key }}": lambda path, key: path + key,
    '{{ .path | replace "/metadata/" "/data/" }}{{ .key }}': lambda path, key: (
        path.replace("/metadata/", "/data/") + key
    ),
    "kv/{{ .key }}": lambda path, key: "kv/" + key,
}


@dataclass(frozen=True)
class Filter:
    template: str
    # Of its policy.
    namespace: str


def closest(rules, folder):
    """The rule of a scan."""
    found = [best(rules, path, Request("scan", folder)) for path in (folder, folder.removesuffix("/"))]
    return max(filter(None, found), key=lambda rule: priority(rule.path), default=None)


class ListModel:
    """`filters` has those of a token by the paths of its merged `rules`. All paths are complete."""

    def __init__(self, rules, filters):
        self.rules, self.filters = rules, filters

    def rule(self, operation, path):
        return closest(self.rules, path) if operation == "scan" else deciding(self.rules, Request(operation, path))

    def allows(self, operation, path):
        return not fault(self.rule(operation, path), Request(operation, path))

    def filters_of(self, operation, folder):
        rule = self.rule("scan", folder)
        if rule and (rule.denies or not rule.capabilities & {"list", operation}):
            rule = self.rule("list", folder)
        return self.filters.get(rule.path, set()) if rule and not rule.denies else set()

    def is_denied(self, folder):
        return not self.allows("scan", folder) and not self.allows("list", folder)

    def passes(self, condition, folder, name):
        path = condition.namespace + TEMPLATES[condition.template](folder.removeprefix(condition.namespace), name)
        is_inside = path.startswith(Request("list", folder).namespace)
        return is_inside and self.allows("list" if name.endswith("/") else "read", path)

    def verdict(self, operation, folder, name):
        """Begins with "shown", or says why not."""
        starts = dict.fromkeys(self.filters_of(operation, folder), folder)
        for inner in (folder + name[: end + 1] for end, letter in enumerate(name[:-1]) if letter == "/"):
            if self.is_denied(inner):
                return "denied folder"
            for condition in self.filters_of("list", inner):
                starts.setdefault(condition, inner)
        for condition, start in starts.items():
            if not self.passes(condition, start, (folder + name).removeprefix(start)):
                return "filter" if start == folder else "filter of a subfolder"
        return "shown through a filter" if starts else "shown"
