"""The views on a server that has been in use. With `--pictures=FOLDER`, this also takes those of the manual."""

import os

import pytest

from harness.used_server import NESTED_MOUNT, UsedServer

from .site import Site
from .test_keyboard import ENTER

SEARCH = "Find a path, person or request ID"


@pytest.fixture(scope="module")
def site(module_servers, pytestconfig):
    return Site(module_servers, pytestconfig.getoption("disk"))


@pytest.fixture(scope="module")
def used(site):
    return UsedServer(site.server, rounds=3)


@pytest.mark.long
def test_takes_the_pictures_of_the_manual(used, person, pytestconfig, tmp_path):
    """It comes first, because the other tests leave their traces on the server."""
    folder = pytestconfig.getoption("pictures") or tmp_path
    os.makedirs(folder, exist_ok=True)
    person.log_in(used.people["olga"].token, to="/ui/secrets/secret/gitea/credentials")
    person.press("Pin to Home")
    for name, path, steps, scheme in (
        ("secret", "secrets/secret/shop/prod", [], "light"),
        ("environments", "secrets/secret/shop/?grid", ["Compare values"], "light"),
        ("environments-dark", "secrets/secret/shop/?grid", ["Compare values"], "dark"),
        ("activity", "inventory/audit", [], "light"),
        ("home", "home", [], "light"),
    ):
        person.show_as(1360, 800, scheme)
        person.go(f"/ui/{path}")
        for step in steps:
            person.press(step)
        person.await_text({"secret": "Who can read it", "home": "Open work"}.get(name, "shop"))
        person.await_quiet()
        assert person.run("return document.querySelector('main [role=alert]')") is None, name
        person.screenshot(os.path.join(folder, f"{name}.png"))


def test_three_clicks_tell_who_changed_a_secret_ten_days_ago(used, person):
    person.log_in(used.people["noor"].token)
    person.press("Search or paste a path")
    person.fill("Search or paste a path", "shop prod")
    person.act("click", "secret/shop/prod", "#found .grow")
    person.act("click", "Activity", "[role=tab]")
    person.await_text("olga changed API_KEY in secret/shop/prod\t10 days ago")


def test_activity_shows_what_happened_and_not_the_polling(used, person):
    used.root.write("sys/auth/office", type="userpass")
    used.root.answer("POST", "auth/office/login/ann", {"password": "wrong"})
    person.log_in(used.people["noor"].token)
    person.await_gone("is checking itself")
    person.press("Activity")
    for sentence in (
        "sami asked to change secret/shop/prod Waiting for approval",
        "dana tried to read secret/shop/prod Refused",
        "Somebody with the username ann tried to log in at office/ Refused",
        "olga changed API_KEY in secret/shop/prod",
    ):
        person.await_text(sentence)
    assert "secrets-operator" not in person.text and "config/check" not in person.text
    person.fill(SEARCH, f"{NESTED_MOUNT}/router")
    person.await_gone("olga")
    person.await_text(f"noor created {NESTED_MOUNT}/router")
    person.await_text("where its oldest file begins")
    person.fill(SEARCH, "secret/gitea/credentials")
    person.press("Show reads and logins")
    person.await_text("secrets-operator read secret/gitea/credentials")


def test_the_grid_is_for_stages_and_marks_what_production_shares(used, person):
    for folder, last in (("", "woodpecker"), ("wiki/", "credentials")):
        person.log_in(to=f"/ui/secrets/secret/{folder}")
        person.await_text(last)
        assert not person.has("Environments")
    person.follow("/ui/secrets/secret/shop/")
    person.press("Environments")
    person.press("Compare values")
    person.await_text("1 missing somewhere · 1 shared with production")
    person.element("SESSION_SECRET in prod: same as staging")
    person.press("Only what needs attention")
    person.await_gone("API_KEY")
    assert "SENTRY_DSN" in person.text and "SESSION_SECRET" in person.text
    person.follow("/ui/secrets/secret/?grid")
    person.press("Choose columns")
    for name in ("gitea/", "wiki/"):
        person.press(name)
    person.confirm("Show")
    person.element("password of credentials in wiki: set")
    assert "harbor" not in person.run("return document.querySelector('.environments').innerText")


def test_values_have_room_and_badges_do_not_hide_them(used, person):
    used.root.write("secret/data/padded", data={"key": " visible "})
    person.log_in(to="/ui/secrets/secret/padded")
    person.press("Show key")
    person.await_text("Who can read it")
    assert "Age and rotation" not in person.text
    boxes = """return ['coffer-value', '.shown', 'coffer-value .badge', '.value-row .tools']
      .map(selector => document.querySelector(selector).getBoundingClientRect().toJSON())"""
    for width, room in ((1360, 450), (320, 100)):
        person.show_as(width)
        person.await_quiet()
        value, shown, badge, tools = person.run(boxes)
        assert value["width"] > room and shown["width"] > 50 and badge["right"] <= tools["left"], width
    person.follow("/ui/secrets/secret/shop/prod")
    person.await_text("Age and rotation")


def test_masks_do_not_hide_mistakes(used, person):
    person.log_in(to=f"/ui/secrets/{NESTED_MOUNT}/router")
    person.await_text("Empty text")
    person.await_text("ends with a line break")
    person.press("Edit password")
    person.await_text("begins or ends with a space or a line break")
    person.press("Remove it")
    person.keys(ENTER)
    person.await_text("Version 2")
    assert used.root.read(f"{NESTED_MOUNT}/data/router")["data"] == {"password": "pasted", "guest_password": ""}


@pytest.mark.parametrize("path", ["cubbyhole/numbers", "secret/data/numbers"])
def test_an_edit_leaves_other_fields_as_they_were_written(used, person, path):
    kept = ['"a":1.10', '"b":1e3', '"c":-0', '"d":[2.50,{"e":1.0}]', '"f":"x\\r\\n"']
    values = '{"name":"old",' + ",".join(kept) + "}"
    used.root.request("POST", path, (f'{{"data":{values}}}' if "/data/" in path else values).encode())
    person.log_in(to=f"/ui/secrets/{path.replace('/data/', '/')}?edit")
    person.fill("Value of name", "new")
    person.press("Save")
    person.element("Copy name")
    stored = used.root.answer("GET", path).body.decode()
    assert [field for field in (*kept, '"name":"new"') if field not in stored] == []


def test_people_home_and_forms_speak_to_people(used, person):
    person.log_in()
    person.await_text("You are logged in with a root token, which is meant for emergencies.")
    person.follow("/ui/access/people")
    person.await_text("In the last 7 days")
    assert "support" in person.run(
        "return [...document.querySelectorAll('tr')].find(r => r.innerText.includes('sami')).innerText"
    )
    person.follow("/ui/setup/namespaces")
    person.press("New namespace")
    person.await_text("Such as who owns it")
    assert "patch" not in person.text
