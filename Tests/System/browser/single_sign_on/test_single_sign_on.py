"""Single sign-on with a real browser: a person logs in at the page of an OpenID provider."""

import contextlib
import os
import re
import subprocess
from pathlib import Path

import pytest

from harness.client import Client
from harness.ports import free_port
from harness.waiting import HANG_LIMIT, eventually

from .login_page import LoginPage, type_login


class Company:
    """The server that people log in to, their provider, and a browser."""

    def __init__(self, servers, browser):
        self.coffer, provider = servers.start(dev=True), servers.start(dev=True)
        self.browser = browser
        self.port = free_port()
        self.address = f"http://127.0.0.1:{self.coffer.port}"
        self.local = f"http://localhost:{self.port}/oidc/callback"
        self.callback = f"{self.address}/v1/auth/oidc/oidc/callback"
        self.interface = f"{self.address}/ui/vault/auth/oidc/oidc/callback"
        self.page = LoginPage(provider, [self.local, self.callback, self.interface])
        servers.callback(self.page.close)
        self.root = Client(self.coffer, self.coffer.root)
        self.root.write("sys/auth/oidc", type="oidc")
        self.root.write("auth/oidc/config", **self.page.configuration)

    def role(self, redirect_uri, **fields):
        self.root.write(
            "auth/oidc/role/staff",
            user_claim="sub",
            groups_claim="groups",
            oidc_scopes=["groups"],
            bound_claims={"groups": "staff"},
            allowed_redirect_uris=[redirect_uri],
            poll_interval=1,
            **fields,
        )

    @contextlib.contextmanager
    def command(self):
        """`coffer login` on a desktop whose browser is this one. Its errors say what the terminal shows."""
        opener, opened = Path(self.coffer.folder, "xdg-open"), Path(self.coffer.folder, "xdg-open.url")
        opener.write_text('#!/bin/sh\nprintf %s "$1" > "$0.new" && mv "$0.new" "$0.url"\n')
        opener.chmod(0o755)
        environment = {
            **os.environ,
            "HOME": self.coffer.folder,
            "VAULT_ADDR": self.address,
            "DISPLAY": ":0",
            "PATH": self.coffer.folder + ":" + os.environ["PATH"],
        }
        command = subprocess.Popen(
            [self.coffer.binary, "login", "-method=oidc", "-no-store", "-token-only", f"port={self.port}"],
            env=environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )
        try:
            eventually(opened.exists, "the command opens a browser")
            self.browser.open(opened.read_text())
            yield command
        finally:
            command.kill()
            command.wait()

    def log_in_at_the_provider(self, password="pw"):
        type_login(self.browser, password)
        self.browser.click("button")

    def verify(self, command):
        """The command has printed a token of ada's."""
        token, errors = command.communicate(timeout=HANG_LIMIT)
        assert command.returncode == 0, f"coffer login: {errors}"
        self.verify_token(token.strip())

    def verify_token(self, token):
        assert Client(self.coffer, token).read("auth/token/lookup-self")["meta"] == {"role": "staff"}


@pytest.fixture
def company(servers, browser):
    yield Company(servers, browser)
    browser.start_afresh()


def test_the_command_listens_for_the_browser_on_this_machine(company):
    company.role(company.local)
    with company.command() as command:
        company.log_in_at_the_provider(password="wrong")
        company.browser.await_text("Wrong name or password")
        company.log_in_at_the_provider()
        company.browser.await_text("You are logged in.")
        company.verify(command)


@pytest.mark.parametrize(
    ("registered", "settings"),
    [
        pytest.param("callback", {}, id="callback of the server"),
        pytest.param("interface", {}, id="provider knows only the web interface"),
        pytest.param("callback", {"oidc_response_mode": "form_post"}, id="provider answers with a form"),
    ],
)
def test_the_browser_returns_to_the_server_and_asks_for_the_code_of_the_terminal(company, registered, settings):
    company.root.write("auth/oidc/config", **company.page.configuration, **settings)
    company.role(getattr(company, registered), callback_mode="direct")
    with company.command() as command:
        company.log_in_at_the_provider()
        company.browser.await_text("Confirm the login")
        company.browser.type("[name=user_code]", "BBBB-BBBB")
        company.browser.click("button")
        company.browser.await_text("This code is wrong. 4 attempts are left.")
        code = next(found[0] for line in command.stderr if (found := re.findall(r"^    (\w{4}-\w{4})$", line)))
        company.browser.type("[name=user_code]", code.lower())
        company.browser.click("button")
        company.browser.await_text("Logged in")
        company.verify(command)


def test_the_provider_answers_a_web_interface_with_a_form(company):
    """A page at the server's address opens the provider's in a second window, which then tells it to go on."""
    company.root.write("auth/oidc/config", **company.page.configuration, oidc_response_mode="form_post")
    company.role(company.interface)
    browser, client = company.browser, Client(company.coffer)
    begun = client.write("auth/oidc/oidc/auth_url", role="staff", redirect_uri=company.interface, client_nonce="n")
    browser.open(company.address + "/v1/sys/health")
    own = browser.windows()
    browser.run("addEventListener('message', event => { window.told = event.data })")
    browser.run("open(arguments[0])", begun["auth_url"])
    second = browser.wait("no second window", lambda: [window for window in browser.windows() if window not in own])
    browser.switch(second[0])
    type_login(browser)
    browser.click_to_close("button")
    browser.switch(own[0])
    told = browser.wait("no message from the second window", lambda: browser.run("return window.told"))
    assert (told["source"], told["path"]) == ("oidc-callback", "oidc"), told
    login = client.request("GET", f"auth/oidc/oidc/callback?code={told['code']}&client_nonce=n&state={told['state']}")
    company.verify_token(login["auth"]["client_token"])
