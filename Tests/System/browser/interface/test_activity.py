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
    for text in ("Login as", *REFUSED_POD):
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
