"""Who can read a secret and why, and what has happened to it: its page, the map of access, and the activity."""

import pytest

from . import contents
from .shop import add_shop
from .test_environments import api_calls
from .test_keyboard import ENTER, reach

PRODUCTION = "/ui/secrets/secret/shop/prod"
SEARCH = "Person, group, workload, secret or folder"
PATHS = """return [...document.querySelectorAll('.instead-of-map tbody tr')]
  .map(row => [...row.cells].map(cell => cell.firstChild.firstChild.textContent).join(' > ')
    + ': ' + row.querySelector('td:last-child .about').textContent)"""


@pytest.fixture
def people(site):
    contents.add_audit_log(site)
    return add_shop(site.root)


def paths(person):
    person.await_text("the most specific one decides")
    return set(person.run(PATHS))


def test_a_secret_says_who_reads_and_who_has_changed_it(site, people, person):
    person.log_in(to="/ui/secrets/secret/shop/dev")
    person.await_text("dana created it")
    before = len(api_calls(person))
    person.follow(PRODUCTION)
    for text in ("olga changed API_KEY", "olga\ngroup operations → policy shop-production", "sami after an approval"):
        person.await_text(text)
    assert "Rotation is due in 90 days" in person.text and "dana" not in person.text
    assert len(api_calls(person)) - before <= 8, api_calls(person)[before:]
    person.catch_copies()
    person.click("coffer-value")
    assert person.copied() == "live-2"
    person.press("Versions")
    person.await_path(PRODUCTION + "?tab=versions")
    person.open(person.url)
    person.element("Actions for version 1")


def test_a_row_is_edited_by_keyboard_and_merged(site, people, person):
    person.log_in(people["dana"].token, to="/ui/secrets/secret/shop/dev")
    person.await_text("dana created it")
    assert "Who can read it" not in person.text
    reach(person, "Edit API_KEY", most=30)
    person.keys(ENTER)
    person.await_focus("Value of API_KEY")
    assert person.run("return document.querySelector('[role=tablist]').inert"), "another tab would lose the text"
    values = site.root.read("secret/data/shop/dev")["data"] | {"MAIL_FROM": "new@example.com"}
    people["emil"].write("secret/data/shop/dev", data=values)
    person.keys("test-2" + ENTER)
    person.await_text("which emil saved meanwhile")
    person.await_text("dana changed API_KEY")
    assert site.root.read("secret/data/shop/dev")["data"] == values | {"API_KEY": "test-2"}
    assert site.root.answer("LIST", "sys/policies/explain").status == 404


def test_the_map_has_each_way_to_a_folder(site, people, person):
    person.log_in(to="/ui/secrets/secret/shop/")
    person.press("Actions for this folder")
    person.act("click", "Access", "[role=menuitem]")
    assert paths(person) == {
        *(f"{name} > developers > shop-developer > secret/shop/: read, write" for name in ("dana", "emil")),
        *(f"{name} > developers > shop-developer > secret/shop/prod: Denied" for name in ("dana", "emil")),
        "olga > operations > shop-production > secret/shop/: read, write",
        "sami > support > shop-support > secret/shop/prod: read, after an approval",
        "shop > Directly > shop-app > secret/shop/prod: read",
    }
    person.run("document.querySelector('.edges .denied').dispatchEvent(new Event('click'))")
    person.await_path("/ui/access/policies/shop-developer")


def test_the_map_begins_at_a_person_a_group_or_a_workload(site, people, person):
    person.log_in(to="/ui/access/map")
    assert "olga > operations > shop-production > secret/shop/: read, write" in paths(person)
    looks = person.run("return [...document.querySelectorAll('.stop')].map(stop => stop.classList[1])")
    assert {"of-person", "of-group", "of-workload", "of-policy"} <= set(looks)
    person.fill(SEARCH, "nobody" + ENTER)
    person.await_text("No person, group or workload has this name")
    for name, path in (
        ("shop", "shop > Directly > shop-app > secret/shop/prod: read"),
        ("operations", "operations > Directly > shop-production > secret/shop/: read, write"),
        ("secret/shop", "sami > support > shop-support > secret/shop/prod: read, after an approval"),
        ("dana", "dana > developers > shop-developer > secret/shop/prod: Denied"),
    ):
        address = person.url
        person.fill(SEARCH, name + ENTER)
        person.wait(f"no map of {name}", lambda address=address: person.url != address)
        person.wait(f"no {path}", lambda path=path: path in paths(person))
    person.press("As a table")
    person.await_path(f"/ui/access/map?person={people['dana'].entity}&as=table")
    person.run("document.querySelector('main').focus()")
    reach(person, "developers", most=20)
    person.keys(ENTER)
    person.await_text("Direct members")


def test_a_map_without_all_policies_says_so(site, people, person):
    rules = {"sys/policies/map": "read", "sys/policies/acl/shop-app": "read"}
    policy = "".join(f'path "{path}" {{ capabilities = ["{one}", "sudo"] }}\n' for path, one in rules.items())
    site.root.write("sys/policies/acl/reviewer", policy=policy)
    person.log_in(
        site.root.login("auth/token/create", policies=["reviewer"]).token, to="/ui/access/map?path=secret/shop/"
    )
    assert paths(person) == {"shop > Directly > shop-app > secret/shop/prod: read"}
    assert "Holders of policies that you may not read are left out" in person.text


def test_activity_is_told_in_sentences(site, people, person):
    for _ in range(3):
        people["dana"].read("secret/data/shop/dev")
        people["dana"].write("auth/token/renew-self")
    people["dana"].is_refused("GET", "secret/data/shop/prod")
    person.log_in(to="/ui/access/people")
    person.press("Activity")
    for sentence in (
        "olga changed API_KEY in secret/shop/prod",
        "dana tried to read secret/shop/prod Refused",
        "A token saved the policy shop-app",
    ):
        person.await_text(sentence)
    assert "renewed" not in person.text and "dana read" not in person.text
    person.press("Show reads and logins")
    person.fill("Find a path, person or request ID", "dana")
    person.await_gone("olga")
    for sentence in ("dana read secret/shop/dev", "dana renewed a token", "dana logged in at office/"):
        person.await_text(sentence)
