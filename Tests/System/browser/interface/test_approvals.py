"""People ask for approval, and give it, in the browser."""

import pytest

from harness.client import Client

from . import contents

CONTROLLED = """path "secret/data/db" {
  capabilities = ["read", "update"]
  control_group = {
    factor "lead" {
      identity {
        group_names = ["leads"]
        approvals = 1
      }
    }
  }
}"""


def waiting_for(client):
    return client.request("LIST", "sys/control-group/requests")["data"]["keys"]


def test_approves_and_denies_on_a_phone(site, person):
    ann, bob = contents.add_on_call(site.root)
    first, second = (
        ann.request("POST", "sys/access/request/db-admin", {"reason": reason})["wrap_info"]
        for reason in ("incident 42", "curious")
    )
    person.show_as(360)
    person.log_in(bob.token, to="/ui/approvals/" + first["accessor"])
    for text in ("db-admin for 1 hour", "Who\nann", "secret/data/db: read", "incident 42", "0 of 1 from leads"):
        person.await_text(text)
    person.press("Approve")
    person.await_text("You have approved this request")
    assert "db-admin" in ann.request("POST", "sys/wrapping/unwrap", {"token": first["token"]})["auth"]["policies"]
    person.follow("/ui/home")
    person.await_text("ann requests db-admin for 1 hour\ncurious")
    assert "Approvals: 1 waiting" in person.run("return document.querySelector('nav').textContent")
    person.press("Review")
    person.press("Deny")
    person.fill("Reason", "no incident")
    person.confirm("Deny")
    person.await_text("Denied by bob")
    ann.is_refused("POST", "sys/wrapping/unwrap", {"token": second["token"]}, 400, "no incident")


def test_asks_for_access_and_starts_it_after_a_reload(site, person):
    ann, bob = contents.add_on_call(site.root)
    site.root.write("secret/data/db", data={"password": "s3cret"})
    person.log_in(ann.token, to="/ui/approvals")
    person.press("Request db-admin")
    person.fill("Reason", "incident 42")
    person.press("Send the request")
    person.await_text("Send the link")
    assert not person.has("Approve")
    [accessor] = waiting_for(bob)
    bob.write("sys/control-group/authorize", accessor=accessor)
    # A public page that cannot continue the session must not drop its requests.
    with person.cut_off("auth/token/lookup-self"):
        person.go("/ui/open")
        person.await_quiet()
    person.go("/ui/approvals/" + accessor)
    person.press("Start the access")
    assert Client(site.server, person.value("token")).read("secret/data/db")["data"] == {"password": "s3cret"}


def test_a_controlled_secret_asks_once_and_opens_when_approved(site, person):
    ann, bob = contents.add_on_call(site.root)
    site.root.write("secret/data/db", data={"password": "s3cret"})
    site.root.write("sys/policies/acl/controlled", policy=CONTROLLED)
    site.root.write("identity/group/name/on-call", policies=["controlled"])
    person.log_in(ann.token, to="/ui/secrets/secret/db")
    person.await_text("This needs approval")
    person.press("Try again")
    person.element("Open the request")
    [accessor] = waiting_for(bob)
    bob.write("sys/control-group/authorize", accessor=accessor)
    person.press("Try again")
    assert person.value("password") == "s3cret"


def test_a_field_cannot_turn_the_text_of_the_approver_around(site, person):
    ann, bob = contents.add_on_call(site.root)
    site.root.write("secret/data/db", data={"password": "s3cret"})
    site.root.write("sys/policies/acl/controlled", policy=CONTROLLED)
    site.root.write("identity/group/name/on-call", policies=["controlled"])
    held = ann.request("POST", "secret/data/db", {"data": {"left\N{RIGHT-TO-LEFT OVERRIDE}right": "a"}})["wrap_info"]
    person.log_in(bob.token, to="/ui/approvals/" + held["accessor"])
    person.await_text("u202eright")


def test_home_shows_temporary_access_and_what_it_opens(site, person):
    ann, bob = contents.add_on_call(site.root)
    site.root.write("secret/data/db", data={"password": "s3cret"})
    person.log_in(ann.token)
    person.await_text("You cannot see any shared secrets")
    assert "temporary" not in person.text
    person.press("Approvals")
    person.press("Request db-admin")
    person.fill("Reason", "incident 42")
    person.press("Send the request")
    person.await_text("Send the link")
    bob.write("sys/control-group/authorize", accessor=waiting_for(bob)[0])
    person.let_pass(minutes=0.1)
    person.press("Start the access")
    person.let_pass(minutes=0.1)
    end = Client(site.server, person.value("token")).read("auth/token/lookup-self")["expire_time"]
    person.press("Use the token in this tab")
    person.element("secret/")
    shown = person.run("return document.querySelector('main .message').innerText.match(/ends on (.*) at the/)[1]")
    assert abs(person.run("return Date.parse(arguments[0]) - Date.parse(arguments[1])", shown, end)) < 60_000
    assert "You are using the temporary access db-admin" in person.text


def test_the_requests_of_an_offboarded_person_leave_the_inbox(site, person):
    ann, bob = contents.add_on_call(site.root)
    held = ann.request("POST", "sys/access/request/db-admin", {"reason": "incident 42"})["wrap_info"]
    person.log_in(to="/ui/access/people/" + ann.read("auth/token/lookup-self")["entity_id"])
    person.press("Offboard")
    person.confirm("Offboard")
    person.await_text("Checked: ann cannot log in")
    assert bob.answer("LIST", "sys/control-group/requests").status == 404
    person.log_in(bob.token, to="/ui/approvals")
    person.await_text("No open requests")
    person.follow("/ui/approvals/" + held["accessor"])
    person.await_text("The person who asked is disabled or deleted")
    assert not person.has("Approve")


@pytest.mark.parametrize(("mount", "path"), [("plain", "plain/db"), ("secret", "secret/data/db")])
def test_the_result_of_a_request_has_all_fields_whatever_their_names(site, person, mount, path):
    ann, bob = contents.add_on_call(site.root)
    fields = {"data": {"a": "b"}, "metadata": {"version": 1}, "password": "s3cret"}
    site.root.write("sys/mounts/plain", type="kv")
    site.root.request("POST", path, fields if mount == "plain" else {"data": fields})
    site.root.write("sys/policies/acl/controlled", policy=CONTROLLED.replace("secret/data/db", path))
    site.root.write("identity/group/name/on-call", policies=["controlled"])
    person.log_in(ann.token, to=f"/ui/secrets/{mount}/db")
    person.element("Open the request")
    [accessor] = waiting_for(bob)
    bob.write("sys/control-group/authorize", accessor=accessor)
    person.press("Open the request")
    person.press("Perform the request")
    assert person.value("password") == "s3cret"
