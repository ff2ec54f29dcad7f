"""A read returns what a write accepted, as Vault returns it, and never a secret.

Each field of each subject is set, omitted, emptied and blanked, and a new object gets its empty value.
"""

import json
from contextlib import closing
from fnmatch import fnmatchcase
from pathlib import Path

import pytest

from .subjects import SUBJECTS
from .surroundings import surroundings
from .trials import ABSENT, BASE, FAILED, REFUSED, Trials, recorded

VAULT = recorded()


def known_differences():
    """(pattern of subjects, pattern of FIELD:STEP)"""
    entries = []
    for line in (Path(__file__).parent / "known-differences.txt").read_text().splitlines():
        if line and not line.startswith("#"):
            names, _, reason = line.partition("  # ")
            assert reason, line
            subjects, *patterns = names.split()
            entries += [(subjects, pattern if ":" in pattern else pattern + ":*") for pattern in patterns]
    return entries


def is_same(ours, theirs):
    """Go writes an empty list or map as null or as empty, depending on where it came from."""
    none = (None, [], {})
    return json.dumps(ours, sort_keys=True) == json.dumps(theirs, sort_keys=True) or (ours in none and theirs in none)


def step_difference(ours, theirs, our_base, their_base):
    """Empty if they agree. Members that only Coffer has do not count, nor do those that neither server changed."""
    # Vault responds with 500 to many mistakes of clients.
    theirs = REFUSED if theirs == FAILED else theirs
    if not isinstance(ours, dict) or not isinstance(theirs, dict):
        return None if ours == theirs else f"Vault {theirs}, Coffer {ours}"
    pairs = {key: ((our_base | ours).get(key, ABSENT), (their_base | theirs).get(key, ABSENT)) for key in ours | theirs}
    return "; ".join(
        f"{key}: Vault {json.dumps(vault)}, Coffer {json.dumps(coffer)}"
        for key, (coffer, vault) in pairs.items()
        if not is_same(coffer, vault) and (key in theirs or key in their_base)
    )


def differences(trials, fields):
    """{FIELD:STEP: description}"""
    base = fields[BASE]
    found = {
        f"{key}:base": f"Vault {json.dumps(value)}, Coffer {json.dumps(trials.base.get(key, ABSENT))}"
        for key, value in base.items()
        if not is_same(trials.base.get(key, ABSENT), value)
    }
    for name, theirs in fields.items():
        if name != BASE:
            for step, ours in trials.steps(name, theirs["value"], theirs["is_duration"]).items():
                if step in theirs and (difference := step_difference(ours, theirs[step], trials.base, base)):
                    found[f"{name}:{step}"] = difference
    return found


@pytest.fixture(scope="module")
def values(private_network):
    with surroundings() as made:
        yield made


@pytest.fixture(scope="module")
def server(values, module_servers):
    return module_servers.start(dev=True)


@pytest.mark.parametrize("subject", SUBJECTS, ids=lambda subject: subject.name)
def test_a_read_returns_what_vault_returns(server, values, subject):
    with closing(server.connection()) as connection, closing(Trials(connection, subject, values)) as trials:
        found = differences(trials, VAULT[subject.name])
    known = [pattern for subjects, pattern in known_differences() if fnmatchcase(subject.name, subjects)]
    problems = [f"{name}  {text}" for name, text in found.items() if not any(fnmatchcase(name, each) for each in known)]
    problems += [
        f"{each}  listed, but the same" for each in known if not any(fnmatchcase(name, each) for name in found)
    ]
    problems += [f"a secret is returned after a write of {fields}" for fields in trials.leaks]
    assert not problems, "\n" + "\n".join(f"{subject.name} {problem}" for problem in problems)


def test_each_known_difference_has_a_subject():
    names = [subject.name for subject in SUBJECTS]
    assert [entry for entry in known_differences() if not any(fnmatchcase(name, entry[0]) for name in names)] == []
