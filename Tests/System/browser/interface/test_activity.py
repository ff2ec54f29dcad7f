"""Activity says why a login was refused, and what a write has changed in a group or a person."""

import pytest

from harness import people
from harness.client import Client
from harness.issuer import Issuer

from . import contents
from .test_looks import Inspection

SEARCH = "Find a path, person or request ID"
REFUSED_POD = ("Service account name not authorized", "Role shop", "ServiceAccount shop/intern not verified")


@pytest.fixture
def look(person, pytestconfig):
    return Inspection(person, pytestconfig.getoption("pictures")).look_and_return


def refuse_a_pod(site):
    """The role admits another ServiceAccount. The method says so before it asks the cluster."""
    issuer = Issuer(site.server.folder)
    issuer.close()
    site.root.write("sys/auth/kubernetes", type="kubernetes")
    site.root.write("auth/kubernetes/config", kubernetes_host=site.server.url, disable_local_ca_jwt=True)
    site.root.write(
        "auth/kubernetes/role/shop", bound_service_account_names="shop", bound_service_account_namespaces="shop"
    )
    claims = {"kubernetes.io": {"namespace": "shop", "serviceaccount": {"name": "intern", "uid": "1"}}}
    token = issuer.token(sub="system:serviceaccount:shop:intern", **claims)
    Client(site.server).is_refused(
        "POST", "auth/kubernetes/login", {"role": "shop", "jwt": token}, error="not authorized"
    )


@pytest.mark.parametrize("has_log", [True, False], ids=["with-a-log", "without-a-log"])
def test_shows_why_a_pod_cannot_log_in(site, person, look, has_log):
    if has_log:
        contents.add_audit_log(site)
    refuse_a_pod(site)
    person.log_in(to="/ui/inventory/audit")
    for text in REFUSED_POD:
        person.await_text(text)
    look("refused-logins" if has_log else "refused-logins-without-log")
    person.press("Why?" if has_log else "auth/kubernetes/login")
    for text in ("Login as", "Who may log in", *REFUSED_POD):
        person.await_text(text)
    look("refused-login")
    person.call("POST", "/back", {})
    person.await_gone("Login as")
    person.press("shop")
    person.await_path("/ui/access/applications/kubernetes/shop")


def test_a_refused_request_leads_to_its_explanation(site, person):
    contents.add_audit_log(site)
    site.root.login("auth/token/create", policies=["default"]).is_refused("GET", "secret/data/payroll")
    person.log_in(to="/ui/inventory/audit")
    person.press("Why?")
    person.await_text("Not allowed to read secret/data/payroll")
    site.root.write("sys/policies/acl/auditor", policy='path "sys/audit-entries" { capabilities = ["update", "sudo"] }')
    person.log_in(site.root.login("auth/token/create", policies=["auditor"]).token, to="/ui/inventory/audit")
    person.await_text("tried to read secret/data/payroll")
    assert not person.has("Why?")


def test_names_the_members_and_policies_that_changed(site, person, look):
    root = site.root
    root.write("sys/auth/userpass", type="userpass")
    ann, bob = (people.person(root, name).entity for name in ("ann", "bob"))
    root.write("sys/auth/oidc", type="oidc")
    contents.add_audit_log(site)
    root.write("identity/group", name="admins", policies=["admin"], member_entity_ids=[bob])
    root.write("identity/group/name/admins", policies=["audit", "backup"], member_entity_ids=[ann])
    root.write(f"identity/entity/id/{bob}", disabled=True)
    root.write(f"identity/entity/id/{ann}", name="anne", policies=["billing"])
    root.write("identity/group/name/admins", member_entity_ids=[ann])
    person.log_in(to="/ui/inventory/audit")
    for sentence in (
        "created the group admins: added bob; added the policy admin",
        "changed the group admins: added ann; removed bob; added the policies audit, backup; removed the policy admin",
        "disabled the person bob",
        "changed the person anne: renamed from ann; added the policy billing",
        "saved the group admins without a change",
    ):
        person.await_text(sentence)
    look("activity-groups")
    Client(site.server).answer("POST", "auth/oidc/oidc/auth_url", {"redirect_uri": "https://example.com"})
    person.press("Show reads and logins")
    person.fill(SEARCH, "auth_url")
    person.await_text("a login at oidc/")


def sentences(person):
    return person.run("return [...document.querySelectorAll('.activity .sentence[title]')].map((one) => one.title)")


def test_a_change_is_found_by_each_name_and_in_each_history(site, person):
    root = site.root
    root.write("sys/auth/userpass", type="userpass")
    root.write("sys/auth/approle", type="approle")
    ann = people.person(root, "ann").entity
    contents.add_audit_log(site)
    for name in ("pay", "payroll"):
        root.write(f"sys/policies/acl/{name}", policy="# nothing")
        root.write(f"auth/approle/role/{name}", token_policies=name)
    group = root.write("identity/group", name="admins")["id"]
    root.write("identity/group", name="pay")
    by_id = f"identity/group/id/{group}"
    root.write(by_id, member_entity_ids=[ann], policies=["pay"])
    root.write(by_id, member_entity_ids=[], name="owners")
    change = "update " + by_id

    def shows(*expected):
        person.wait(f"Activity does not show {expected}", lambda: sentences(person) == list(expected))

    person.log_in(to="/ui/inventory/audit")
    for word, expected in [("ann", [change] * 2), ("ADMINS", [change, change, "update identity/group"])]:
        person.fill(SEARCH, word)
        shows(*expected)
    for page, about, expected in [
        (f"people/group/{group}", f"group:{group}", [change, change, "update identity/group"]),
        (f"people/{ann}", f"entity:{ann}", [change, change]),
        ("policies/pay", "policy:pay", [change, "update sys/policies/acl/pay"]),
        ("applications/approle/payroll", "role:approle/payroll", ["create auth/approle/role/payroll"]),
    ]:
        found = root.write("sys/audit-entries", about=[about], show="changes")["entries"]
        assert [f"{each['operation']} {each['path']}" for each in found] == expected
        person.follow("/ui/access/" + page)
        person.act("click", "Activity", "[role=tab]")
        shows(*expected)
    root.is_refused("POST", "sys/audit-entries", {"about": ["admins"]}, 400, "group:NAME")


def test_names_whose_request_was_decided(site, person):
    ann, bob = contents.add_on_call(site.root)
    contents.add_audit_log(site)
    first, second = (
        ann.request("POST", "sys/access/request/db-admin", {"reason": "incident"})["wrap_info"] for _ in range(2)
    )
    bob.write("sys/control-group/authorize", accessor=first["accessor"])
    bob.write("sys/control-group/deny", accessor=second["accessor"])
    ann.request("POST", "sys/wrapping/unwrap", {"token": first["token"]})
    person.log_in(to="/ui/inventory/audit")
    for sentence in (
        "ann requested the access db-admin",
        "bob approved the request of ann for the access db-admin",
        "bob denied or withdrew the request of ann for the access db-admin",
        "opened a one-time link or token",
    ):
        person.await_text(sentence)
    found = site.root.write("sys/audit-entries", search="ann authorize")["entries"]
    assert [each["changes"]["request_path"] for each in found] == ["sys/access/request/db-admin"]
