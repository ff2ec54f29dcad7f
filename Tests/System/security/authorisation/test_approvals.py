"""Histories of tenants in which rules have factors, and people approve, deny and unwrap between the changes."""

import collections
import contextlib
import re
from dataclasses import replace

import pytest

from harness.client import Client

from .approval_model import Factor, Held, factors_of
from .histories import HERE, PEOPLE, POLICIES, History
from .model import NAMESPACE, Request, Token
from .tenants import NAMESPACES, TenantHistory, prepare_tenants
from .test_model import SEED, cluster_of_two, too_rare

KINDS = ["allowed", "denied", "held", "a factor from above", "several factors", "authorize: 200", "authorize: 403"]
KINDS += ["deny: 204", "deny: 403", "too early", "performed"]
RARE_KINDS = ["the right has ended", "outdated"]


class ApprovalHistory(TenantHistory):
    def populate(self):
        super().populate()
        self.open, self.people = [], []
        for entity in self.world.entities:
            fields = {"policies": POLICIES[:1], "entity_alias": entity.name, "no_default_policy": True}
            auth = self.change("POST", f"{entity.namespace}auth/token/create/person", **fields)["auth"]
            self.people.append(Token(POLICIES[:1], entity=entity, namespace=entity.namespace, id=auth["client_token"]))

    def write_policy(self, name=None):
        name = name or self.random.choice(NAMESPACES) + self.random.choice(POLICIES)
        self.author = re.match(NAMESPACE, name)[0]
        super().write_policy(name)

    def rule(self):
        rule = super().rule()
        for _ in range(0 if rule.denies else self.random.choice([0, 1, 1, 1, 2])):
            controlled = frozenset(self.some(sorted(rule.capabilities), 1, 4) if self.chance(0.4) else [])
            groups = frozenset(self.some(PEOPLE[:2], 1, 2))
            rule.factors += (Factor(self.author, groups, 2 if self.chance(0.15) else 1, controlled),)
        return rule

    def post(self, path, token, **fields):
        return self.connections[self.random.choice(self.nodes), HERE].request("POST", "/v1/" + path, fields, (), token)

    def as_of_now(self, request):
        if request.operation not in ("write", "create", "update"):
            return request
        return replace(request, operation="update" if request.path in self.stored else "create")

    def note_effect(self, request):
        if request.operation in ("create", "update"):
            self.stored.add(request.path)
        elif request.operation == "delete":
            self.stored.discard(request.path)

    def request(self, token=None):
        if len(self.open) < 6:
            self.ask(token or self.token())
        if self.open and self.chance(0.5):
            self.random.choices([self.decide, self.unwrap], [3, 2])[0](self.random.choice(self.open))

    def ask(self, token):
        path = self.random.choice(list(self.area.paths))
        operation = self.random.choice(self.area.paths[path])
        fields = self.parameters() if operation == "write" else {}
        request = self.as_of_now(Request(operation, self.namespace_for(token) + path, fields))
        verdict, node = self.world.ask(token, request), self.random.choice(self.nodes)
        factors = factors_of(self.world, token, request) if verdict.allowed else {}
        answer = History.send(self, node, token, request)
        found = "held" if "x-coffer-approval" in answer.headers else "denied" if answer.status == 403 else "allowed"
        self.verdicts[found] += 1
        if found != ("held" if factors else "allowed" if verdict.allowed else "denied"):
            self.disagree(node, token, request, verdict, answer)
        elif factors:
            self.open.append(Held(token, request, factors, answer.json["wrap_info"]))
            self.verdicts["a factor from above"] += any(factor.namespace != request.namespace for factor in factors)
            self.verdicts["several factors"] += len(factors) > 1
        elif verdict.allowed:
            self.note_effect(request)

    def decide(self, held):
        members = [person for person in self.people if held.may_approve(self.world, person.entity)]
        own = [person for person in self.people if person.entity is held.token.entity]
        person = self.random.choice((members or own) if self.chance(0.75) else self.people)
        action = "deny" if self.chance(0.1 if members else 0.6) else "authorize"
        path = f"{held.request.namespace}sys/control-group/{action}"
        is_stopped = self.world.ask(person, Request("update", path)).reason in ("deny", "disabled entity")
        is_entitled = person in members + own * (action == "deny") and not is_stopped
        answer = self.post(path, person.id, accessor=held.wrap_info["accessor"])
        assert answer.status in ((200, 204) if is_entitled else (403,)), f"{self.name}: {held}, {person}: {answer}"
        self.verdicts[f"{action}: {answer.status}"] += 1
        if is_entitled and action == "deny":
            self.close(held)
        elif is_entitled:
            held.approvers.add(person.entity)
            assert answer.json["data"]["approved"] == held.meets(self.world, held.factors), f"{self.name}: {held}"

    def unwrap(self, held):
        if self.chance(0.3):
            self.write_policy(self.random.choice(sorted(self.world.policies_of(held.token))))
        request = self.as_of_now(held.request)
        expected = held.unwrapping(self.world, request)
        answer = self.post("sys/wrapping/unwrap", held.wrap_info["token"])
        statuses = {"performed": (200, 204, 404), "the right has ended": (403,)}.get(expected, (400,))
        assert answer.status in statuses, f"{self.name}: {held} is {expected}: {answer}"
        assert (b"further approval" in answer.body) == (expected == "too early"), f"{self.name}: {held}: {answer}"
        self.verdicts[expected] += 1
        if expected == "performed":
            self.note_effect(request)
            self.close(held)

    def close(self, held):
        self.open.remove(held)
        assert self.post("sys/wrapping/unwrap", held.wrap_info["token"]).status == 400, f"{self.name}: {held}"


def compare(nodes, seeds, steps):
    admin, verdicts = Client(nodes["leader"], nodes["leader"].root), collections.Counter()
    prepare_tenants(admin)
    with contextlib.ExitStack() as stack:
        connections = {
            (name, HERE): stack.enter_context(contextlib.closing(node.connection())) for name, node in nodes.items()
        }
        for seed in range(SEED, SEED + seeds):
            for area in ("kv", "folders", "templates", "tokens"):
                disagreements = ApprovalHistory(seed, area, admin, connections, verdicts).run(steps)
                assert not disagreements, disagreements[0]
    print(verdicts)
    return verdicts


def test_approvals_agree_with_the_model(server):
    assert not too_rare(compare({"leader": server}, seeds=1, steps=200), KINDS, 3)


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_approvals_on_a_leader_and_a_standby_agree_with_the_model(servers):
    assert not too_rare(compare(cluster_of_two(servers), seeds=2, steps=500), KINDS + RARE_KINDS, 1)
