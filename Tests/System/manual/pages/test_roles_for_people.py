"""The manual's roles for people, as the pages have them: they refuse outsiders, and access ends without a new login."""

import contextlib
import re
import subprocess
import urllib.parse

import pytest
import yaml

from harness.authentik import Authentik
from harness.client import Client
from harness.console import Shell, commands
from harness.faults import Clock
from harness.programs import find

from .access import Forge
from .settings import PAGES, Development, Directory, SignedTokens
from .test_pages import BLOCK, check

HOUR = 3600


@contextlib.contextmanager
def prepared(kind, binary):
    with kind(binary) as setting:
        setting.prepare()
        yield setting


def block(page, text):
    """The one block of the page that has this text."""
    [found] = (block for _, block in BLOCK.findall(PAGES[page].read_text()) if text in block)
    return found


def run(setting, page, *texts):
    with contextlib.closing(Shell(setting.home, setting.environment)) as shell:
        for text in texts:
            for command, _ in commands(block(page, text)):
                check(setting.command(command), [], setting, shell)


def assert_ends_within_a_day(person):
    granted = person.request("POST", "auth/token/renew-self", {"increment": "700h"})["auth"]["lease_duration"]
    assert 8 * HOUR < granted <= 24 * HOUR


class SingleSignOn(Development):
    """A server whose clock can be shifted, and Authentik."""

    def start_server(self):
        self.clock = Clock(self.program)
        super().start_server()

    def prepare(self):
        super().prepare()
        self.provider = self.enter_context(Authentik(self.folder))
        self.replaced = [("https://sso.example.com", self.provider.server.url), ("coffer.example", "vault.example")]


def commands_of_the_page(setting):
    run(setting, "jwt-and-oidc", "auth enable oidc", "identity/group-alias")
    return "vault-admins", "admin"


def without_a_browser(setting):
    granted = commands_of_the_page(setting)
    run(setting, "jwt-and-oidc", "callback_mode=direct")
    request = {"redirect_uri": "http://localhost:8250/oidc/callback", "client_nonce": "n"}
    begun = Client(setting.program).write("auth/oidc/oidc/auth_url", **request)
    assert begun["user_code"] and Authentik.REDIRECT_URI in urllib.parse.unquote(begun["auth_url"])
    return granted


def values_of_the_chart(setting):
    values = yaml.safe_load(block("k3s", "people.hcl"))
    setting.put("home/people.hcl", setting.placed(values["configuration"]["files"]["people.hcl"]))
    setting.environment["OIDC_CLIENT_SECRET"] = "s3cret"
    setting.run("config", "apply", "people.hcl")
    return "coffer-admins", "coffer-admin"


@pytest.mark.parametrize("configure", [commands_of_the_page, without_a_browser, values_of_the_chart])
def test_single_sign_on(binary, configure):
    with prepared(SingleSignOn, binary) as setting:
        provider, server = setting.provider, setting.program
        provider.secret = "s3cret"
        group, policy = configure(setting)
        refused = provider.log_in(server, name="mallory", groups=["guests"])
        assert refused.status == 400 and "bound claim" in str(refused.json), refused

        auth = provider.log_in(server, name="ada", groups=[group]).json["auth"]
        assert policy in auth["policies"]
        assert (auth["metadata"]["username"], auth["metadata"]["email"]) == ("ada", "ada@example.com")
        Client(server, server.root).write(f"sys/policies/acl/{policy}", policy='path "*" { capabilities = ["read"] }')
        assert re.search(r"\bada\b", setting.run("policy", "who-can", "secret/data/db"))

        # The provider tells nobody that it has deactivated Ada. She cannot log in again, but keeps renewing.
        ada = Client(server, auth["client_token"])
        for hours in (7, 14, 21):
            setting.clock.shift(hours * HOUR)
            ada.write("auth/token/renew-self")
        setting.clock.shift(24 * HOUR + 60)
        ada.is_refused("GET", "auth/token/lookup-self")


class DirectoryWithOutsider(Directory):
    ENTRIES = (
        Directory.ENTRIES
        + "\ndn: uid=mallory,ou=people,dc=example,dc=com\nobjectClass: inetOrgPerson\n"
        + "uid: mallory\ncn: Mallory\nsn: Mallory\nuserPassword: correct-horse\n"
    )


def test_ldap(binary):
    with prepared(DirectoryWithOutsider, binary) as setting:
        anybody, password = Client(setting.program), {"password": "correct-horse"}
        for text in ("auth enable ldap", "employeeType=guest"):
            run(setting, "ldap-auth", text)
            anybody.is_refused("POST", "auth/ldap/login/mallory", password, 400, "invalid credentials")
            eve = anybody.login("auth/ldap/login/eve", **password)
            assert_ends_within_a_day(eve)
        administrator = ["-H", setting.placed("ldaps://ldap.example.com"), "-D", "cn=admin,dc=example,dc=com"]
        delete = [find("ldapdelete"), "-x", *administrator, "-w", "admin-pw", "uid=eve,ou=people,dc=example,dc=com"]
        subprocess.run(delete, check=True)
        eve.is_refused("POST", "auth/token/renew-self", {}, 400, "failed to renew")


def test_github(binary, monkeypatch):
    with prepared(Forge, binary) as setting:
        run(setting, "cloud-logins", "auth enable github")
        anybody = Client(setting.program)
        eve = anybody.login("auth/github/login", token="t0ken")
        assert_ends_within_a_day(eve)
        monkeypatch.setitem(Forge.RESPONSES, "/api/v1/user/orgs", [{"id": 7}])
        anybody.is_refused("POST", "auth/github/login", {"token": "t0ken"}, 400, "not part of required org")
        eve.is_refused("POST", "auth/token/renew-self", {}, 400, "not part of required org")
        # A forge refuses every request of a deactivated account.
        monkeypatch.setattr(Forge.Handler, "do_GET", lambda handler: handler.reply(403, b"{}"))
        eve.is_refused("POST", "auth/token/renew-self", {}, 400, "failed to renew")


def test_every_user_with_a_password_has_a_maximum_lifetime():
    user = re.compile(
        r"^\$ coffer write auth/userpass/users/\w+ password=.*(?:\n> .*)*|^userpass_user (?s:.*?)^}", re.M
    )
    users = [found for path in PAGES.values() for found in user.findall(path.read_text())]
    assert users and [text for text in users if "token_max_ttl" not in text] == []


def test_the_role_of_a_pipeline_refuses_a_person_of_the_same_issuer(binary):
    with prepared(SignedTokens, binary) as setting:
        run(setting, "jwt-and-oidc", "auth enable jwt", "user_claim=repository")
        jwt = setting.issuer.token(sub="1", aud="https://vault.example.com", preferred_username="mallory")
        login = {"role": "shop-pipeline", "jwt": jwt}
        Client(setting.program).is_refused("POST", "auth/jwt/login", login, 400, "is missing")
