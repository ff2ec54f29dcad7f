"""Control groups a second time, from docs/reference/subjects/approvals.md. See model.py."""

import json
from dataclasses import dataclass, field

from .model import EXACT, NEEDS_SUDO, Request, Token, best, deciding, priority, rank


@dataclass(frozen=True)
class Factor:
    namespace: str
    groups: frozenset
    approvals: int
    # Empty for all capabilities.
    controlled: frozenset

    def __str__(self):
        identity = f"identity {{ group_names = {json.dumps(sorted(self.groups))}, approvals = {self.approvals} }}"
        return f'factor "f" {{\n controlled_capabilities = {json.dumps(sorted(self.controlled))}\n {identity}\n}}'

    def covers(self, other):
        return self.namespace == other.namespace and self.groups <= other.groups and self.approvals >= other.approvals


def factors_of(world, token, request):
    """For a request that the rules allow: each factor that applies, with the groups that have its names now."""
    rules = world.rules_of(token)
    rule = deciding(rules, request)
    factors = rule.factors
    if request.operation == "list" and priority(rule.path) != EXACT:
        folder = best(rules, request.path, request)
        if folder and rank(folder, request) > rank(rule, request):
            factors += folder.factors
    needed = {request.operation, *["sudo"] * (request.relative in NEEDS_SUDO)}
    return {
        factor: [group for group in world.groups if group.namespace == factor.namespace and group.name in factor.groups]
        for factor in factors
        if not factor.controlled or factor.controlled & needed
    }


@dataclass(eq=False)
class Held:
    token: Token
    request: Request
    factors: dict
    wrap_info: dict
    approvers: set = field(default_factory=set)

    def is_member(self, world, entity, groups):
        is_other = entity is not self.token.entity
        return is_other and not entity.disabled and any(group in groups for group in world.groups_of(entity))

    def may_approve(self, world, entity):
        return any(self.is_member(world, entity, groups) for groups in self.factors.values())

    def meets(self, world, factors):
        counted = [entity for entity in self.approvers if self.may_approve(world, entity)]
        return all(
            sum(self.is_member(world, entity, groups) for entity in counted) >= factor.approvals
            for factor, groups in factors.items()
        )

    def unwrapping(self, world, request):
        """What happens. `request` has the operation of this moment."""
        if not self.meets(world, self.factors):
            return "too early"
        if not world.ask(self.token, request).allowed:
            return "the right has ended"
        current = factors_of(world, self.token, request).items()
        added = {factor: groups for factor, groups in current if not any(old.covers(factor) for old in self.factors)}
        overwrites = (self.request.operation, request.operation) == ("create", "update")
        return "outdated" if overwrites or not self.meets(world, added) else "performed"
