"""A `deny` that KV version 2 can never match is refused, whichever of the two comes second."""

import pytest

from .people import child, reads, rule

MEANT = 'needs "secret/data/payroll'


@pytest.mark.parametrize("path", ["secret/payroll", "/secret/payroll/*", "secret/payroll/{{identity.entity.id}}"])
@pytest.mark.parametrize("route", ["sys/policies/acl", "sys/policy"])
def test_the_policy_is_refused_with_the_rule_that_was_meant(root, route, path):
    text = rule("secret/*", "read") + "".join(rule(f"secret/x{n}", "read") for n in range(300)) + rule(path, "deny")
    root.is_refused("POST", f"{route}/most", {"policy": text}, 400, MEANT)
    assert root.answer("GET", f"{route}/most").status == 404


def test_a_policy_can_serve_both_versions(root):
    text = rule("secret/*", "read") + rule("secret/payroll", "deny") + rule("secret/data/payroll", "deny")
    root.write("sys/policies/acl/most", policy=text)
    assert reads(child(root, policies=["most"])) == {"small"}
    assert root.read("sys/policies/review")["findings"] == []
    root.write("sys/policies/acl/few", policy=rule("secret/*", "deny") + rule("secret/data/small", "read"))


def test_a_mount_cannot_lift_a_deny(root):
    root.write("sys/mounts/old", type="kv", options={"version": "1"})
    root.write("sys/policies/acl/most", policy=rule("old/payroll", "deny") + rule("new/payroll", "deny"))
    for path, fields in [
        ("sys/mounts/old/tune", {"options": {"version": "2"}}),
        ("sys/mounts/new", {"type": "kv-v2"}),
        ("sys/remount", {"from": "secret", "to": "new"}),
    ]:
        root.is_refused("POST", path, fields, 400, 'correct the policy "most" first')
    assert root.read("sys/mounts/old/tune")["options"] == {"version": "1"}
    assert "new/" not in root.read("sys/mounts")

    root.write("sys/policies/acl/most", policy=rule("old/payroll", "deny") + rule("old/data/payroll", "deny"))
    root.write("sys/mounts/old/tune", options={"version": "2"})


def test_a_tenant_cannot_lift_a_deny_from_above(root):
    root.write("sys/namespaces/shop")
    root.write("shop/sys/mounts/kv", type="kv", options={"version": "1"})
    root.write("sys/policies/acl/most", policy=rule("shop/kv/payroll", "deny"))
    answer = root.answer("POST", "shop/sys/mounts/kv/tune", {"options": {"version": "2"}})
    assert answer.status == 400 and "namespace above" in str(answer.json) and "payroll" not in str(answer.json)
