"""One name for each person, and what the server says before a change."""

import json
import random

import pytest

from browser.interface.terminal import run_pasted
from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from server.test_inventories import add_pki, rows

pytestmark = pytest.mark.independent
PATHS = ["secret/data/*", "secret/data/a", "secret/data/b/*", "secret/+/c"]


@pytest.fixture
def root(servers):
    server = servers.start(dev=True)
    return Client(server, server.root)


def user(root, method, name, policies=()):
    if f"{method}/" not in root.read("sys/auth"):
        root.write(f"sys/auth/{method}", type="userpass")
    root.write(f"auth/{method}/users/{name}", password="pa55", token_policies=list(policies))
    return root.login(f"auth/{method}/login/{name}", password="pa55")


def people(root):
    return {
        each["person"]: key for key, each in root.read("identity/entity/id?list=true&detailed=true")["key_info"].items()
    }


def test_commands_and_audit_entries_name_the_person_once(root, tmp_path):
    root.write("sys/audit/file", type="file", options={"file_path": str(tmp_path / "log")})
    root.write("sys/policies/acl/team", policy='path "*" { capabilities = ["read", "update"] }')
    user(root, "staff", "ann", ["team"]).login("auth/token/create", display_name="boss").read("sys/mounts")
    for command in ("policy who-can secret/data/a", "policy holders team"):
        [row] = [line for line in run_pasted(root, "coffer " + command).splitlines() if "ann" in line or "boss" in line]
        assert row.split()[:2] == ["entity", "ann"]
    assert "team" in run_pasted(root, "coffer policy effective ann")
    assert run_pasted(root, f"coffer audit query -path=sys/mounts {tmp_path}/log").split()[-2] == "ann"


def test_nobody_can_take_the_name_of_another(root):
    user(root, "staff", "ann")
    real = people(root)["ann"]
    user(root, "guests", "ann")
    assert [name.startswith("ann (entity_") for name in people(root)] == [True, True]
    root.write(f"identity/entity/id/{real}", name="ann")
    accessor = root.read("sys/auth")["guests/"]["accessor"]
    root.write("identity/entity-alias", name="\N{CYRILLIC SMALL LETTER A}nn", mount_accessor=accessor)
    assert {name: key for name, key in people(root).items() if "(entity_" not in name} == {"ann": real}


def test_a_preview_equals_the_effect_of_its_change(root):
    dice, names = random.Random(1), ["a", "b", "c"]

    def some(items):
        return dice.sample(items, dice.randrange(len(items) + 1))

    def policy():
        rules = [(path, some(["read", "update"]) or ["deny"]) for path in dice.sample(PATHS, 2)]
        return "\n".join(f'path "{path}" {{ capabilities = {json.dumps(allowed)} }}' for path, allowed in rules)

    def capabilities():
        found = {name: client.write("sys/capabilities-self", paths=PATHS) for name, client in clients.items()}
        return {(name, path, one) for name in found for path in PATHS for one in found[name][path] if one != "deny"}

    # The preview names paths that have a rule, and those at which two rules meet.
    root.write(
        "sys/policies/acl/base", policy="\n".join(f'path "{path}" {{ capabilities = ["list"] }}' for path in PATHS)
    )
    clients = {name: user(root, "staff", name, ["base", own]) for name, own in (("ann", "a"), ("bob", "b"))}
    inner, outer = (root.write("identity/group", name=name)["id"] for name in ("inner", "outer"))
    ids, changes = [key for _, key in sorted(people(root).items())], 0
    for _ in range(60):
        target = dice.choice([*names, inner, outer])
        if target in names:
            path, subject, fields = f"sys/policies/acl/{target}", {"name": target}, {"policy": policy()}
        else:
            path, subject = f"identity/group/id/{target}", {"group_id": target}
            fields = {
                "policies": some(names),
                "member_entity_ids": some(ids),
                "member_group_ids": some([inner] * (target == outer)),
            }
        rows = [row for row in root.write("sys/policies/preview", **subject, **fields)["holders"] if "person" in row]
        before = capabilities()
        root.write(path, **fields)
        after = capabilities()
        changes += before != after
        for part, effect in (("gains", after - before), ("loses", before - after)):
            assert effect == {
                (row["person"], rule["path"], one)
                for row in rows
                for rule in row[part]
                for one in rule["capabilities"]
                if rule["path"] in PATHS
            }
    assert changes > 20


def test_files_own_what_they_declare_or_would_prune(root):
    files = 'group "Leads" {}\nnamespace "team" {\n  group "admins" {}\n}'
    run_pasted(root, f"cd; echo '{files}' > a.hcl; coffer config apply -owner=git -prune a.hcl")
    ask, leads = "sys/internal/ui/owner?path=", "identity/group/id/" + root.read("identity/group/name/leads")["id"]
    assert root.read(ask + leads)["position"] == "a.hcl:1"
    assert root.read(f"team/{ask}identity/group/name/admins")["position"] == "a.hcl:3"
    assert root.read(ask + "identity/group/name/new") == {"owner": "git", "declared": False}
    assert root.read(ask + "sys/policies/acl/new") == {"owner": None}
    assert user(root, "staff", "ann").read(ask + leads) == {"owner": None}


@pytest.mark.parametrize(("status", "reason"), [(200, "its issuer is not a URL"), (403, "status 403")])
def test_a_reason_follows_the_error_and_lacks_the_body(root, status, reason):
    class Private(MockHandler):
        def do_GET(self):
            self.reply(status, b'{"issuer": "private words"}')

    root.write("sys/auth/oidc", type="oidc")
    with MockServer(Private) as other:
        printed = run_pasted(root, f"! coffer write auth/oidc/config oidc_discovery_url={other.url} 2>&1")
    assert "* error checking oidc discovery URL\n\nReason: cannot fetch" in printed
    assert reason in printed and "private" not in printed


def test_a_lease_names_the_person(root):
    add_pki(root)
    root.write("sys/policies/acl/team", policy='path "*" { capabilities = ["update"] }')
    user(root, "staff", "ann", ["team"]).write("pki/issue/web", common_name="a")
    assert [lease["person"] for lease in rows(root, "sys/leases/detailed").values()] == ["ann"]
