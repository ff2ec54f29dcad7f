"""A rule for KV version 2 that lacks data/ gets a warning wherever people write or examine policies."""

import json
import re

import pytest

from harness.client import Client

from .test_command_line import holder
from .test_hints import rule

USER = "{{identity.entity.name}}"
AREAS = [
    "data",
    "metadata",
    "subkeys",
    "delete",
    "undelete",
    "destroy",
    "field-changes",
    "rotation",
    "rotation-status",
    "rotation-journal",
]
# The rules without effect, with the path that each one needs.
WRONG = [
    ("secret/shop/*", "read", "secret/data/shop/*"),
    ("secret/ops/db", "delete", "secret/data/ops/db"),
    ("secret/names/*", "list", "secret/metadata/names/*"),
    ("secret/config/app", "read", "secret/data/config/app"),
    ("secret/a/data/*", "read", "secret/data/a/data/*"),
    (f"secret/{USER}/*", "read", f"secret/data/{USER}/*"),
    ("team/data/shop/*", "read", "team/data/data/shop/*"),
    ("child/kv/shop/*", "read", "child/kv/data/shop/*"),
    ("secret/wide/x/*", "update", "secret/data/wide/x/*"),
]
RIGHT = [
    *["plain/shop/*", "secret/*", "secret/", "secret/+/hr/*", "secret/config", "secret/ages/", "secret/da*", "team/*"],
    *["team/data/data/a", "child/kv/data/a", "absent/shop/*", "sys/mounts", "+/shop/*"],
    *[f"secret/{area}/other/*" for area in AREAS],
    *["secret/both/*", "secret/data/both/*", "secret/wide/y/*", "secret/data/wide/*"],
]


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start(dev=True)
    root = Client(server, server.root)
    root.write("sys/namespaces/child")
    root.write("sys/mounts/plain", type="kv")
    for path in ("sys/mounts/team/data", "child/sys/mounts/kv"):
        root.write(path, type="kv", options={"version": "2"})
    return root


POLICIES = {
    "wrong": "".join(rule(path, capability) for path, capability, _ in WRONG) + rule("secret/data/wide/*", "read"),
    "right": "".join(rule(path, "read") for path in RIGHT),
    # Without `secret/*`, only the twins excuse these grants.
    "twins": "".join(rule(path, "read") for path in RIGHT[-4:]),
    "areas": "".join(rule(path, "deny") for path in RIGHT[:-4]),
}


def needed(text):
    return sorted(re.findall(r'nothing: KV version 2 needs "([^"]+)"', text))


def test_write_doctor_and_plan_agree(terminal):
    expected = sorted(path for _, _, path in WRONG)
    for name, text in POLICIES.items():
        terminal.put("policy.txt", text)
        done = terminal.run("policy", "write", name, "policy.txt")
        assert needed(done.stderr) == (expected if name == "wrong" else []), name
        assert done.stdout == f"Success! Uploaded policy: {name}\n"
    doctor = terminal.run("doctor").stdout
    assert needed(doctor) == expected and "[warning] policies: wrong, line 1, secret/shop/*: This rule grants" in doctor
    files = "".join(f'policy "{name}" {{ policy = {json.dumps(text)} }}\n' for name, text in POLICIES.items())
    terminal.put("main.hcl", files)
    assert needed(terminal.run("config", "plan", "main.hcl").stderr) == expected
    terminal.put("main.hcl", files + 'mount "absent" { type = "kv-v2" }')
    planned = needed(terminal.run("config", "plan", "main.hcl").stderr)
    assert planned == sorted([*expected, "absent/data/shop/*", "absent/data/shop/*"])


def test_the_response_to_a_write_stays_short_and_empty(root, terminal):
    text = "".join(rule(f"secret/app{number}/*", "read") for number in range(100))
    assert root.write("sys/policies/acl/many", policy=text) is None
    terminal.put("many.txt", text)
    errors = terminal.run("policy", "write", "many", "many.txt").stderr
    assert "grants nothing" in errors.splitlines()[0] and "further rules lack data/" in errors and len(errors) < 2200
    terminal.run("policy", "delete", "many")


def test_a_hidden_mount_stays_hidden(root, terminal):
    terminal.put("policy.txt", rule("secret/shop/*", "read"))
    writes = rule("sys/policies/acl/*", "create", "update")
    for text, expected in [(writes, []), (writes + rule("sys/mounts", "read"), ["secret/data/shop/*"])]:
        done = terminal.run("policy", "write", "hidden", "policy.txt", who=holder(root, text))
        assert needed(done.stderr) == expected
    terminal.run("policy", "delete", "hidden")


@pytest.mark.parametrize(
    ("rules", "path", "verdict", "says"),
    [
        ({"secret/shop/*": "read"}, "secret/shop/db", "Allowed", '"secret/data/shop/db"'),
        ({"secret/shop/*": "read"}, "secret/data/shop/db", "Denied", '"secret/data/shop/*"'),
        ({"child/kv/shop/*": "read"}, "child/kv/shop/db", "Allowed", "kv/data/shop/db"),
        ({"secret/shop/*": "read", "secret/data/shop/*": "read"}, "secret/data/shop/db", "Allowed", ""),
        ({"secret/shop/*": "read", "secret/data/shop/*": "create"}, "secret/data/shop/db", "Denied", ""),
        ({"plain/shop/*": "read"}, "plain/shop/db", "Allowed", ""),
    ],
)
def test_an_explanation_warns_whatever_its_verdict(root, terminal, rules, path, verdict, says):
    root.write("sys/policies/acl/asked", policy="".join(rule(*pair) for pair in rules.items()))
    done = terminal.run("policy", "explain", "-policy=asked", "read", path)
    terminal.run("policy", "delete", "asked")
    assert done.stdout.startswith(verdict) and says in done.stdout and ("version 2" in done.stdout) == bool(says)
