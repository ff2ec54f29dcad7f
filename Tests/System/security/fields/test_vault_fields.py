"""Each request field of Vault and OpenBao is implemented, refused, or listed as harmless.

So no restriction is dropped silently.
"""

import re
from fnmatch import fnmatchcase
from pathlib import Path

import pytest

from harness.client import Client

from .documents import request_fields
from .refused import REFUSED

HERE = Path(__file__).parent
# Their paths that a wider pattern serves here, or that have the fields of another route.
SERVED_BY = {
    "identity/alias": "identity/entity-alias",
    "identity/alias/id/{}": "identity/entity-alias/id/{}",
    "identity/persona": "identity/entity-alias",
    "identity/persona/id/{}": "identity/entity-alias/id/{}",
    "ldap/library/manage/{}/check-in": "ldap/library/manage/{}",
    "sys/auth/{}/tune": "sys/auth/{}",
    "sys/generate-root-token/attempt": "sys/generate-root/attempt",
    "sys/generate-root-token/update": "sys/generate-root/update",
    "sys/mounts/{}/tune": "sys/mounts/{}",
    "sys/namespaces/api-lock/unlock": "sys/namespaces/api-lock/unlock/{}",
    "sys/rotate/keyring/config": "sys/rotate/config",
    **{f"sys/rotate/root/{step}": f"sys/rekey/{step}" for step in ("init", "update", "verify")},
    **{f"sys/rotate/recovery/{step}": f"sys/rekey-recovery-key/{step}" for step in ("init", "update", "verify")},
    "transit/random": "transit/random/{}",
    "transit/random/{}/{}": "transit/random/{}",
    "transit/restore": "transit/restore/{}",
}
# A field whose help says this is declared, but not implemented.
WITHOUT_EFFECT = re.compile(r"(?i)^ignored|has no effect|for compatibility|returned, without effect")


def lines(name):
    return [line for line in (HERE / name).read_text().splitlines() if line and not line.startswith("#")]


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start(dev=True)
    return Client(server, server.root)


@pytest.fixture(scope="module")
def undeclared(root):
    """(path, field) for their fields that no route of Coffer declares with an effect."""
    offered, found = request_fields(root.request), set()
    for path, *names in map(str.split, lines("vault-fields.txt") + lines("openbao-fields.txt")):
        fields = offered.get(path) or offered.get(SERVED_BY.get(path), {})
        for name in names:
            if name not in fields or WITHOUT_EFFECT.search(fields[name].get("description", "")):
                found.add((path, name))
    return found


@pytest.fixture(scope="module")
def ignored(undeclared):
    """Those on which Coffer neither acts nor refuses."""
    return {field for field in undeclared if not any(covers(entry[:2], field) for entry in REFUSED)}


@pytest.fixture(scope="module")
def harmless():
    """(pattern of paths, pattern of fields)"""
    entries = []
    for line in lines("harmless-fields.txt"):
        fields, _, reason = line.partition("  # ")
        assert reason, line
        path, *names = fields.split()
        entries += [(path, name) for name in names]
    return entries


def covers(entry, field):
    return all(map(fnmatchcase, field, entry, strict=False))


def test_each_ignored_field_is_harmless(ignored, harmless):
    unlisted = sorted(" ".join(field) for field in ignored if not any(covers(entry, field) for entry in harmless))
    assert not unlisted, "\n".join(unlisted)


def test_the_list_has_only_fields_that_are_ignored(ignored, harmless):
    stale = [entry for entry in harmless if not any(covers(entry, field) for field in ignored)]
    assert not stale, "\n".join(map(" ".join, stale))


@pytest.mark.parametrize("entry", REFUSED, ids=lambda entry: f"{entry.paths} {entry.field}")
def test_a_restricting_value_is_refused_and_a_default_is_not(root, undeclared, entry):
    paths = sorted(field[0] for field in undeclared if covers(entry[:2], field) and "/cel/" not in field[0])
    assert paths
    for path in (path.replace("{}", "internal") for path in paths):
        for value in (*entry.restricting, *entry.defaults, "", None):
            answer = root.answer("POST", path, {entry.field: value})
            is_refused = answer.status == 400 and f'"{entry.field}" is not supported' in answer.json["errors"][0]
            assert is_refused == any(value is each for each in entry.restricting), (path, value, answer)


def test_no_field_of_theirs_is_taken_for_a_misspelt_one(root, ignored):
    for path, name in sorted(ignored):
        # One value is of the wrong type for each known field, so nothing is written.
        answer = root.answer("POST", path.replace("{}", "internal"), {name: {"a": [{}]}})
        assert "did you mean" not in str(answer.json), (path, name)


def test_a_refused_write_changes_nothing_and_one_with_defaults_works(root):
    rules = 'path "a" { capabilities = ["read"] }'
    root.is_refused("POST", "sys/policies/acl/brief", {"policy": rules, "ttl": "2s"}, 400, "not supported")
    assert root.answer("GET", "sys/policies/acl/brief").status == 404
    root.write("sys/policies/acl/brief", policy=rules, ttl=0, cas_required=False)
    assert root.read("sys/policies/acl/brief")["policy"] == rules


def test_a_secret_can_have_keys_with_these_names(root, undeclared):
    data = {entry.field: entry.restricting[0] for entry in REFUSED}
    root.write("kv/metadata/a", **data)
    assert root.read("kv/metadata/a") == data
