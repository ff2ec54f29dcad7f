"""Logging in, staying logged in, and logging out."""

import base64
import hashlib
import hmac
import struct
import time
import urllib.parse

import pytest

from harness import directory
from harness.client import Client

from ..single_sign_on.login_page import LoginPage, type_login
from . import contents


@pytest.fixture(autouse=True)
def prepared(site):
    contents.add_secrets(site)
    contents.add_staff(site)


def tokens_from(site, path):
    """The accessors of all tokens that a login at this path issued."""
    accessors = site.root.request("LIST", "auth/token/accessors")["data"]["keys"]
    # A token may be revoked between the list and its lookup.
    answers = {one: site.root.answer("POST", "auth/token/lookup-accessor", {"accessor": one}) for one in accessors}
    return [one for one, answer in answers.items() if answer.status == 200 and answer.json["data"]["path"] == path]


def log_in_as_ann(person):
    person.choose("Method", "Staff")
    person.fill("Username", "ann")
    person.fill("Password", "correct-horse")
    person.press("Log in")


def test_logs_in_with_a_password_returns_to_the_page_and_logs_out(site, person):
    person.go("/ui/secrets/secret/web/session")
    person.await_text("You return to the page")
    person.choose("Method", "Staff")
    person.fill("Username", "ann")
    person.press("Log in")
    person.await_text("Fill in “Password”")
    person.fill("Password", "wrong")
    person.press("Log in")
    person.await_text("invalid username or password")
    person.fill("Password", "correct-horse")
    person.press("Log in")
    person.await_text("Version 1")
    person.open(person.url)
    person.await_text("Version 1")
    assert person.url.endswith("/ui/secrets/secret/web/session")
    assert not any("correct-horse" in address for address in person.addresses())
    assert tokens_from(site, "auth/userpass/login/ann")
    person.press("Account")
    person.press("Log out")
    person.await_text("Method")
    person.wait("the token stays", lambda: not tokens_from(site, "auth/userpass/login/ann"))


def test_tabs_share_a_login_and_its_end(site, person):
    page = "/ui/secrets/secret/web/session"
    (waiting,) = person.windows()
    person.go(page)
    person.await_text("Method")
    person.open_tab(page)
    log_in_as_ann(person)
    person.element("Show key")
    later = person.open_tab(page)
    person.element("Show key")
    person.switch(waiting)
    person.element("Show key")
    assert len(tokens_from(site, "auth/userpass/login/ann")) == 1
    assert "hvs." not in person.run("return JSON.stringify(localStorage) + document.cookie")
    person.press("Account")
    person.press("Log out")
    person.await_text("Method")
    person.switch(later)
    person.await_text("Method")
    assert person.run("return sessionStorage.getItem('coffer.token')") is None


def test_a_login_can_stay_in_its_tab(person):
    (first,) = person.windows()
    person.go("/ui/secrets/")
    person.choose("Method", "Token")
    person.fill("Token", "root")
    person.press("Stay logged in, also in other tabs")
    person.press("Log in")
    person.element("Account: token")
    person.open_tab("/ui/secrets/")
    log_in_as_ann(person)
    person.element("Account: ann")
    person.switch(first)
    assert person.has("Account: token")


def test_logs_in_with_an_account_of_a_directory(site, person):
    """At a path that the page does not list. The group in the directory gives the rights."""
    ldap = contents.start_directory(site)
    site.root.write("sys/auth/company", type="ldap")
    site.root.write(
        "auth/company/config",
        url=ldap.url,
        binddn=f"cn=vault,{directory.ROOT}",
        bindpass="vault-pw",
        userattr="uid",
        userdn=f"ou=people,{directory.ROOT}",
        groupdn=f"ou=groups,{directory.ROOT}",
    )
    site.root.write("auth/company/groups/staff", policies="staff")
    person.go("/ui/secrets/secret/web/session")
    person.choose("Method", "LDAP")
    person.press("The method has another path")
    person.fill("Path", "company")
    person.fill("Username", "ann")
    person.fill("Password", "wrong")
    person.press("Log in")
    person.await_text("invalid credentials")
    person.fill("Password", "ann-pw")
    person.press("Log in")
    person.element("Show key")
    person.press("Account: ann")
    person.await_text("Policies: default, staff")


def test_renews_the_token_while_somebody_uses_the_page(site, person):
    """A failed renewal is tried again. The session ends when nobody uses the page."""
    auth = site.root.request("POST", "auth/token/create", {"policies": ["staff"], "ttl": "1h"})["auth"]

    def is_renewed():
        return "last_renewal_time" in site.root.write("auth/token/lookup-accessor", accessor=auth["accessor"])

    person.log_in(auth["client_token"], to="/ui/secrets/secret/web/session")
    person.element("Show key")
    with person.cut_off("auth/token/renew-self"):
        person.let_pass(minutes=31)
    assert not is_renewed()
    person.let_pass(minutes=15)
    assert is_renewed()
    person.let_pass(minutes=40)
    assert "Your session has ended" not in person.text
    person.let_pass(minutes=21)
    person.await_text("Your session has ended")


def passcode(secret):
    key = base64.b32decode(secret + "=" * (-len(secret) % 8))
    digest = hmac.digest(key, struct.pack(">Q", int(time.time()) // 30), hashlib.sha1)
    start = digest[-1] & 15
    return f"{(struct.unpack('>I', digest[start : start + 4])[0] & 0x7FFFFFFF) % 1000000:06}"


def test_asks_for_the_second_factor(site, person):
    root = site.root
    method = root.write("identity/mfa/method/totp", issuer="Acme", method_name="phone")["method_id"]
    entity = root.request("POST", "auth/userpass/login/ann", {"password": "correct-horse"})["auth"]["entity_id"]
    url = root.write("identity/mfa/method/totp/admin-generate", method_id=method, entity_id=entity)["url"]
    secret = urllib.parse.parse_qs(urllib.parse.urlsplit(url).query)["secret"][0]
    accessor = root.read("sys/auth/userpass")["accessor"]
    root.write("identity/mfa/login-enforcement/people", mfa_method_ids=[method], auth_method_accessors=[accessor])
    person.go("/ui/")
    log_in_as_ann(person)
    person.await_text("Second factor")
    person.fill("Passcode", "000000")
    person.press("Log in")
    person.await_text("passcode")
    person.fill("Passcode", passcode(secret))
    person.press("Log in")
    person.element("Account: ann")


def single_sign_on(site, person, mode="query", keep=False):
    """In the same tab, with the callback address that existing providers have registered."""
    callback = f"{site.address}/ui/vault/auth/oidc/oidc/callback"
    page = LoginPage(site.servers.start(dev=True), [callback, callback.replace("/ui/vault/", "/v1/")])
    site.servers.callback(page.close)
    site.root.write("sys/auth/oidc", type="oidc")
    site.root.write("auth/oidc/config", **page.configuration, oidc_response_mode=mode)
    site.root.write(
        "auth/oidc/role/staff", user_claim="sub", allowed_redirect_uris=[callback], token_policies=["staff"]
    )
    person.go("/ui/secrets/secret/web/session")
    person.await_text("Method")
    person.choose("Method", "Single sign-on (OIDC)")
    if not keep:
        person.press("Stay logged in, also in other tabs")
    person.press("Continue to the provider")
    type_login(person)
    person.click("button")
    person.element("Show key")
    assert person.url.endswith("/ui/secrets/secret/web/session")
    assert person.run("return sessionStorage.getItem('coffer.token') !== null") == keep


@pytest.mark.parametrize(("mode", "keep"), [("query", False), ("form_post", True)])
def test_logs_in_at_an_openid_provider(site, person, mode, keep):
    single_sign_on(site, person, mode, keep)


def test_continues_after_the_session_has_expired(site, person):
    """What somebody typed stays when the session ends."""
    token = site.root.request("POST", "auth/userpass/login/ann", {"password": "correct-horse"})["auth"]["client_token"]
    person.log_in(token, to="/ui/secrets/secret/web/session?edit")
    person.fill("Value of key", "typed before")
    person.press("Show values")
    Client(site.root.server, token).request("POST", "auth/token/revoke-self", {})
    person.press("Save")
    person.await_text("Your session has ended")
    log_in_as_ann(person)
    person.await_gone("Your session has ended")
    assert person.has("Show values"), "the values are masked again"
    person.press("Save")
    person.await_text("Version 2")
    assert site.root.read("secret/data/web/session")["data"] == {"key": "typed before"}


def test_is_the_login_page_for_other_applications(site, person):
    """Another application sends people here: the page logs them in, and sends them back with a code."""
    root = site.root
    root.write("identity/oidc/client/wiki", redirect_uris=[site.address + "/v1/sys/health"], assignments=["allow_all"])
    client = root.read("identity/oidc/client/wiki")["client_id"]
    root.write("identity/oidc/provider/company", allowed_client_ids=["*"])
    query = {
        "client_id": client,
        "redirect_uri": site.address + "/v1/sys/health",
        "response_type": "code",
        "scope": "openid",
        "state": "s1",
    }
    page = "/ui/vault/identity/oidc/provider/company/authorize?"
    person.go(page + urllib.parse.urlencode({**query, "prompt": "login"}))
    log_in_as_ann(person)
    person.wait(
        "the page does not go back",
        lambda: "code=" in person.url and "state=s1" in person.url and "/v1/sys/health" in person.url,
    )
    person.go(page + urllib.parse.urlencode({**query, "redirect_uri": "https://evil.example/"}))
    person.await_text("The application cannot log you in")


def test_continues_after_a_login_at_the_provider_in_a_second_tab(site, person):
    """When the session has expired, the provider opens in a second tab, and the first one keeps what was typed."""
    single_sign_on(site, person)
    person.press("Edit")
    person.fill("Value of key", "typed with single sign-on")
    for accessor in tokens_from(site, "auth/oidc/oidc/callback"):
        site.root.write("auth/token/revoke-accessor", accessor=accessor)
    person.press("Save")
    person.await_text("Your session has ended")
    own = person.windows()
    person.run("const real = open; window.open = address => { window.asked = address; window.open = real }")
    person.press("Continue to the provider")
    asked = urllib.parse.urlsplit(person.wait("no provider", lambda: person.run("return window.asked")))
    refusal = {"state": urllib.parse.parse_qs(asked.query)["state"][0], "error": "access_denied"}
    own.append(person.open_tab("/ui/vault/auth/oidc/oidc/callback?" + urllib.parse.urlencode(refusal)))
    person.switch(own[0])
    person.await_text("The provider refused the login: access_denied")
    person.press("Continue to the provider")
    second = person.wait("no second tab", lambda: [window for window in person.windows() if window not in own])
    person.switch(second[0])
    type_login(person)
    person.click_to_close("button")
    person.switch(own[0])
    person.await_gone("Your session has ended")
    person.press("Save")
    person.wait(
        "nothing was saved",
        lambda: site.root.read("secret/data/web/session")["data"]["key"] == "typed with single sign-on",
    )
