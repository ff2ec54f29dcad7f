"""Moves and deletions say beforehand who loses access, and what has to stay."""

import pytest

from . import contents
from .shop import RULE
from .test_meanwhile import WRITER, token_with
from .test_secret_tools import names_in, press


@pytest.fixture(autouse=True)
def prepared(site):
    for name in ("db", "mail"):
        site.root.write("secret/data/shop/" + name, data={"key": "value"})


@pytest.fixture
def readers(site):
    """`ann` and the application `web` read only the old folder. `bob` reads everything."""
    site.root.write("sys/policies/acl/shop", policy=RULE % ("secret/data/shop/*", '"read"'))
    site.root.write("sys/policies/acl/all", policy=RULE % ("secret/data/*", '"read"'))
    for type in ("userpass", "approle"):
        site.root.write("sys/auth/" + type, type=type)
    site.root.write("auth/approle/role/web", token_policies="shop")
    for name, policy in (("ann", "shop"), ("bob", "all")):
        site.root.write("auth/userpass/users/" + name, password="pa55", token_policies=policy)
    return {name: site.root.login("auth/userpass/login/" + name, password="pa55") for name in ("ann", "bob")}


def move(person, path):
    person.fill("New path", path)
    person.confirm("Move")


def test_a_move_names_who_loses_access(site, readers, person):
    person.log_in(to="/ui/secrets/secret/")
    press(person, "Actions for shop/", "Move or rename")
    move(person, "secret/store")
    assert "Application web in approle/, ann" in person.dialog and "bob" not in person.dialog
    assert names_in(site, "") == ["shop/"]
    person.confirm("Move anyway")
    person.await_text("2 done")
    readers["ann"].is_refused("GET", "secret/data/store/db")
    assert readers["bob"].read("secret/data/store/db")["data"] == {"key": "value"}


def test_each_way_to_delete_names_who_loses_access(site, readers, person):
    person.log_in(to="/ui/secrets/secret/shop/db")
    for way in (
        ("More actions", "Delete version 1"),
        ("More actions", "Delete the secret"),
        ("Versions", "Actions for version 1", "Delete"),
        ("Actions for version 1", "Destroy"),
        ("shop", "Actions for this folder", "Delete current version"),
        ("Actions for this folder", "Delete permanently"),
    ):
        for name in way:
            person.act("click", name, ".page a, .page button")
        assert "Application web in approle/, ann, bob" in person.dialog, way
        person.confirm("Cancel")
    assert readers["ann"].read("secret/data/shop/db")["data"] == {"key": "value"}


def test_a_deletion_names_what_the_person_may_not_delete(site, person):
    token = token_with(site, ("secret/*", WRITER + ', "delete"'), ("secret/data/shop/mail", '"read"'))
    person.log_in(token, to="/ui/secrets/secret/shop/")
    press(person, "Actions for this folder", "Delete current version")
    assert "secret/shop/mail: You may not delete it" in person.dialog
    assert "You may not see who has access" in person.dialog
    person.confirm("Delete current version")
    person.await_text("1 done, 1 not done")
    assert [site.root.answer("GET", "secret/data/shop/" + name).status for name in ("db", "mail")] == [404, 200]


def test_a_move_of_a_folder_names_what_has_to_stay(site, person):
    site.root.write("secret/data/shop/gone", data={"key": "value"})
    site.root.request("DELETE", "secret/data/shop/gone")
    site.root.write("secret/data/shop/mail", data={"key": "second"})
    site.root.write("secret/delete/shop/mail", versions=[1])
    person.log_in(to="/ui/secrets/secret/")
    press(person, "Actions for shop/", "Move or rename")
    move(person, "secret/store")
    assert "secret/shop/gone: It has no current" in person.dialog and "secret/shop/mail: Deleted" in person.dialog
    assert names_in(site, "") == ["shop/"]
    person.confirm("Move the other one")
    person.await_text("1 done, 2 not done")
    assert (names_in(site, "shop"), names_in(site, "store")) == (["gone", "mail"], ["db"])


def test_versions_beyond_a_lowered_limit_and_the_pin_move_too(site, person):
    for number in (2, 3, 4):
        site.root.write("secret/data/shop/db", data={"key": number})
    site.root.write("secret/metadata/shop/db", max_versions=2)
    person.log_in(to="/ui/secrets/secret/shop/db")
    press(person, "Pin to Home", "More actions", "Move or rename")
    move(person, "secret/store/db")
    assert not person.dialog
    moved = site.root.read("secret/metadata/store/db")
    assert (sorted(moved["versions"]), moved["max_versions"]) == (["1", "2", "3", "4"], 2)
    assert names_in(site, "shop") == ["mail"]
    assert person.run("return document.querySelector('[aria-label=\"Pin to Home\"]').ariaPressed") == "true"
    person.follow("/ui/home")
    person.await_text("store/db")
    assert "shop/db" not in person.text


def test_a_move_says_what_the_person_cannot_see(site, person):
    site.root.write("secret/data/shop/private/key", data={"key": "value"})
    token = token_with(site, ("secret/*", WRITER + ', "delete"'), ("secret/metadata/shop/private/*", '"deny"'))
    person.log_in(token, to="/ui/secrets/secret/")
    press(person, "Actions for shop/", "Move or rename")
    assert "Not everybody who loses access is known" in person.dialog and "secret/shop/private/" in person.dialog
    move(person, "secret/store")
    person.await_text("2 done")
    assert names_in(site, "shop/") == ["private/"]


def test_back_closes_a_dialog_and_stays_on_its_page(person):
    person.log_in(to="/ui/secrets/secret/shop/")
    person.press("db")
    press(person, "More actions", "Delete the secret")
    assert "secret/shop/db" in person.dialog
    person.call("POST", "/back", {})
    person.wait("the dialog stays", lambda: person.run("return !document.querySelector('dialog')"))
    person.await_path("/ui/secrets/secret/shop/db")


def test_a_move_makes_no_old_version_current(site, person):
    site.root.write("secret/data/shop/db", data={"key": "second"})
    contents.add_audit_log(site)
    person.log_in(to="/ui/secrets/secret/shop/db")
    press(person, "More actions", "Move or rename")
    move(person, "secret/store/db")
    person.await_path("/ui/secrets/secret/store/db")
    entries = site.root.write("sys/audit-entries", paths=["secret/data/store/db"], show="changes")["entries"]
    assert [entry["version"] for entry in entries] == [2]
    assert site.root.read("secret/data/store/db?version=1")["data"] == {"key": "value"}
