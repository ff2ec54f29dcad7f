"""Names use the words that an engineer of Vault, Kubernetes or Swift would search for. See CONTRIBUTING.md."""

import re
from collections.abc import Iterator

from gate.idioms import Finding

# Each pattern matches whole words of a name, in lower case and with blanks between them.
REPLACED: dict[str, str] = {
    r"revocation lists?|list (settings|signer)|published list": "CRL",
    r"offices?": "leader state",
    r"founders?|founding|remains": "bootstrap, earlier clusters",
    r"strangers?": "unauthenticated",
    r"patience|patient": "timeout",
    r"(?<!at )(most|least|fewest)(?! (recent(ly)?|significant))": "max, min",
    r"standard(?! (input|output|error|alphabet|extensions|tags|deviation))": "default",
    r"turns?(?! (on|off)\b)": "mutex, lock",
    r"doubt(s|ed|ful)?|unproven": "unverified",
    r"proofs?(?! of possession)|prove[dns]?": "verification, verify",
    r"mistakes?": "error, problem",
    r"(un)?answer(s|ed|ing)?": "response, respond",
    r"held": "locked, pending, frozen, current, granted",
}
ANY_REPLACED: re.Pattern[str] = re.compile(rf"\b({'|'.join(REPLACED)})\b")
# Vault's log format and the alphabet of RFC 4648 have this name.
ALLOWED_CASES: frozenset[str] = frozenset({"standard"})

NAME: str = r"`?([A-Za-z_]\w*)`?"
DECLARATION: re.Pattern[str] = re.compile(
    rf"\b(?:let|var|func|class|struct|enum|protocol|actor|typealias|associatedtype|for) {NAME}"
)
# Lists of names: enum cases, a tuple's variables, and the parameters of a closure.
CASES: re.Pattern[str] = re.compile(r"^\s*(?:indirect )?case (?!let |var |is )(\w.*)", re.MULTILINE)
PATTERN: re.Pattern[str] = re.compile(
    r"\b(?:let|var|for) \(([\w, ()]+)\)|\{\s*\(?(\w+(?:, \w+)*)\)? (?:in\b|throws|->)"
)
# Labels and parameters. Those of a call have been declared somewhere, too.
PARAMETER: re.Pattern[str] = re.compile(rf"[(,]\s*(?:{NAME} )?{NAME}:")


def words(name: str) -> str:
    return " ".join(re.findall(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+", name)).lower()


def declared_names(code: str) -> Iterator[tuple[int, str]]:
    for found in (*DECLARATION.finditer(code), *PARAMETER.finditer(code)):
        yield from ((found.start(found.lastindex or 0), name) for name in found.groups() if name)
    for found in PATTERN.finditer(code):
        yield from ((found.start(), name) for name in re.findall(r"\w+", found[1] or found[2]))
    for found in CASES.finditer(code):
        names = re.findall(r"(?:^|, )(\w+)", re.sub(r"\(.*?\)|:.*", "", found[1]))
        yield from ((found.start(1), name) for name in names if name not in ALLOWED_CASES)


def problems(code: str) -> Iterator[Finding]:
    """Takes the result of `code_only`, and gives offsets with advice."""
    for offset, name in sorted(set(declared_names(code))):
        if found := ANY_REPLACED.search(words(name)):
            usual = next(usual for pattern, usual in REPLACED.items() if re.match(rf"({pattern})\b", found[0]))
            yield offset, f'{name}: the usual word for "{found[0]}" is {usual}; see "Words" in CONTRIBUTING.md'
