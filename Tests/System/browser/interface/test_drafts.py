"""What somebody has typed, or can see only once, goes away only after a question."""

from pathlib import Path

import pytest

from harness import directory
from harness.providers import Keycloak

from . import contents
from .test_keyboard import ESCAPE
from .test_logins import log_in_as_ann, tokens_from

SECRET = "/ui/secrets/secret/db"
STORED = "return JSON.stringify([localStorage, sessionStorage, document.cookie])"


@pytest.fixture(autouse=True)
def prepared(site):
    contents.add_staff(site)
    site.root.write("secret/data/db", data={"user": "shop", "key": "old"})


def revoke(site, path):
    for accessor in tokens_from(site, path):
        site.root.write("auth/token/revoke-accessor", accessor=accessor)


def lose_session_in_edit(site, person, login_path):
    person.press("Edit")
    person.fill("Value of key", "a draft")
    revoke(site, login_path)
    person.press("Save")
    person.await_text("Your session has ended")


def save_draft(site, person):
    person.await_gone("Your session has ended")
    assert "has expired" not in person.text
    person.press("Save")
    person.await_text("Version 2")
    assert site.root.read("secret/data/db")["data"] == {"user": "shop", "key": "a draft"}


def test_no_number_of_escapes_ends_an_edit_whose_session_has_ended(site, person):
    person.go(SECRET)
    log_in_as_ann(person)
    lose_session_in_edit(site, person, "auth/userpass/login/ann")
    person.keys(ESCAPE * 4)
    assert "Your session has ended" in person.dialog
    person.press("Leave this page")
    assert "Your changes are not saved" in person.dialog
    person.keys(ESCAPE)
    log_in_as_ann(person)
    save_draft(site, person)


def test_a_logout_asks_in_its_own_tab_and_keeps_the_drafts_of_the_others(site, person):
    (editor,) = person.windows()
    person.go(SECRET + "?edit")
    log_in_as_ann(person)
    person.fill("Value of key", "a draft")
    person.press("Account")
    person.press("Log out")
    assert "Your changes are not saved" in person.dialog
    person.confirm("Cancel")
    dialog = person.open_tab(SECRET + "?tab=details")
    person.press("Edit details")
    person.fill("Owner", "payments")
    person.open_tab(SECRET)
    person.press("Account")
    person.press("Log out")
    person.wait("the token stays", lambda: not tokens_from(site, "auth/userpass/login/ann"))
    for tab in (dialog, editor):
        person.switch(tab)
        person.await_text("Your session has ended")
        assert not any(text in person.run(STORED) for text in ("hvs.", "a draft", "payments"))
    log_in_as_ann(person)
    save_draft(site, person)
    person.switch(dialog)
    person.await_gone("Your session has ended")
    person.confirm("Save")
    person.await_gone("Custom metadata")
    assert site.root.read("secret/metadata/db")["custom_metadata"] == {"owner": "payments"}


def test_a_new_login_keeps_a_form_that_never_asks(site, person):
    person.go("/ui/secrets/secret/?new")
    log_in_as_ann(person)
    person.fill("Name of the secret", "named before")
    revoke(site, "auth/userpass/login/ann")
    person.press("Save")
    person.await_text("Your session has ended")
    log_in_as_ann(person)
    person.await_gone("Your session has ended")
    person.fill("Name", "key")
    person.press("Save")
    person.await_quiet()
    assert site.root.read("secret/data/named%20before")["data"] == {"key": ""}


def test_escape_keeps_a_link_until_it_is_copied(site, person):
    person.log_in(to=SECRET)
    person.press("Share")
    person.press("Create link")
    person.keys(ESCAPE)
    assert "not shown again" in person.dialog
    person.keys(ESCAPE * 3)
    person.press("Share links")
    assert "not shown again" in person.dialog
    person.confirm("Cancel")
    token = person.value("link").partition("#")[2]
    assert site.root.write("sys/wrapping/unwrap", token=token) == {"user": "shop", "key": "old"}
    person.keys(ESCAPE)
    assert not person.dialog


def test_escape_keeps_a_typed_dialog_and_a_new_token(site, person):
    person.log_in(to=SECRET + "?tab=details")
    person.press("Edit details")
    person.fill("Owner", "payments")
    person.keys(ESCAPE * 4)
    person.confirm("Save")
    person.await_text("payments")
    assert site.root.read("secret/metadata/db")["custom_metadata"] == {"owner": "payments"}
    person.follow("/ui/access/tokens")
    person.press("New token")
    person.fill("Policies", "staff")
    person.confirm("Create")
    person.keys(ESCAPE * 4)
    assert site.root.write("auth/token/lookup", token=person.value("Token"))["path"] == "auth/token/create"


def test_a_login_at_openldap_continues_an_edit(site, person):
    ldap = contents.start_directory(site)
    site.root.write("sys/auth/ldap", type="ldap")
    site.root.write(
        "auth/ldap/config",
        url=ldap.url,
        binddn=f"cn=vault,{directory.ROOT}",
        bindpass="vault-pw",
        userattr="uid",
        userdn=f"ou=people,{directory.ROOT}",
        groupdn=f"ou=groups,{directory.ROOT}",
    )
    site.root.write("auth/ldap/groups/staff", policies="staff")

    def log_in(password):
        person.choose("Method", "LDAP")
        person.fill("Username", "ann")
        person.fill("Password", password)
        person.press("Log in")

    person.go(SECRET)
    log_in("ann-pw")
    lose_session_in_edit(site, person, "auth/ldap/login/ann")
    log_in("wrong")
    assert "invalid credentials" in person.dialog
    log_in("ann-pw")
    save_draft(site, person)


@pytest.mark.long
@pytest.mark.timeout(1200)
def test_a_login_at_keycloak_continues_an_edit(site, person, tmp_path):
    callback = f"{site.address}/ui/vault/auth/oidc/oidc/callback"
    client = {"clientId": "coffer", "secret": "client-pw", "redirectUris": [callback]}
    ada = {"id": "ada", "username": "ada", "enabled": True, "credentials": [{"type": "password", "value": "ada-pw"}]}
    ada |= {"firstName": "Ada", "lastName": "Byron", "email": "ada@example.com"}

    def accept_certificate():
        """In this tab. The browser does not know the authority that the test has made."""
        person.command("Security.setIgnoreCertificateErrors", ignore=True)

    def type_password():
        person.wait("no form of Keycloak", lambda: person.run("return !!document.querySelector('#kc-login')"))
        person.type("#username", "ada")
        person.type("#password", "ada-pw")
        person.click_to_close("#kc-login")

    keycloak = site.servers.enter_context(Keycloak(tmp_path).start())
    keycloak.administer("realms", {"realm": "home", "enabled": True, "clients": [client], "users": [ada]})
    site.root.write("sys/auth/oidc", type="oidc")
    site.root.write(
        "auth/oidc/role/staff", user_claim="sub", allowed_redirect_uris=[callback], token_policies=["staff"]
    )
    site.root.write(
        "auth/oidc/config",
        oidc_discovery_url=f"https://127.0.0.1:{keycloak.port}/realms/home",
        oidc_discovery_ca_pem=Path(keycloak.tls.authority).read_text(),
        oidc_client_id="coffer",
        oidc_client_secret="client-pw",
        default_role="staff",
    )
    (editor,) = person.windows()
    accept_certificate()
    person.go(SECRET)
    person.choose("Method", "Single sign-on (OIDC)")
    person.press("Continue to the provider")
    type_password()
    lose_session_in_edit(site, person, "auth/oidc/oidc/callback")

    # Keycloak's own session ends too, so it asks for the password again.
    keycloak.administer("realms/home/users/ada/logout", {"all": True})
    # The second tab stops at another page, where it can be told about the certificate.
    person.run("const real = open; open = (to, ...rest) => { window.asked = to; real('/v1/sys/health', ...rest) }")
    person.press("Continue to the provider")
    asked = person.wait("no provider", lambda: person.run("return window.asked"))
    (second,) = person.wait("no second tab", lambda: set(person.windows()) - {editor})
    person.switch(second)
    accept_certificate()
    person.open(asked)
    type_password()
    person.switch(editor)
    save_draft(site, person)
    person.command("Network.clearBrowserCookies")
