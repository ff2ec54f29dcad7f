"""Giving never takes away, and what a person has left behind can be found."""

import json
import random

import pytest

from browser.interface.terminal import run_pasted
from harness.client import Client
from harness.issuer import Issuer
from harness.people import controlled_rule, open_requests, person

pytestmark = pytest.mark.independent
RULES = ["kv/*", "kv/a", "kv/a/*", "kv/a/b", "kv/+/b", "kv/+/key", "kv/c/*", "kv/c/{{identity.entity.name}}"]
PATHS = ["kv/a", "kv/a/b", "kv/a/key", "kv/a/other", "kv/c/b", "kv/c/key", "kv/c/ann", "kv/c/other", "kv/other"]
EFFECTS = ["gains", "loses", "lifted_denials", "lifted_approvals", "added_approvals"]


@pytest.fixture
def root(server):
    root = Client(server, server.root)
    root.write("sys/auth/userpass", type="userpass")
    root.write("sys/mounts/kv", type="kv")
    return root


def rule(path, *capabilities):
    return f'path "{path}" {{ capabilities = {json.dumps(capabilities)} }}\n'


def real_access(client):
    """For each path and capability that is not refused: whether it is `direct` or `held` for an approval."""
    found = {}
    for path in PATHS:
        for capability, method in (("read", "GET"), ("update", "POST")):
            answer = client.answer(method, path, {"a": "1"} if method == "POST" else None)
            assert answer.status in (200, 204, 403), answer
            if answer.status != 403:
                held = (answer.json or {}).get("wrap_info")
                found[path, capability] = "held" if held else "direct"
                if held:
                    Client(client.server, "root").write("auth/token/revoke-accessor", accessor=held["accessor"])
    return found


def predicted_access(row):
    return {
        (path, capability): "held" if capability in outcome["need_approval"] else "direct"
        for path, outcome in row["outcomes"].items()
        for capability in outcome["capabilities"]
    }


@pytest.mark.parametrize("seed", range(2))
def test_giving_and_removing_have_the_predicted_effect(root, seed):
    dice, ann = random.Random(seed), person(root, "ann")
    entity, given = f"identity/entity/id/{ann.entity}", 0
    root.write("identity/group", name="approvers", member_entity_ids=[person(root, "bob").entity])
    for path in PATHS:
        root.write(path, a="1")

    def random_rule(path):
        allowed = dice.choice([["deny"], ["read"], ["update"], ["read", "update"], None])
        return rule(path, *allowed) if allowed else controlled_rule(path, '"read", "update"')

    def preview(**fields):
        answer = root.write("sys/policies/preview", entity_id=ann.entity, paths=PATHS, **fields)
        assert answer["complete"], answer
        return answer

    for _ in range(20):
        for name in "abc":
            root.write(
                f"sys/policies/acl/{name}", policy="".join(map(random_rule, dice.sample(RULES, dice.randint(1, 2))))
            )
        root.write(entity, policies=["a", "b"])
        root.write("identity/group/name/team", policies=["c"], member_entity_ids=[ann.entity])
        before, target = real_access(ann), dice.choice(["kv/a", "kv/a/*", "kv/c/*", "kv/c/key", "kv/*"])
        plan = preview(give=rule(target, "read"))
        if plan["policy"]:
            given += 1
            root.write("sys/policies/acl/given", policy=plan["policy"])
            root.write(entity, policies=["a", "b", "given"])
            (row,), after = plan["holders"], real_access(ann)
            assert after == predicted_access(row)
            # Some changes cannot be expressed as a pure addition. The response must say so.
            if not any(row[effect] for effect in EFFECTS if effect != "gains"):
                assert before.items() <= after.items()
                assert {capability for _, capability in after.keys() - before.keys()} <= {"read"}
        if not any(plan["exceptions"].values()):
            covered = [path for path in PATHS if path == target or target[-1] == "*" and path.startswith(target[:-1])]
            assert {real_access(ann).get((path, "read")) for path in covered} == {"direct"}

        path, fields = dice.choice(
            [(entity, {"policies": ["a"]}), ("identity/group/name/team", {"member_entity_ids": []})]
        )
        before, (row,) = real_access(ann), preview(changes=[{"path": path, "data": fields}])["holders"]
        root.write(path, **fields)
        after = real_access(ann)
        assert after == predicted_access(row)
        assert row["gains"] or after.keys() <= before.keys()
        assert row["loses"] or before.keys() <= after.keys()
        assert row["lifted_approvals"] or not any(before.get(key) == "held" != how for key, how in after.items())
    assert given > 4


def test_giving_warns_of_hidden_temporary_access_and_outlasts_other_sources(root):
    ann = person(root, "ann")
    root.write("sys/policies/acl/wide", policy=rule("kv/*", "read", "update"))
    root.write("sys/policies/acl/team", policy=rule("kv/c/*", "read"))
    root.write("identity/group", name="on-call", policies=["team"], member_entity_ids=[ann.entity])
    root.write("sys/access/roles/incident", policies=["wide"], requester_groups=["on-call"], approvals=0)
    plan = root.write(
        "sys/policies/preview", entity_id=ann.entity, give=rule("kv/a/*", "read") + rule("kv/c/*", "read")
    )
    assert plan["holders"][0]["loses"] == [{"path": "kv/a/*", "capabilities": ["update"]}]
    assert "kv/c/*" in plan["policy"]


@pytest.mark.parametrize("kind", ["group", "role"])
def test_giving_to_a_group_or_role_keeps_its_denials(root, kind):
    root.write("sys/policies/acl/never", policy=rule("kv/+/key", "deny"))
    root.write("sys/auth/approle", type="approle")
    root.write("auth/approle/role/job", token_policies="never")
    group = root.write("identity/group", name="team", policies=["never"])["id"]
    holder = {"group": f"identity/group/id/{group}", "role": "auth/approle/role/job"}[kind]
    plan = root.write("sys/policies/preview", holder=holder, give=rule("kv/a/*", "read"))
    (row,) = plan["holders"]
    assert (row["path"], row["gains"][0]["path"], row["lifted_denials"]) == (holder, "kv/a/*", [])
    assert [one["path"] for one in plan["repeated"]] == ["kv/a/key"]
    for fields in ({"holder": holder + "x", "give": rule("kv/a", "read")}, {"holder": holder}):
        assert root.answer("POST", "sys/policies/preview", fields).status == 400


def test_a_preview_names_no_path_of_a_policy_that_the_caller_may_not_read(root):
    root.write("sys/policies/acl/private", policy=rule("kv/merger-with-acme", "read"))
    root.write("sys/policies/acl/asks", policy=rule("sys/policies/preview", "update", "sudo"))
    ann, bob = person(root, "ann"), person(root, "bob", "asks")
    changes = [{"path": f"identity/entity/id/{ann.entity}", "data": {"policies": ["private"]}}]
    (row,) = bob.write("sys/policies/preview", changes=changes)["holders"]
    assert row["gains"] == [{"path": "", "capabilities": ["read"], "hidden": True}]


def test_a_plan_says_who_gains_and_goes_on_without_the_right_to_ask(root):
    root.write("sys/policies/acl/team", policy=rule("kv/*", "read") + rule("kv/key", "deny"))
    root.write("sys/policies/acl/plans", policy=rule("*", "read", "list", "sudo"))
    person(root, "ann", "team")
    plan = f"""cd; echo 'policy "team" {{ policy = {json.dumps(rule("kv/*", "read").strip())} }}' > a.hcl
      coffer config plan a.hcl 2>&1 || true"""
    assert "entity ann\n    is no longer denied read on kv/key" in run_pasted(root, plan)
    printed = run_pasted(person(root, "bob", "plans"), plan)
    assert "does not show who gains and who loses" in printed and "1 to change" in printed


def test_orphans_and_share_links_of_a_person_are_found(root):
    root.write("sys/policies/acl/creates", policy=rule("auth/token/create-orphan", "update"))
    ann = person(root, "ann", "creates")
    grandchild = ann.login("auth/token/create-orphan").login("auth/token/create-orphan")
    link = grandchild.request("POST", "sys/wrapping/wrap", {"a": "1"}, [("X-Vault-Wrap-TTL", "1h")])["wrap_info"][
        "token"
    ]
    grandchild.write("sys/wrapping/shares", token=link, description="kv/a")
    created = root.read(f"sys/policies/effective/{ann.entity}")["created_tokens"]
    assert len(created) == 2 and grandchild.read("auth/token/lookup-self")["accessor"] in [row["id"] for row in created]
    shares = f"sys/wrapping/shares/entity/{ann.entity}"
    assert [share["description"] for share in root.read(shares)["shares"]] == ["kv/a"]
    root.request("DELETE", shares)
    assert Client(root.server, link).answer("POST", "sys/wrapping/unwrap").status >= 400


def test_the_search_for_a_value_opens_no_approval_and_reads_for_nobody(root, tmp_path):
    for name in ("a", "guarded"):
        root.write(f"kv/{name}", password="leaked-value")
    policy = rule("kv/*", "read") + controlled_rule("kv/guarded") + rule("sys/internal/find-values", "update", "sudo")
    root.write("sys/policies/acl/searches", policy=policy)
    ann = person(root, "ann", "searches")
    root.write("sys/audit/file", type="file", options={"file_path": str(tmp_path / "log")})
    found = ann.write("sys/internal/find-values", values=["leaked-value"])
    assert found == {"places": [{"secret": "kv/a", "field": "password"}], "unread": 1, "complete": True}
    paths = {json.loads(line)["request"]["path"] for line in (tmp_path / "log").read_text().splitlines()}
    assert not {"kv/a", "kv/guarded"} & paths and open_requests(ann) == []


def test_only_a_token_that_fails_for_its_groups_ends_memberships(root, tmp_path, request):
    issuer = Issuer(tmp_path)
    request.addfinalizer(issuer.close)
    root.write("sys/auth/jwt", type="jwt")
    root.write("auth/jwt/config", jwks_url=issuer.url + "/keys")
    role = {"role_type": "jwt", "user_claim": "sub", "bound_audiences": "coffer"}
    root.write("auth/jwt/role/staff", **role, groups_claim="groups", bound_claims={"groups": "staff", "tenant": "acme"})
    root.write("auth/jwt/role/other", **role, groups_claim="teams", bound_claims={"teams": "builders"})
    group = root.write("identity/group", name="staff", type="external")["id"]
    root.write(
        "identity/group-alias",
        name="staff",
        canonical_id=group,
        mount_accessor=root.read("sys/auth")["jwt/"]["accessor"],
    )

    def is_member_after(role, **claims):
        root.answer("POST", "auth/jwt/login", {"role": role, "jwt": issuer.token(sub="ann", aud="coffer", **claims)})
        return bool(root.read(f"identity/group/id/{group}")["member_entity_ids"])

    assert is_member_after("staff", groups=["staff"], tenant="acme")
    assert is_member_after("staff", groups=["guests"], tenant="another")
    assert is_member_after("other", teams=["guests"])
    assert not is_member_after("staff", groups=["guests"], tenant="acme")
