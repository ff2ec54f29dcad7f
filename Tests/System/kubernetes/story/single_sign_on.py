"""A company's OpenID provider, which is another Coffer server, and logins with it."""

import base64
import os
import subprocess
import urllib.parse

from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from harness.ports import free_port
from harness.program import Connection
from harness.waiting import HANG_LIMIT

PASSWORD = "correct-horse"


class Front(MockHandler):
    """Lets the client's secret be replaced, as other providers do. Coffer chooses that of its clients itself."""

    def do_GET(self):
        self.relay(self.server.provider.server.url)

    def do_POST(self):
        provider = self.server.provider
        credentials = base64.b64decode(self.headers.get("Authorization", "").removeprefix("Basic ")).decode()
        if credentials.partition(":")[2] not in provider.client_secrets.values():
            self.read_body()
            return self.reply(401, '{"error":"invalid_client"}')
        self.headers.replace_header("Authorization", "Basic " + base64.b64encode(provider.client.encode()).decode())
        return self.relay(provider.server.url)


class Provider:
    def __init__(self, team, client_secrets):
        """The values of `client_secrets` are those that the provider accepts."""
        server = self.server = team.start()
        self.client_secrets = client_secrets
        self.url = team.closing.enter_context(MockServer(Front, team.installation.host, provider=self)).url
        self.root = Client(server, server.root)
        self.root.write("sys/auth/userpass", type="userpass")
        self.accessor = self.root.read("sys/auth/userpass")["accessor"]
        self.method = self.root.write("identity/mfa/method/totp", method_name="phone", issuer="Acme")["method_id"]
        # It serves as the authenticator app of each person.
        self.root.write("sys/mounts/phones", type="totp")

    def add(self, name, group):
        self.root.write(f"auth/userpass/users/{name}", password=PASSWORD)
        entity = self.root.write("identity/entity", name=name)["id"]
        self.root.write("identity/entity-alias", name=name, canonical_id=entity, mount_accessor=self.accessor)
        self.root.write("identity/group", name=group, member_entity_ids=[entity])
        url = self.root.write("identity/mfa/method/totp/admin-generate", method_id=self.method, entity_id=entity)["url"]
        self.root.write(f"phones/keys/{name}", url=url)

    def require_second_factor(self):
        self.root.write(
            "identity/mfa/login-enforcement/people", mfa_method_ids=[self.method], auth_method_accessors=[self.accessor]
        )

    def register(self, redirect_uri):
        """The variables for the auth method that uses this provider."""
        self.root.write("identity/oidc/key/company", allowed_client_ids=["*"], algorithm="RS256")
        self.root.write("identity/oidc/scope/groups", template='{"groups": {{identity.entity.groups.names}}}')
        self.root.write(
            "identity/oidc/client/coffer", key="company", redirect_uris=[redirect_uri], assignments=["allow_all"]
        )
        self.root.write(
            "identity/oidc/provider/company", issuer=self.url, allowed_client_ids=["*"], scopes_supported=["groups"]
        )
        client = self.root.read("identity/oidc/client/coffer")
        self.client = f"{client['client_id']}:{client['client_secret']}"
        return {"provider": f"{self.url}/v1/identity/oidc/provider/company", "client_id": client["client_id"]}

    def session(self, name, passcode=True):
        """The person after a login at the provider; None if the provider wants more."""
        headers = [("X-Vault-MFA", "phone:" + self.root.read(f"phones/code/{name}")["code"])] if passcode else []
        login = Client(self.server).request("POST", f"auth/userpass/login/{name}", {"password": PASSWORD}, headers)
        token = login["auth"]["client_token"]
        return Client(self.server, token) if token else None


def login(team, provider, name):
    """Runs `coffer login`, and does what the browser does. Returns the token."""
    environment = {**os.environ, "HOME": str(team.folder), **team.environment}
    command = subprocess.Popen(
        [team.binary, "login", "-method=oidc", "-no-store", "-token-only", "skip_browser=true", f"port={free_port()}"],
        env=environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    try:
        said = ""
        for line in command.stderr:
            said += line
            if line.strip().startswith("http"):
                break
        else:
            raise AssertionError("coffer login: " + said)
        query = urllib.parse.urlsplit(line.strip()).query
        # The provider's page asks for this when the person has logged in there.
        code = provider.session(name).request("GET", "identity/oidc/provider/company/authorize?" + query)
        back = urllib.parse.urlsplit(urllib.parse.parse_qs(query)["redirect_uri"][0])
        page = Connection(back.port, timeout=HANG_LIMIT).request("GET", f"{back.path}?{urllib.parse.urlencode(code)}")
        token, errors = command.communicate(timeout=HANG_LIMIT)
        assert command.returncode == 0, f"coffer login: {errors}{page}"
        return token.strip()
    finally:
        command.kill()
        command.wait()
