"""The checklist leads from the root token to an administrator's login, and revokes it only if nothing is lost."""

import time

import pytest

from harness import people
from harness.client import Client

from .test_keyboard import ENTER
from .test_looks import Inspection

REVOKE = "Revoke the root token"
LATER = "This is offered when the steps above are done"
EVERYTHING = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }'


def works(client):
    return client.answer("GET", "auth/token/lookup-self").status == 200


def prepare(root):
    """An administrator and an emergency access, as the command line makes them."""
    root.write("sys/auth/userpass", type="userpass")
    root.write("sys/policies/acl/admin", policy=EVERYTHING)
    root.write("sys/emergency-access/safe", policies=["admin"])
    return people.person(root, "olga", "admin")


def begin(person, root):
    person.log_in(root.token)
    person.press("Log in as the administrator")
    person.element("Log in")


def await_no_offer(person):
    person.await_text(LATER)
    assert not person.has(REVOKE)


@pytest.fixture
def look(person, pytestconfig):
    return Inspection(person, pytestconfig.getoption("pictures")).look_and_return


def test_leads_from_the_root_token_to_its_revocation(site, person, look):
    other = site.root.login("auth/token/create-orphan", policies=["root"])
    person.log_in()
    await_no_offer(person)
    look("root-steps")
    person.press("Get a login of your own")
    person.fill("Username", "olga" + ENTER)
    password = person.value("Password")
    person.confirm("Close")
    person.await_text("Checked: olga administers this server")
    assert person.run("return document.querySelector('.toast.warning')") is None
    person.confirm("Close")
    person.press("Set up emergency access")
    person.confirm("Create the code")
    person.await_text("Checked: the emergency access is ready")
    look("root-emergency")
    code = person.value("Code")
    person.confirm("Close")
    await_no_offer(person)
    person.press("Log in as the administrator")
    person.fill("Username", "olga")
    person.fill("Password", password + ENTER)
    person.element("Turn on the audit log")
    person.press(REVOKE)
    person.element("Revoke")
    look("root-revocation")
    assert works(site.root)
    person.confirm("Revoke")
    person.await_text("Checked: the root token no longer works")
    assert not works(site.root) and works(other)
    person.confirm("Close")
    person.await_gone("Replace the root token")
    for client in (
        Client(site.server).login("auth/userpass/login/olga", password=password),
        Client(site.server).login("sys/emergency-login", code=code),
    ):
        client.write("sys/auth/new", type="approle")
        client.request("DELETE", "sys/auth/new")


def test_appoints_somebody_who_has_a_login(site, person):
    site.root.write("sys/auth/userpass", type="userpass")
    ann = people.person(site.root, "ann")
    person.log_in()
    person.press("Get a login of your own")
    person.choose("Person", "ann")
    person.confirm("Appoint")
    person.await_text("Checked: ann administers this server")
    ann.write("sys/auth/new", type="approle")


def test_offers_no_revocation_without_an_administrator_and_a_way_back_in(site, person):
    root = site.root
    olga = prepare(root)
    begin(person, root)
    for client in (people.person(root, "ann"), root.login("auth/token/create-orphan", policies=["admin"])):
        person.log_in(client.token)
        person.await_text("Open work")
        assert REVOKE not in person.text
    Client(site.server).login(
        "sys/emergency-login", code=root.write("sys/emergency-access/safe", policies=["admin"])["code"]
    )
    root.write("sys/emergency-access/weak", policies=["default"])
    person.log_in(olga.token)
    await_no_offer(person)
    person.press("Set up emergency access")
    person.fill("Name", "weak" + ENTER)
    person.await_text("The emergency access weak exists already")
    person.fill("Name", "safe" + ENTER)
    person.confirm("Close")
    person.press(REVOKE)
    person.element("Revoke")
    root.request("DELETE", "sys/emergency-access/safe")
    person.confirm("Revoke")
    person.await_text("No emergency access with an administrator’s rights is ready")
    assert works(root)


def test_offers_no_revocation_without_keys(site, person):
    server = site.uninitialised(person)
    answer = Client(server).request("PUT", "sys/init", {"recovery_shares": 0, "recovery_threshold": 0})
    server.await_health(time.monotonic(), 60, {200})
    root = Client(server, answer["root_token"])
    olga = prepare(root)
    begin(person, root)
    person.log_in(olga.token)
    await_no_offer(person)
    person.element("Create recovery keys")
    olga.write("sys/recovery-keys", secret_shares=1, secret_threshold=1)
    person.go("/ui/home")
    person.element(REVOKE)


def test_lists_children_and_leases_and_revokes_only_the_first_token(site, person, look):
    root = site.root
    olga = prepare(root)
    later = root.login("auth/token/create-orphan", policies=["root"])
    root.write("sys/namespaces/team")
    root.write("team/sys/mounts/pki", type="pki")
    root.write("team/pki/root/generate/internal", common_name="CA", key_type="ec", ttl="48h")
    root.write("team/pki/roles/web", allow_any_name=True, key_type="ec", ttl="1h", generate_lease=True)
    lease = root.request("POST", "team/pki/issue/web", {"common_name": "a.test"})["lease_id"]
    child = root.login("team/auth/token/create", policies=["default"], display_name="pipeline")
    begin(person, root)
    begin(person, later)
    person.log_in(olga.token)
    person.press(REVOKE)
    person.await_text("token-pipeline, with the policies default in the namespace team/")
    assert lease in person.text and not person.has("Revoke") and works(child)
    look("root-dependents")
    child.write("auth/token/revoke-self")
    person.confirm("Close")
    person.press(REVOKE)
    person.await_text(lease)
    assert "pipeline" not in person.text and not person.has("Revoke")
    olga.write("team/sys/leases/revoke", lease_id=lease)
    person.confirm("Close")
    person.press(REVOKE)
    person.confirm("Revoke")
    person.await_text("Checked: the root token no longer works")
    assert not works(root) and works(later)
