"""The chart's template with the rights of the operator, made of what `coffer kubernetes manifests` prints."""

import re
import textwrap
from collections.abc import Callable

from .program import Program

PATH = "Deploy/Helm/coffer/templates/operator/_rules.tpl"
HEAD = "{{/* `make reference` writes this file from OperatorRights.swift. Do not edit it. */}}\n"
ALL_FLAGS = ["-injected-workloads", "-replace-missing-agents"]
# A rule that is absent with these flags has this condition in the chart. The first one that fits counts.
CONDITIONS = {
    'include "coffer.operator.serves" (dict "root" . "family" "vso")': ["-serve=eso", *ALL_FLAGS],
    'include "coffer.operator.serves" (dict "root" . "family" "eso")': ["-serve=vso", *ALL_FLAGS],
    'include "coffer.replacesMissingAgents" .': ["-injected-workloads"],
    'include "coffer.looksAfterAgents" .': [],
}


def role(program: Program, name: str, flags: list[str]) -> str:
    """The text of its rules."""
    printed = program.output("kubernetes", "manifests", *flags)
    pattern = rf"Role\nmetadata:\n  name: {name}\n(?:  .*\n)?rules:\n((?:  .*\n)+)"
    return textwrap.dedent(re.findall(pattern, printed)[0])


def rules(text: str) -> list[str]:
    """Each with its comment."""
    return re.findall(r"(?:#.*\n)+-.*\n(?: .*\n)+", text)


def definition(name: str, parts: Callable[[list[str]], list[str]]) -> str:
    """`parts` gives the pieces of the rules for some flags."""
    absent = {condition: set(parts(ALL_FLAGS)) - set(parts(flags)) for condition, flags in CONDITIONS.items()}
    text, opened = f'\n{{{{- define "coffer.operator.{name}" }}}}\n', ""
    for part in [*parts(ALL_FLAGS), ""]:
        condition = next((each for each, pieces in absent.items() if part in pieces), "")
        if condition != opened:
            text += ("{{- end }}\n" if opened else "") + (f"{{{{- if {condition} }}}}\n" if condition else "")
        text, opened = text + part, condition
    return text + "{{- end }}\n"


def source(program: Program) -> str:
    def in_namespaces(flags: list[str]) -> list[str]:
        families = [] if flags[:1] in (["-serve=vso"], ["-serve=eso"]) else ["-serve=vso", "-serve=eso"]
        return rules(role(program, "coffer-operator", ["-namespace=shop", *families, *flags]))

    def in_cluster(flags: list[str]) -> list[str]:
        everywhere = in_namespaces(flags)
        return [rule for rule in rules(role(program, "coffer-operator", flags)) if rule not in everywhere]

    def lines(name: str) -> Callable[[list[str]], list[str]]:
        return lambda flags: role(program, name, flags).splitlines(keepends=True)

    return (
        HEAD
        + definition("rulesInNamespaces", in_namespaces)
        + definition("rulesInCluster", in_cluster)
        + definition("rulesForLeader", lines("coffer-operator-leader"))
        + definition("rulesForDefinitions", lines("coffer-operator-definitions"))
    )
