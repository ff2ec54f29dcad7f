"""Names and values that look like something else."""

from . import contents
from .test_finding import search
from .test_meanwhile import WRITER, token_with
from .test_secret_tools import names_in, press, rows

LOOKALIKE = {"data": "hunter2", "metadata": "v1", "password": "x"}


def test_a_link_shows_the_fields_that_were_shared_and_who_did_it(site, person):
    contents.add_staff(site)
    ann = site.root.login("auth/userpass/login/ann", password="correct-horse")
    nested = {"data": {"a": "1"}, "metadata": {"version": 1}}
    site.root.write("secret/data/db", data=LOOKALIKE)
    site.root.write("sys/mounts/older", type="kv", options={"version": "1"})
    site.root.write("older/data/db", **nested)
    for sender, request, name, names in (
        (ann, ("POST", "sys/wrapping/wrap", LOOKALIKE), "ann", LOOKALIKE),
        (ann, ("POST", "sys/wrapping/wrap", nested), "ann", nested),
        (ann, ("GET", "secret/data/db", None), "ann", LOOKALIKE),
        (site.root, ("GET", "older/data/db", None), "token", nested),
    ):
        token = sender.request(*request, [("X-Vault-Wrap-TTL", "1h")])["wrap_info"]["token"]
        person.open("about:blank")
        person.go("/ui/open#" + token)
        person.await_text("shared this secret")
        greeting = person.text
        person.press("Show the secret")
        person.await_text("Save the values now")
        shown = person.run("return [...document.querySelectorAll('.value-row .name')].map(name => name.textContent)")
        assert sorted(shown) == sorted(names)
        assert names is nested or person.value("data") == "hunter2"
        assert f"\n{name} shared this secret" in greeting


def test_a_name_that_ends_with_a_space_has_its_own_rights(site, person):
    for name in ("db%20", "fixed%20"):
        site.root.write("secret/data/" + name, data={"key": "old"})
    everything = WRITER + ', "delete"'
    token = token_with(site, ("secret/*", everything), ("secret/data/db", '"read"'), ("secret/data/fixed ", '"read"'))
    person.log_in(token, to="/ui/secrets/secret/fixed%20")
    person.element("Copy key")
    assert not person.has("Edit")
    person.follow("/ui/secrets/secret/db%20")
    person.element("Copy key")
    assert person.has("Edit")
    person.press("Edit")
    person.fill("Value of key", "new")
    press(person, "Save", "More actions", "Move or rename")
    person.fill("New path", "secret/shop /main ")
    person.confirm("Move")
    person.await_text("Moved to")
    assert site.root.read("secret/data/shop/main")["data"] == {"key": "new"}
    person.follow("/ui/secrets/secret/fixed%20")
    press(person, "More actions", "Delete the secret")
    person.fill("Type fixed to confirm", "fixed")
    person.confirm("Delete the secret")
    person.await_text("Deleted fixed")
    assert names_in(site, "") == ["shop/"]


def test_a_new_secret_gets_no_invisible_spaces_and_says_what_becomes_of_line_breaks(site, person):
    person.log_in(to="/ui/secrets/secret/?new")
    person.fill("Name of the secret", " shop / db ")
    person.fill("Name", "key")
    assert person.paste("Value", "one\r\ntwo\r\n")
    hint = person.text
    person.press("Save")
    person.await_text("Version 1")
    assert (names_in(site, ""), names_in(site, "shop")) == (["shop/"], ["db"])
    assert "had carriage returns" in hint


def test_the_one_secret_that_a_person_may_read_is_found(site, person):
    for name in ("stripe", "stranger"):
        site.root.write("secret/data/shop/" + name, data={"key": "value"})
    person.log_in(token_with(site, ("secret/data/shop/stripe", '"read"')), to="/ui/secrets/secret/shop/")
    person.element("Actions for stripe")
    (row,) = rows(person)
    assert (search(person, "shop str"), "no access" in row) == (["secret/shop/stripe"], False)


def test_the_oldest_kept_version_has_none_before_it(site, person):
    site.root.write("secret/metadata/db", max_versions=2)
    for number in (1, 2, 3):
        site.root.write("secret/data/db", data={"key": number})
    assert sorted(site.root.read("secret/metadata/db")["versions"]) == ["2", "3"]
    person.log_in(to="/ui/secrets/secret/db?tab=versions")
    person.press("Actions for version 2")
    assert person.has("Compare with the newest") and not person.has("Compare with the one before")
    person.follow("/ui/secrets/secret/db?compare=1..2")
    person.await_text("From version 1 to version 2")
