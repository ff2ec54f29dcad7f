"""The provider `p`, and somebody who has logged in at its server."""

import json
import urllib.parse
import urllib.request

from harness.waiting import HANG_LIMIT

from ..api import API

ALGORITHMS = ["RS256", "RS384", "RS512", "ES256", "ES384", "ES512", "EdDSA"]
# Quotes and braces, which must stay inside the claim.
NAME = 'ada", "admin": true, "x": "{{time.now}}'


def fetch(url, form=None):
    with urllib.request.urlopen(url, form and urllib.parse.urlencode(form).encode(), timeout=HANG_LIMIT) as answer:
        return answer.read().decode()


def fetch_json(url):
    return json.loads(fetch(url))


class Provider(API):
    """`token` and `entity` are the user's. The key `k` has the given algorithm."""

    def __init__(self, server, algorithm):
        super().__init__(server)
        self.issuer = f"{server.url}/v1/identity/oidc/provider/p"
        self.write("sys/auth/userpass", type="userpass")
        self.write("sys/policies/acl/tokens", policy='path "identity/oidc/token/*" { capabilities = ["read"] }')
        self.write("auth/userpass/users/ada", password="pw", token_policies=["tokens"])
        auth = self.ask("POST", "auth/userpass/login/ada", {"password": "pw"}).json["auth"]
        self.token, self.entity = auth["client_token"], auth["entity_id"]
        self.write(f"identity/entity/id/{self.entity}", name=NAME, metadata={"mail": "ada@example.com"})
        self.write("identity/group", name="staff", member_entity_ids=[self.entity])
        profile = '{"name": {{identity.entity.name}}, "mail": {{identity.entity.metadata.mail}}}'
        self.write("identity/oidc/scope/profile", template=profile)
        self.write("identity/oidc/scope/groups", template='{"groups": {{identity.entity.groups.names}}}')
        self.write("identity/oidc/provider/p", allowed_client_ids=["*"], scopes_supported=["profile", "groups"])
        self.write("identity/oidc/key/k", algorithm=algorithm, allowed_client_ids=["*"])

    def register(self, redirect, **fields):
        """A client, with its ID and secret."""
        self.write("identity/oidc/client/app", key="k", redirect_uris=[redirect], assignments=["allow_all"], **fields)
        return self.read("identity/oidc/client/app")

    def authorize(self, url):
        """Asks for a code, as the page at this URL does for the user. Returns the parameters of the redirect."""
        query = urllib.parse.urlsplit(url).query
        return self.ask("GET", f"identity/oidc/provider/p/authorize?{query}", token=self.token).json
