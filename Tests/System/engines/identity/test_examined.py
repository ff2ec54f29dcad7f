"""A report is complete only if it has examined everything, and a rule without effect gets a warning."""

import json

import pytest

from browser.interface.terminal import run_pasted
from harness.client import Client
from harness.people import person

from .test_giving import rule

pytestmark = pytest.mark.independent
ROLE = "auth/kubernetes/role/"
SHOP = {"bound_service_account_names": ["web"], "bound_service_account_namespaces": ["shop"]}
READS = [{"path": "kv/data/prod/*", "capabilities": ["read"]}]


@pytest.fixture
def root(server):
    root = Client(server, server.root)
    for method in ("userpass", "kubernetes"):
        root.write(f"sys/auth/{method}", type=method)
    root.write("sys/mounts/kv", type="kv", options={"version": "2"})
    root.write("sys/policies/acl/prod", policy=rule("kv/data/prod/*", "read"))
    return root


def preview(root, path, **data):
    return root.write("sys/policies/preview", changes=[{"path": path, "data": data}])


def test_what_a_person_has_left_in_the_namespaces_below_is_found_or_a_gap(root):
    root.write("sys/namespaces/shop")
    root.write("shop/sys/namespaces/inner")
    root.write("sys/policies/acl/all", policy=rule("*", "create", "read", "update", "sudo"))
    root.write("sys/policies/acl/asks", policy=rule("sys/policies/*", "read", "sudo"))
    ann, bob = person(root, "ann", "all"), person(root, "bob", "asks")
    effective, shares = f"sys/policies/effective/{ann.entity}", f"sys/wrapping/shares/entity/{ann.entity}"
    assert bob.read(effective)["complete"]
    orphan = ann.login("shop/inner/auth/token/create-orphan", policies=["default"])
    link = ann.request("POST", "shop/sys/wrapping/wrap", {"a": "1"}, [("X-Vault-Wrap-TTL", "1h")])["wrap_info"]["token"]
    ann.write("shop/sys/wrapping/shares", token=link)
    report, accessor = root.read(effective), orphan.read("auth/token/lookup-self")["accessor"]
    assert [(row["id"], row["namespace"]) for row in report["created_tokens"]] == [(accessor, "shop/inner/")]
    assert [text.split()[0] for text in report["unexamined"]] == ["Batch", "Wrapped"]
    limited = bob.read(effective)
    assert not limited["complete"] and accessor not in json.dumps(limited)
    assert len(root.request("DELETE", shares)["data"]["shares"]) == 1
    assert Client(root.server, link).answer("POST", "shop/sys/wrapping/unwrap").status >= 400
    root.write("sys/namespaces/api-lock/lock/shop")
    assert not root.read(effective)["complete"]


@pytest.mark.parametrize(
    ("name", "data", "admits", "effects"),
    [
        ("new", SHOP | {"token_policies": ["prod"]}, "new", ["gains"]),
        ("web", {"bound_service_account_namespaces": ["*"]}, "more", ["gains"]),
        ("web", {"bound_service_account_namespace_selector": '{"matchLabels":{"a":"b"}}'}, "more", ["gains"]),
        ("web", {"bound_service_account_names": ["api"]}, "others", ["gains", "loses"]),
        ("web", {"token_bound_cidrs": ["10.0.0.0/8"]}, "fewer", ["loses"]),
        ("web", SHOP | {"token_ttl": 60}, None, []),
    ],
)
def test_a_role_that_admits_others_gains_or_loses(root, name, data, admits, effects):
    root.write(ROLE + "web", token_policies="prod", **SHOP)
    answer = preview(root, ROLE + name, **data)
    found = [(row["name"], row["admits"], row["gains"], row["loses"]) for row in answer["holders"]]
    expected = [(name, admits, *(READS * (effect in effects) for effect in ("gains", "loses")))] if admits else []
    assert answer["complete"] and found == expected


def test_what_is_not_known_to_be_harmless_is_a_gap(root):
    ann = person(root, "ann")
    entity = f"identity/entity/id/{ann.entity}"
    root.write(ROLE + "web", **SHOP)
    assert preview(root, entity, name="ann", metadata={"team": "prod"})["complete"]
    root.write("sys/policies/acl/own", policy=rule("kv/data/{{identity.entity.metadata.team}}/*", "read"))
    for path, data in (
        (entity, {"metadata": {"team": "prod"}}),
        (entity, {"name": "boss"}),
        ("auth/userpass/users/ann/policies", {"policies": ["prod"]}),
        (ROLE + "web", {"alias_name_source": "serviceaccount_name"}),
        ("auth/kubernetes/config", {"kubernetes_host": "https://other"}),
        ("auth/token/roles/any", {"allowed_entity_aliases": ["*"]}),
        ("identity/entity-alias", {"name": "bob"}),
    ):
        assert not preview(root, path, **data)["complete"], (path, data)


def test_a_disabled_entity_gains_only_by_being_enabled(root):
    entity = f"identity/entity/id/{person(root, 'ann', 'prod').entity}"
    assert preview(root, entity, disabled=True)["holders"][0]["loses"] == READS
    root.write(entity, disabled=True)
    root.write("sys/policies/acl/more", policy=rule("kv/*", "read"))
    assert preview(root, entity, policies=["more"])["holders"] == []
    assert preview(root, entity, disabled=False)["holders"][0]["gains"] == READS


def test_a_preview_counts_what_the_route_requires(root):
    person(root, "ann", "prod")
    text = rule("kv/data/prod/*", "read") + rule("sys/audit", "read") + rule("sys/seal-status", "read")
    assert [
        row["gains"] for row in preview(root, "sys/policies/acl/prod", policy=text)["holders"] if row["gains"]
    ] == []


def test_a_plan_names_new_and_widened_roles(root):
    root.write(ROLE + "web", token_policies="prod", **SHOP)
    role = 'kubernetes_role "kubernetes" "%s" {\n bound_service_account_names = ["web"]\n'
    role += ' bound_service_account_namespaces = ["*"]\n token_policies = ["prod"]\n}\n'
    printed = run_pasted(root, f"cd; echo '{role % 'web'}{role % 'api'}' > a.hcl; coffer config plan a.hcl 2>&1")
    for line in ("role web in auth/kubernetes/ (admits more)", "role api in auth/kubernetes/ (new)"):
        assert f"{line}\n    gains read on kv/data/prod/*" in printed
    assert "incomplete" not in printed


def test_a_deny_without_data_is_refused_and_named_in_the_plan(root):
    text = "".join(rule(path, "deny") for path in ("kv/ops/*", "kv/data/hr/*", "kv/+/hr", "next/ops/*", "next/+/hr"))
    written = run_pasted(root, f"echo '{text}' | coffer policy write team - 2>&1 || echo status $?")
    assert written.count("protects nothing") == 1 and '"kv/data/ops/*"' in written and "status 2" in written
    files = f'policy "team" {{ policy = {json.dumps(text)} }}\nmount "next" {{ type = "kv-v2" }}'
    planned = run_pasted(root, f"cd; cat > a.hcl <<'END'\n{files}\nEND\ncoffer config plan a.hcl 2>&1")
    assert planned.count("protects nothing") == 2 and '"next/data/ops/*"' in planned


def test_the_audit_log_follows_a_renamed_entity(root, tmp_path):
    root.write("sys/audit/file", type="file", options={"file_path": str(tmp_path / "log")})
    ann = person(root, "ann")
    for name in ("ann", "anna"):
        root.write(f"identity/entity/id/{ann.entity}", name=name)
        ann.read("auth/token/lookup-self")
        assert json.loads((tmp_path / "log").read_text().splitlines()[-1])["auth"]["person"] == name


def test_the_journal_obeys_the_wrapping_rule_of_the_data(root):
    root.write("kv/data/db", data={"a": "1"})
    wrapped = 'path "kv/data/*" {\n capabilities = ["read", "update"]\n min_wrapping_ttl = 60\n}'
    root.write("sys/policies/acl/wrapped", policy=rule("kv/*", "read", "update") + wrapped)
    ann = person(root, "ann", "wrapped")
    ann.is_refused("GET", "kv/rotation-journal/db")
    assert ann.request("GET", "kv/rotation-journal/db", None, [("X-Vault-Wrap-TTL", "60")])["wrap_info"]
