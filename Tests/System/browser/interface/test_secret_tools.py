"""Folders as tables, and the tools for everyday work with secrets."""

import base64
import re

import pytest

from . import contents
from .contents import DATABASE

ROWS = """return [...(document.querySelector('dialog') ?? document).querySelectorAll('tbody tr')]
  .map(row => [...row.cells].map(cell => cell.textContent.trim()))"""
# The browser has no window in which somebody could choose a file.
CHOOSE = """const chosen = new DataTransfer();
  chosen.items.add(new File([new Uint8Array(arguments[1])], arguments[0]));
  HTMLInputElement.prototype.click = function () {
    this.files = chosen.files;
    this.dispatchEvent(new Event('change')) }"""


@pytest.fixture(autouse=True)
def prepared(site):
    contents.add_secrets(site)


def rows(person):
    person.await_quiet()
    return person.run(ROWS)


def press(person, *names):
    for name in names:
        person.press(name)


def names_in(site, folder):
    return site.root.request("LIST", "secret/metadata/" + folder)["data"]["keys"]


def test_sorts_a_folder_by_metadata_that_the_person_may_read(site, person):
    contents.write_many(site, "many", 300)
    for name, owner in (("000299", "zoe"), ("000001", "hidden")):
        site.root.write("secret/metadata/many/" + name, custom_metadata={"owner": owner})
    policy = """path "secret/metadata/*" { capabilities = ["list", "read"] }
                path "secret/metadata/many/000001" { capabilities = ["deny"] }"""
    site.root.write("sys/policies/acl/lister", policy=policy)
    person.log_in(site.root.login("auth/token/create", policies=["lister"]).token, to="/ui/secrets/secret/many/")
    assert rows(person)[1] == ["000001", "", "no access", "", "", ""]
    press(person, "Owner", "Owner ↑")
    name, version, _, author, owner, _ = rows(person)[0]
    assert (name, version, owner) == ("000299", "v1", "zoe")
    assert author == site.root.read("secret/metadata/many/000299")["last_updated_by"]["actor"]


def test_moves_a_folder_with_its_history_and_loses_nothing(site, person):
    site.root.write("secret/data/live/smtp", data={"key": "theirs"})
    site.root.write("secret/data/billing/production/stripe", data={"key": "second"})
    site.root.write("secret/delete/billing/production/stripe", versions=[1])
    site.root.write("secret/data/billing/production/known", data={"key": "old", "port": "1"})
    mark = {"rotation_due_version": "1", "rotation_due_fields": "*"}
    site.root.write("secret/metadata/billing/production/known", custom_metadata=mark)
    site.root.write("secret/data/billing/production/known", data={"key": "old", "port": "2"})
    person.log_in(to="/ui/secrets/secret/billing/")
    press(person, "Actions for production/", "Move or rename")
    for path, answer in (("sys/x", "Begin the path with"), ("secret/live", "Not possible for 2 secrets")):
        person.fill("New path", path)
        person.confirm("Move")
        person.await_text(answer)
    person.confirm("Move the other 2")
    person.await_text("2 done, 2 not done")
    assert "secret/live/smtp already exists" in person.text and "Deleted versions would be lost (v1)" in person.text
    assert names_in(site, "billing/production") == ["smtp", "stripe"]
    assert site.root.read("secret/data/live/smtp")["data"] == {"key": "theirs"}
    assert site.root.read("secret/rotation-status/live/known")["known_fields"] == ["key"]
    for version in (1, 2, 3):
        moved = site.root.read(f"secret/data/live/database?version={version}")
        assert moved["data"]["password"] == f"pa55-{version}"
        assert moved["metadata"]["custom_metadata"] == {"owner": "team-billing"}


@pytest.mark.long
def test_keeps_the_original_if_the_other_engine_would_lose_something(site, person):
    for mount, settings in (("few", {"max_versions": 2}), ("brief", {"delete_version_after": "1h"})):
        site.root.write("sys/mounts/" + mount, type="kv-v2")
        site.root.write(mount + "/config", **settings)
    person.log_in(to=DATABASE)
    for path, reason in (("few/", "keeps fewer versions"), ("brief/", "will be deleted"), ("older/", "no versions")):
        press(person, "More actions", "Move or rename")
        person.fill("New path", path)
        person.confirm("Move")
        person.await_text(reason)
        person.confirm("Cancel")
        assert site.root.answer("GET", path + "metadata/database").status == 404
    values = site.root.read("secret/data/billing/production/database")["data"]
    press(person, "More actions", "Move or rename", "Include versions and metadata")
    person.await_text("are deleted permanently")
    person.fill("New path", "cubbyhole/mine")
    person.confirm("Move")
    person.await_path("/ui/secrets/cubbyhole/mine")
    assert site.root.read("cubbyhole/mine") == values
    assert names_in(site, "billing/production") == ["smtp", "stripe"]


@pytest.mark.long
def test_acts_only_on_selected_rows_that_the_filter_shows(site, person):
    person.log_in(to="/ui/secrets/secret/billing/production/")
    press(person, "Select smtp", "Select stripe", "Actions for 2 selected", "Set owner")
    person.fill("Owner", "ann")
    press(person, "Set owner", "Close")
    assert [row[4] for row in rows(person)] == ["team-billing", "ann", "ann"]
    press(person, "Select all", "Actions for 3 selected", "Copy to")
    person.fill("Destination folder", "secret/copy")
    press(person, "Copy", "Close", "Select all")
    assert names_in(site, "copy") == ["database", "smtp", "stripe"]
    person.fill("Filter names", "p")
    press(person, "Actions for 2 selected", "Delete permanently")
    person.fill("Type delete to confirm", "delete")
    press(person, "Delete permanently", "Close", "Actions for database", "Delete current version")
    person.confirm("Delete current version")
    person.await_text("3 deleted")
    assert names_in(site, "billing/production") == ["database"]


def test_takes_values_from_files_and_generators(site, person):
    site.root.write("sys/policies/password/pin", policy='length = 6\nrule "charset" { charset = "0123456789" }')
    person.log_in(to="/ui/secrets/secret/made?edit")
    for button, name, content, answer in (
        ("Import .env or JSON", "a.json", b'{"n": 12345678901234567890, "own": "", "pin": ""}', "Imported 3 fields"),
        ("Import .env or JSON", ".env", b"binary=\ntext=", "Imported 2 fields"),
        ("Upload a file as binary", "a.p12", bytes(range(256)), "base64"),
        ("Upload a file as text", "a.txt", "ä\r\nb".encode(), "content of a.txt"),
    ):
        person.run(CHOOSE, name, list(content))
        person.press(button)
        person.await_text(answer)
    press(person, "Generate a password for own", "Generate", "Generate a password for pin")
    person.choose("Password policy", "pin")
    press(person, "Generate", "Save")
    person.await_text("Version 1")
    saved = site.root.read("secret/data/made")["data"]
    assert re.fullmatch(r"\w{32} \d{6}", saved.pop("own") + " " + saved.pop("pin"))
    assert base64.b64decode(saved.pop("binary")) == bytes(range(256))
    assert saved == {"n": 12345678901234567890, "text": "ä\r\nb"}


def test_explains_what_a_writer_cannot_do(site, person):
    policy = """path "secret/data/billing/*" { capabilities = ["create", "read", "delete"] }
                path "sys/policies/who-can" { capabilities = ["update", "sudo"] }"""
    site.root.write("sys/policies/acl/writer", policy=policy)
    person.log_in(site.root.login("auth/token/create", policies=["writer"]).token, to=DATABASE)
    person.press("More actions")
    person.await_text("To move or rename, you need delete")
    person.press("Copy to")
    person.fill("New path", "secret/forbidden")
    person.confirm("Copy")
    person.await_text("You may not create")
    press(person, "Cancel", "More actions", "Delete current version")
    person.confirm("Delete current version")
    person.await_text("Deleted the current version")
    assert site.root.answer("GET", "secret/data/billing/production/database").status == 404
    person.follow("/ui/access/")
    person.await_path("/ui/access/map")


def test_edits_and_restores_an_old_version(site, person):
    person.log_in(to=DATABASE + "?version=1")
    person.press("Edit")
    person.fill("Value of username", "new")
    person.press("Save")
    person.await_text("Version 4")
    saved = site.root.read("secret/data/billing/production/database")["data"]
    assert (saved["username"], saved["password"]) == ("new", "pa55-1")
    press(person, "Versions", "Actions for version 2", "Restore", "Restore version 2")
    person.await_text("Version 5")
    assert site.root.read("secret/data/billing/production/database")["data"]["password"] == "pa55-2"


def test_edits_a_long_value_in_parts_and_keeps_wrong_json(site, person):
    value = "".join(f"{number} 😀\n" for number in range(5000))
    person.log_in(to="/ui/secrets/secret/web/session?edit")
    person.press("JSON")
    person.fill("JSON", '{"key": ""')
    person.press("Fields")
    person.await_text("This is no JSON object")
    person.act("value", "JSON", "textarea", text="}")
    person.press("Fields")
    assert not person.paste("Value of key", value)
    press(person, "Edit in parts", "Previous part")
    person.act("value", "Value of key", text="end")
    person.press("Save")
    person.await_text("Version 2")
    assert site.root.read("secret/data/web/session")["data"] == {"key": value + "end"}


@pytest.mark.long
def test_does_not_replace_an_unreadable_secret_by_a_new_one(site, person):
    site.root.write("sys/policies/acl/blind", policy='path "older/*" { capabilities = ["create", "update"] }')
    person.log_in(site.root.login("auth/token/create", policies=["blind"]).token, to="/ui/secrets/older/app/?new")
    person.fill("Name of the secret", "config")
    person.fill("Name", "color")
    person.press("Save")
    person.await_text("There is a secret with this name")
    assert site.root.read("older/app/config") == {"color": "green"}


def test_shows_who_can_read_a_secret_and_who_did(site, person, tmp_path):
    contents.add_staff(site)
    site.root.write("sys/audit/file", type="file", options={"file_path": str(tmp_path / "audit.log")})
    ann = site.root.login("auth/userpass/login/ann", password="correct-horse")
    ann.read("secret/data/billing/production/database")
    person.log_in(to=DATABASE)
    person.press("Activity")
    person.press("Show reads and logins")
    person.element("ann")
    person.press("Access")
    person.element("staff")
