"""The ways to a page: the search, the navigation, and bookmarks of Vault."""

import pytest

from . import contents

SEARCH = "Search or paste a path"


@pytest.fixture(autouse=True)
def prepared(site):
    contents.add_secrets(site)
    contents.add_staff(site)


def search(person, text):
    """The addresses are not in the page, so this returns the names of the results."""
    if not person.run("return document.querySelector('dialog.finder') !== null"):
        person.press(SEARCH)
    person.fill(SEARCH, text)
    person.await_quiet()
    return person.run("return [...document.querySelectorAll('#found .grow')].map(name => name.textContent)")


def test_the_search_finds_all_kinds_of_names_by_several_words(site, person):
    site.root.write("secret/data/mail", data={"smtp_relay": "not-a-name"})
    site.root.write("sys/auth/approle", type="approle")
    site.root.write("auth/approle/role/nightly-deploy", token_ttl="1h")
    site.root.write("identity/entity", name="Release Manager")
    person.log_in(to="/ui/secrets/")
    assert "secret/billing/production/database" in search(person, "datab billing")
    assert search(person, "smtp_relay") == ["secret/mail"]
    assert search(person, "not-a-name") == []
    assert search(person, "staff policy") == ["staff"]
    assert search(person, "manager release") == ["Release Manager"]
    assert search(person, "deploy role") == ["nightly-deploy"]
    person.keys("\n")
    person.await_path("/ui/access/applications/approle/nightly-deploy")


def test_no_page_of_the_navigation_and_no_search_is_refused(site, person):
    token = site.root.request("POST", "auth/userpass/login/ann", {"password": "correct-horse"})["auth"]["client_token"]
    person.log_in(token)
    person.await_quiet()
    links = "return [...document.querySelectorAll('.nav a')].map(link => link.pathname)"
    visited, offered = set(), set(person.run(links))
    while waiting := offered - visited:
        visited.add(min(waiting))
        person.follow(min(waiting))
        person.await_quiet()
        assert "This page" not in person.text
        offered.update(person.run(links))
    assert "/ui/tools/console" in visited
    assert search(person, "staff") == []
    assert site.root.answer("LIST", "sys/policies/explain").status == 404


def test_bookmarks_of_vault_lead_to_their_pages(person):
    person.go("/ui/vault/secrets/secret/kv/web%2Fsession/details")
    person.choose("Method", "Token")
    person.fill("Token", "root")
    person.press("Log in")
    person.await_path("/ui/secrets/secret/web/session")
    person.go("/ui/vault/auth?with=token")
    person.await_path("/ui/home")
