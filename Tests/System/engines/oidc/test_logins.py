"""One server is the OIDC provider for the logins at another."""

import contextlib
import os
import re
import subprocess
import urllib.parse

import pytest

from harness.ports import free_port
from harness.waiting import HANG_LIMIT

from ..api import API
from .provider import ALGORITHMS, Provider, fetch


def trust(api, provider, redirect, mode):
    client = provider.register(redirect)
    api.write("sys/auth/oidc", type="oidc")
    api.write(
        "auth/oidc/config",
        oidc_discovery_url=provider.issuer,
        oidc_client_id=client["client_id"],
        oidc_client_secret=client["client_secret"],
    )
    api.write(
        "auth/oidc/role/staff",
        user_claim="sub",
        oidc_scopes=["profile", "groups"],
        groups_claim="groups",
        bound_claims={"groups": "staff"},
        claim_mappings={"mail": "mail"},
        allowed_redirect_uris=[redirect],
        callback_mode=mode,
        poll_interval=1,
    )


@contextlib.contextmanager
def login_command(server, port):
    with subprocess.Popen(
        [server.binary, "login", "-method=oidc", "-token-only", "role=staff", "skip_browser=true", f"port={port}"],
        env={**os.environ, "HOME": server.folder, "VAULT_ADDR": server.url},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as command:
        try:
            yield command
        finally:
            command.kill()


def next_shown(command):
    """The command shows the provider's URL, and then a code if it is needed."""
    return next(line.strip() for line in command.stderr if line.startswith("    "))


@pytest.mark.parametrize(("algorithm", "mode"), [*((name, "client") for name in ALGORITHMS), ("RS256", "direct")])
def test_the_login_command_gets_a_token_for_the_user_of_the_provider(servers, algorithm, mode):
    provider, other = Provider(servers.start(dev=True), algorithm), API(servers.start(dev=True))
    port = free_port()
    redirect = {
        "client": f"http://localhost:{port}/oidc/callback",
        "direct": f"{other.server.url}/v1/auth/oidc/oidc/callback",
    }[mode]
    trust(other, provider, redirect, mode)

    with login_command(other.server, port) as command:
        page = fetch(redirect + "?" + urllib.parse.urlencode(provider.authorize(next_shown(command))))
        if mode == "direct":
            fields = dict(re.findall(r'<input type="hidden" name="(\w+)" value="(\w+)">', page))
            fetch(redirect, {**fields, "user_code": next_shown(command)})
        output, errors = command.communicate(timeout=HANG_LIMIT)
    assert command.returncode == 0, errors
    token = other.read("auth/token/lookup-self", token=output.strip())
    assert token["display_name"] == "oidc-" + provider.entity
    assert token["meta"] == {"role": "staff", "mail": "ada@example.com"}
