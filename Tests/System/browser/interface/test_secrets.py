"""Finding, reading, changing and sharing secrets."""

import shlex
import subprocess

import pytest

from . import contents
from .contents import DATABASE
from .person import SCROLLING


@pytest.fixture(autouse=True)
def prepared(site):
    contents.add_secrets(site)


@pytest.mark.smoke
def test_finds_a_secret_in_the_tree_and_shows_and_copies_its_values(site, person):
    person.log_in(to="/ui/secrets/")
    person.press("secret")
    with person.cut_off("secret/metadata/billing/*"):
        person.press("billing")
        person.await_text("The list could not be loaded")
        person.await_quiet()
    person.press("Try again")
    person.press("production")
    person.press("database")
    person.await_text("Version 3")
    person.await_path(DATABASE)
    assert "pa55-3" not in person.run("return document.documentElement.outerHTML"), "a masked value is in the page"
    person.press("Show password")
    person.await_text("pa55-3")
    person.press("Hide password")
    person.await_gone("pa55-3")
    person.catch_copies()
    person.press("Copy password")
    assert person.copied() == "pa55-3"
    assert "pa55-3" not in person.run("return document.documentElement.outerHTML")
    person.keys("v")
    person.await_text("pa55-3")


def test_shows_the_commands_for_a_page(site, person):
    """The command that the page offers reads what the page shows."""
    person.log_in(to=DATABASE + "?version=2")
    person.press("Show password")
    person.press("Account")
    person.press("Commands for this page")
    person.await_text("GET /v1/secret/data/billing/production/database?version=2")
    shown = person.run("return document.querySelector('dialog').innerText")
    assert "pa55" not in shown
    command = next(shlex.split(line) for line in shown.splitlines() if line.startswith("coffer read secret/data/"))
    environment = {
        "HOME": site.server.folder,
        "VAULT_ADDR": f"http://127.0.0.1:{site.server.port}",
        "VAULT_TOKEN": site.root.token,
    }
    assert (
        "pa55-2"
        in subprocess.run(
            [site.server.binary, *command[1:]], env=environment, capture_output=True, text=True, check=True
        ).stdout
    )


def test_compares_versions_and_restores_one(site, person):
    person.log_in(to=DATABASE)
    person.press("Versions")
    person.press("Actions for version 1")
    person.press("Compare with the newest")
    person.await_text("2 fields differ")
    assert "pa55" not in person.text
    person.press("Show values")
    person.await_text("pa55-1")
    person.press("Restore version 1")
    person.await_text("This writes the old values as version 4")
    person.confirm("Restore version 1")
    person.await_text("Version 4")
    data = site.root.read("secret/data/billing/production/database")
    assert data["data"]["password"] == "pa55-1" and data["metadata"]["version"] == 4


def test_merges_changes_of_two_people(site, person):
    site.root.write("secret/data/edit", data={"a": "1", "b": "1", "n": 12345678901234567890})
    person.log_in(to="/ui/secrets/secret/edit")
    person.press("Edit")
    person.fill("Value of a", "2")
    person.press("Review changes")
    person.await_text("1 field differs")
    person.press("Cancel")
    # Somebody else is faster, with another field and then with the same one.
    site.root.write("secret/data/edit", data={"a": "1", "b": "9", "n": 12345678901234567890})
    person.press("Save")
    person.await_text("Version 3")
    assert site.root.read("secret/data/edit")["data"] == {"a": "2", "b": "9", "n": 12345678901234567890}
    person.press("Edit")
    person.fill("Value of a", "mine")
    site.root.write("secret/data/edit", data={"a": "theirs", "b": "9", "n": 12345678901234567890})
    person.press("Save")
    person.await_text("You both changed these fields")
    person.press("Save")
    person.await_text("Version 5")
    assert site.root.read("secret/data/edit")["data"]["a"] == "mine"


def test_creates_a_secret_with_text_that_looks_like_html(site, person):
    person.log_in(to="/ui/secrets/secret/shared/")
    person.press("New secret")
    person.fill("Name of the secret", "new/place")
    person.fill("Name", "key")
    person.fill("Value", "<img src=x onerror=alert(1)>")
    person.press("Cancel")
    person.await_text("Your changes are not saved")
    person.press("Cancel")
    person.press("Save")
    person.await_text("Version 1")
    person.await_path("/ui/secrets/secret/shared/new/place")
    person.press("Show key")
    person.await_text("<img src=x onerror=alert(1)>")
    assert site.root.read("secret/data/shared/new/place")["data"] == {"key": "<img src=x onerror=alert(1)>"}


def test_pastes_and_copies_an_env_file(site, person):
    person.log_in(to="/ui/secrets/secret/?new")
    assert not person.paste("Name of the secret", "A=1\nB=2")
    person.fill("Name of the secret", "pasted")
    assert person.paste("Name", "a name\n")
    assert not person.paste("Name", 'A=1\nKEY="hunter2\nmore')
    person.await_text("In line 2, the closing quote is missing")
    assert not person.paste("Name", 'A=1 # comment\nB="q" # c\nKEY="hunter2\nmore"\nC=x`echo hi`y')
    person.await_text("Pasted 4 fields")
    person.await_text("C was taken as it is written")
    person.press("Save")
    person.await_text("Version 1")
    assert "hunter2" not in person.text
    assert site.root.read("secret/data/pasted")["data"] == {
        "A": "1",
        "B": "q",
        "KEY": "hunter2\nmore",
        "C": "x`echo hi`y",
    }
    person.catch_copies()
    person.press("More actions")
    person.press("Copy as .env")
    assert "C='x`echo hi`y'\n" in person.copied()


def test_keeps_what_somebody_else_has_saved_without_versions(site, person):
    site.root.write("older/both", a="1", b="2")
    person.log_in(to="/ui/secrets/older/both?edit")
    person.fill("Value of a", "x")
    site.root.write("older/both", a="1", b="new", c="3")
    person.press("Save")
    person.await_text("Merged with what somebody saved")
    assert site.root.read("older/both") == {"a": "x", "b": "new", "c": "3"}
    person.press("More actions")
    person.press("Delete the secret")
    person.await_text("Deleted both")
    site.root.write("older/both", a="again")
    person.press("Undo")
    person.await_text("Somebody else has changed")
    assert site.root.read("older/both") == {"a": "again"}


def test_keeps_details_that_somebody_else_has_saved(site, person):
    site.root.write("secret/data/both", data={"a": "1"})
    site.root.write("secret/metadata/both", custom_metadata={"a": " 1"})
    person.log_in(to="/ui/secrets/secret/both")
    person.press("Details")
    person.press("Edit details")
    person.fill("Custom metadata", "a= 1\nmine=2")
    site.root.write("secret/metadata/both", max_versions=3, custom_metadata={"a": " 1", "theirs": "3"})
    person.press("Save")
    person.await_text("theirs")
    saved = site.root.read("secret/metadata/both")
    assert (saved["max_versions"], saved["custom_metadata"]) == (3, {"a": " 1", "mine": "2", "theirs": "3"})


def test_does_not_replace_a_secret_by_a_new_one(site, person):
    person.log_in(to="/ui/secrets/older/app/")
    person.press("New secret")
    person.fill("Name of the secret", "config")
    person.fill("Name", "color")
    person.fill("Value", "red")
    person.press("Save")
    person.await_text("There is a secret with this name")
    assert site.root.read("older/app/config") == {"color": "green"}
    person.press("Cancel")
    person.press("Discard")
    person.follow("/ui/secrets/secret/web/?new")
    person.fill("Name of the secret", "session")
    person.press("Save")
    person.await_text("There is a secret with this name")


def test_deletes_and_restores(site, person):
    site.root.write("secret/data/old/one", data={"a": "1"})
    person.log_in(to="/ui/secrets/secret/old/one")
    person.press("More actions")
    person.press("Delete version 1")
    person.await_text("This version is deleted")
    person.press("Undo")
    person.press("Show a")
    person.press("More actions")
    person.press("Delete the secret")
    person.await_text("It cannot be undone")
    person.press("Delete the secret")
    person.await_text("Type one to confirm")
    person.fill("Type one to confirm", "one")
    person.press("Delete the secret")
    person.await_text("Deleted one")
    site.root.is_refused("GET", "secret/metadata/old/one", status=404, error="")


def test_destroys_a_version_and_edits_the_details(site, person):
    """Destroying a version and editing the details. The tab stays open after each."""
    for number in (1, 2):
        site.root.write("secret/data/kept", data={"a": number})
    person.log_in(to="/ui/secrets/secret/kept")
    for name in ("Versions", "Actions for version 1", "Destroy"):
        person.press(name)
    person.fill("Type kept to confirm", "kept")
    person.press("Destroy")
    person.await_text("Destroyed version 1")
    person.await_text("destroyed")
    assert [one["destroyed"] for _, one in sorted(site.root.read("secret/metadata/kept")["versions"].items())] == [
        True,
        False,
    ]
    assert not person.has("Actions for version 1"), "nothing can be done with a destroyed version"
    person.press("Details")
    person.press("Edit details")
    person.fill("Versions to keep", "5")
    person.fill("Delete versions after", "720h")
    person.press("Require check-and-set")
    person.fill("Custom metadata", "owner")
    person.press("Save")
    person.await_text("This line has no “=”: owner")
    person.fill("Custom metadata", "wiki = https://wiki.example/?page=1")
    person.fill("Owner", "payments")
    person.fill("Rotation interval", "90d")
    person.press("Save")
    person.await_text("https://wiki.example/?page=1")
    saved = site.root.read("secret/metadata/kept")
    assert (saved["max_versions"], saved["delete_version_after"], saved["cas_required"]) == (5, "720h0m0s", True), saved
    assert saved["custom_metadata"] == {
        "owner": "payments",
        "rotation_interval": "90d",
        "wiki": "https://wiki.example/?page=1",
    }, saved
    person.press("Edit details")
    for name in ("Owner", "Rotation interval", "Custom metadata"):
        person.fill(name, "")
    person.press("Save")
    person.wait("the details stay", lambda: not site.root.read("secret/metadata/kept")["custom_metadata"])
    assert site.root.read("secret/metadata/kept")["max_versions"] == 5


def test_works_with_version_1_of_the_engine(site, person):
    """Version 1 of the engine has no versions; deleting can still be undone."""
    person.log_in(to="/ui/secrets/older/app/config")
    person.press("More actions")
    person.press("Delete the secret")
    person.await_text("Deleted config")
    person.press("Undo")
    person.await_text("color")
    person.await_quiet()
    assert site.root.read("older/app/config") == {"color": "green"}


def test_shows_people_with_few_rights_only_what_they_may_do(site, person):
    """People see what they may do, and nothing else, also without the right to list."""
    site.root.write(
        "sys/policies/acl/reader",
        policy="""
        path "secret/data/billing/production/stripe" { capabilities = ["read"] }
        path "sys/policies/explain-self" { capabilities = ["update"] }""",
    )
    token = site.root.request("POST", "auth/token/create", {"policies": ["reader"], "ttl": "1h"})["auth"][
        "client_token"
    ]
    person.log_in(token, to="/ui/secrets/")
    for name in ("billing", "production", "stripe"):
        person.press(name)
    person.await_text("Version 1")
    assert not any(person.has(name) for name in ("Edit", "Versions", "Details"))
    person.press("More actions")
    assert not person.has("Delete the secret") and not person.has("Delete version 1")
    person.follow("/ui/secrets/secret/billing/production/stripe?edit")
    person.await_text("You may not change this secret")
    person.follow("/ui/operations/health")
    person.wait("no verdict", lambda: "Health" in person.run("return document.title"))
    person.await_quiet()
    assert "Everything works" not in person.text
    person.go("/ui/secrets/secret/web/session")
    person.await_text("You may not read this secret")
    assert site.root.read("sys/policies/explain/" + person.request_id())["path"] == "secret/data/web/session"
    person.press("Why?")
    person.await_text("secret/data/web/session")


RIGHTS = {
    "reader": 'path "secret/data/offered/*" { capabilities = ["read"] }',
    "editor": """path "secret/data/offered/*" { capabilities = ["create", "read", "update"] }
                 path "secret/metadata/offered/*" { capabilities = ["read", "list"] }
                 path "secret/delete/offered/*" { capabilities = ["update"] }""",
}
# The names of all buttons, links and tabs that belong to the secret.
OFFERED = """return [...document.querySelectorAll('.page button, .page a, .page [role=tab], [role=menuitem]')]
  .filter(element => element.checkVisibility())
  .map(element => (element.getAttribute('aria-label') ?? element.innerText).trim())"""
REFUSED = """return performance.getEntriesByType('resource')
  .filter(entry => entry.responseStatus === 403).map(entry => entry.name)"""


@pytest.mark.parametrize("name", RIGHTS)
def test_offers_only_what_the_server_allows(site, person, name):
    """Whatever a page offers is allowed."""
    site.root.write("sys/policies/acl/" + name, policy=RIGHTS[name])
    token = site.root.request("POST", "auth/token/create", {"policies": [name], "ttl": "1h"})["auth"]["client_token"]
    pressed, menu = set(), False
    while True:
        site.root.write("secret/data/offered/one", data={"a": "1"})
        person.log_in(token, to="/ui/secrets/secret/offered/one")
        person.press("More actions") if menu else person.element("Copy a")
        person.await_quiet()
        left = [
            one for one in person.run(OFFERED) if one and one not in pressed and not one.startswith("Delete version")
        ]
        if not left and menu:
            break
        if not left:
            menu = True
            continue
        pressed.add(left[0])
        person.press(left[0])
        person.await_quiet()
        refused = person.run(REFUSED)
        assert not refused, f"{left[0]!r} for {name} was refused: {refused}"
    assert ("Edit" in pressed) == (name == "editor"), pressed


def test_shares_a_secret_by_a_link_that_works_once(site, person):
    person.log_in(to="/ui/secrets/secret/web/session")
    person.press("Share")
    person.press("Create link")
    person.await_text("The link is ready")
    person.catch_copies()
    person.press("Copy link")
    link = person.copied()
    token = link.partition("#")[2]
    person.open("about:blank")
    person.open(link)
    person.await_text("shared this secret with you")
    assert token not in person.url
    person.press("Show the secret")
    person.press("Copy key")
    assert not any(token in address for address in person.addresses())
    person.open("about:blank")
    person.open(link)
    person.await_text("This link does not work any more")
    person.await_text("It was opened")


def test_shows_the_folder_or_the_secret_on_a_small_screen(site, person):
    """The folder fills the page, a secret has a page of its own, and Back returns to the same row."""
    for number in range(60):
        site.root.write(f"secret/data/rows/{number:02}", data={"a": "1"})
    person.show_as(400)
    person.log_in(to="/ui/secrets/secret/rows/")
    person.element("05")
    person.run("document.querySelectorAll('tbody tr')[40].scrollIntoView({block: 'center'})")
    person.await_quiet()
    position = person.run("return scrollY")
    person.press("40")
    person.await_text("Version 1")
    assert not person.has("41"), "the tree is beside the secret"
    person.run("history.back()")
    person.element("40")
    person.wait("the folder has moved", lambda: person.run("return scrollY") == position)


def test_searches_everywhere_and_follows_keys(site, person):
    """Search finds secrets in folders that nobody has opened, and understands pasted commands. Keys lead to areas."""
    person.log_in(to="/ui/secrets/")
    person.await_text("Select a secret")
    person.keys("/")
    person.fill("Search or paste a path", "stripe")
    person.press("secret/billing/production/stripeSecret")
    person.await_text("Version 1")
    person.keys("/")
    person.fill("Search or paste a path", "vault kv get -mount=secret shared/npm")
    person.wait("no result", lambda: person.has("secret/shared/npmSecret"))
    person.keys("\ue007")
    person.wait("the page stays", lambda: person.url.endswith("/secret/shared/npm"))
    person.shortcut("ga")
    person.wait("`g a` does nothing", lambda: "/ui/access/" in person.url)
    person.shortcut("gs")
    person.await_path("/ui/secrets/")
    person.await_text("Select a secret")


@pytest.mark.parametrize("count", [5_000, pytest.param(100_000, marks=pytest.mark.long)])
def test_opens_a_large_folder(site, person, count):
    """Only the visible rows of a folder with very many secrets are in the page. test_speed.py has its times."""
    contents.write_many(site, "many", count)
    person.log_in(to="/ui/secrets/secret/")
    person.press("many")
    person.wait(
        "names are missing", lambda: person.run("return document.querySelector('coffer-tree').rows.length") > count
    )
    _, empty = person.run(SCROLLING)
    assert empty == 0, f"{empty} frames without names"
    person.fill("Filter names", f"{count - 1:06}")
    person.press(f"{count - 1:06}")
    person.await_text("This secret has no fields")
    assert person.run("return document.querySelectorAll('coffer-tree [role=treeitem]').length") < 100
    is_visible = """const {top} = document.querySelector('coffer-tree [aria-selected=true]').getBoundingClientRect();
      return top > 0 && top < innerHeight"""
    person.wait("the tree has not scrolled to the secret", lambda: person.run(is_visible))


def test_details_show_a_rotation_and_why_it_failed(site, person):
    site.root.write("secret/data/vendor", data={"key": "1"})
    site.root.write("secret/rotation-journal/vendor", runner="a", lock="take", interval="90d", error="status 401")
    person.log_in(to="/ui/secrets/secret/vendor")
    person.press("Details")
    person.await_text("The last rotation failed. status 401")
    assert all(text in person.text for text in ("Last rotated", "Rotation due", "90d"))


def test_a_copy_leads_to_its_source(site, person):
    for path, marks in (("own", {"copy_of:KEY": "secret/smtp#KEY"}), ("smtp", {"copied_to:secret/own#KEY": "KEY"})):
        site.root.write(f"secret/data/{path}", data={"KEY": "value"})
        site.root.write(f"secret/metadata/{path}", custom_metadata=marks)
    person.log_in(to="/ui/secrets/secret/own?edit")
    person.await_text("KEY is a copy of")
    person.press("secret/smtp#KEY")
    person.await_text("KEY is copied to")
