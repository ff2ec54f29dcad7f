"""A company's OpenID provider as the browser sees it: another Coffer server, and the login page that it lacks."""

import html
import http.client
import urllib.parse

from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from harness.waiting import HANG_LIMIT

PAGE = """<!DOCTYPE html><title>Acme</title><h1>Acme login</h1><p>{problem}</p>
<form method="post"><input name="username"><input name="password" type="password"><button>Log in</button></form>"""
FORM = """<!DOCTYPE html><title>Acme</title><form method="post" action="{action}">{fields}</form>
<script>document.forms[0].submit()</script>"""


class Handler(MockHandler):
    def do_GET(self):
        if self.path.startswith("/v1/"):
            return self.forward()
        self.page(PAGE.format(problem=""))

    def do_POST(self):
        if self.path.startswith("/v1/"):
            return self.forward()
        form = dict(urllib.parse.parse_qsl(self.read_body().decode()))
        answer = Client(self.server.provider).answer(
            "POST", f"auth/userpass/login/{form['username']}", {"password": form["password"]}
        )
        if answer.status != 200:
            return self.page(PAGE.format(problem="Wrong name or password"))
        user = Client(self.server.provider, answer.json["auth"]["client_token"])
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(self.path).query))
        mode = query.pop("response_mode", "query")
        code = user.request("GET", "identity/oidc/provider/acme/authorize?" + urllib.parse.urlencode(query))
        if mode == "form_post":
            fields = "".join(
                f'<input type="hidden" name="{name}" value="{html.escape(value)}">' for name, value in code.items()
            )
            return self.page(FORM.format(action=html.escape(query["redirect_uri"]), fields=fields))
        self.reply(303, headers={"Location": query["redirect_uri"] + "?" + urllib.parse.urlencode(code)})

    def page(self, text):
        self.answer(200, "text/html", text.encode())

    def answer(self, status, kind, body):
        self.reply(status, body, {"Content-Type": kind})

    def forward(self):
        """Discovery, keys and the token endpoint are the server's own."""
        connection = http.client.HTTPConnection("127.0.0.1", self.server.provider.port, timeout=HANG_LIMIT)
        headers = {name: self.headers[name] for name in ("Authorization", "Content-Type") if self.headers[name]}
        connection.request(self.command, self.path, self.read_body(), headers)
        response = connection.getresponse()
        self.answer(response.status, response.headers.get("Content-Type", ""), response.read())
        connection.close()


def type_login(browser, password="pw"):
    """Fills in the form, up to its button."""
    browser.await_text("Acme login")
    browser.type("[name=username]", "ada")
    browser.type("[name=password]", password)


class LoginPage:
    """`ada` can log in with the password `pw`, and belongs to the group `staff`."""

    def __init__(self, provider, redirect_uris):
        self.server = MockServer(Handler, provider=provider)
        address = self.server.url
        root = Client(provider, provider.root)
        root.write("sys/auth/userpass", type="userpass")
        root.write("auth/userpass/users/ada", password="pw")
        entity = root.request("POST", "auth/userpass/login/ada", {"password": "pw"})["auth"]["entity_id"]
        root.write("identity/group", name="staff", member_entity_ids=[entity])
        root.write("identity/oidc/key/acme", allowed_client_ids=["*"], algorithm="ES256")
        root.write("identity/oidc/scope/groups", template='{"groups": {{identity.entity.groups.names}}}')
        root.write("identity/oidc/client/coffer", key="acme", redirect_uris=redirect_uris, assignments=["allow_all"])
        root.write("identity/oidc/provider/acme", issuer=address, allowed_client_ids=["*"], scopes_supported=["groups"])
        client = root.read("identity/oidc/client/coffer")
        self.configuration = {
            "oidc_discovery_url": address + "/v1/identity/oidc/provider/acme",
            "oidc_client_id": client["client_id"],
            "oidc_client_secret": client["client_secret"],
            "default_role": "staff",
        }

    def close(self):
        self.server.server_close()
