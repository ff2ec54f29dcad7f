"""Forms of Swift that compile, but that readers of other Swift code stumble over."""

import re
from collections.abc import Iterator

from gate.swift_code import bodies, elements

Finding = tuple[int, str]

# A type, up to the `=` of a declaration. It can go on in the next line only before an arrow.
ANNOTATION: re.Pattern[str] = re.compile(r"\b(?:let|var) `?\w+`?: ((?:[^=\n{}]|\n(?=\s+->))+?) =\s+")
TYPED_CONDITION: re.Pattern[str] = re.compile(r"(?:\b(?:if|guard|while)|,)\s+((?:let|var) `?\w+`?): ")
# No brackets before the `=`, apart from subscripts, so assignments in closures do not count.
RETURNED_ASSIGNMENT: re.Pattern[str] = re.compile(r"\breturn (?:try )?[\w$.?!]+(?:\[[^]\n]*\][\w.?!]*)* [-+*/|&]?= ")
# A parenthesis that follows no name, and so is no call.
TUPLE: re.Pattern[str] = re.compile(r"(?<![\w\])>?!])\(")


def problems(code: str) -> Iterator[Finding]:
    """Takes the result of `code_only`, and gives offsets with advice."""
    yield from repeated_types(code)
    for found in RETURNED_ASSIGNMENT.finditer(code):
        yield found.start(), "assign first, then return: this reads like a mistyped =="
    yield from joined_statements(code)


def repeated_types(code: str) -> Iterator[Finding]:
    for start, end in bodies(code):
        conditions = [found.start(1) for found in TYPED_CONDITION.finditer(code, start, end)]
        for offset in conditions:
            yield offset, "leave the type out of this condition; if it is not inferred, use `as`"
        for found in ANNOTATION.finditer(code, start, end):
            name = re.escape(found[1].partition("<")[0])
            constructor = re.compile(rf"(?:try )?(?:{re.escape(found[1])}(?:\(| \{{)|{name}(?:<[^(\n]*>)?\()")
            if found.start() not in conditions and constructor.match(code, found.end()):
                yield found.start(), "the initialiser names the type: write `let x = T(…)` or `let x = T<U>(…)`"


def joined_statements(code: str) -> Iterator[Finding]:
    """A tuple is needed only if a value on the right reads a variable that an earlier one replaces, as in a swap."""
    for found in TUPLE.finditer(code):
        before = code[max(0, found.start() - 200) : found.start()]
        targets = elements(code, found.start())
        if len(targets) < 2 or re.search(r"\b(?:let|var) (?:\w+|\([\w, ]*\)): \Z|\bcase (?:let |var )?\Z", before):
            continue
        is_declaration = before.endswith(("let ", "var "))
        end = targets[-1][1] + 1
        if is_declaration and code.startswith(": (", end):
            end = elements(code, end + 2)[-1][1] + 1
        assignment = re.compile(r"\s+=\s+(?:try )?\(").match(code, end)
        values = elements(code, assignment.end() - 1) if assignment else []
        if len(values) != len(targets):
            continue
        names = [re.escape(code[start:end].strip()) for start, end in targets]
        is_swap = any(
            re.compile(rf"(?<![\w.]){name}(?![\w:])").search(code, values[index][1], values[-1][1])
            for index, name in enumerate(names)
        )
        if is_declaration or not is_swap:
            yield found.start(), "write one statement for each variable; a tuple is for a swap"
