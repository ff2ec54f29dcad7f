"""What docs/concepts/policies.md and the reference for policies say about their examples."""

import re

import pytest

from .settings import PAGES, Development

PAGE = PAGES["policies"].read_text()
RULES = PAGES["subjects/policies"].read_text()


@pytest.fixture(scope="module")
def server(binary):
    with Development(binary) as setting:
        setting.prepare()
        yield setting


def client_with(server, policy):
    root = server.program.connection(token="root")
    assert root.request("PUT", "/v1/sys/policies/acl/example", {"policy": policy}).status == 204
    return server.run("token", "create", "-policy=example", "-field=token")


def example(name):
    return re.search(rf"```hcl\n# {name}.hcl\n(.*?)```", PAGE + RULES, re.S)[1]


def test_wildcards_match_as_the_table_shows(server):
    rows = re.findall(r"^\| `(kv/\S+)` \| (.*) \| (.*) \|$", PAGE, re.M)
    assert rows
    for pattern, matched, others in rows:
        token = client_with(server, f'path "{pattern}" {{ capabilities = ["read"] }}')
        for paths, expected in ((matched, "read"), (others, "deny")):
            for path in re.findall("`(.*?)`", paths):
                assert server.run("token", "capabilities", token, path).strip() == expected, (pattern, path)


def test_the_administrator_manages_mounts_logins_and_secrets(server):
    client = server.program.connection(token=client_with(server, example("admin")))
    for path, body in (
        ("sys/mounts/team", {"type": "kv"}),
        ("sys/auth/userpass", {"type": "userpass"}),
        ("auth/userpass/users/eve", {"password": "correct-horse"}),
        ("identity/group", {"name": "team"}),
        ("secret/data/shop", {"data": {"a": "b"}}),
    ):
        assert client.request("POST", f"/v1/{path}", body).status in (200, 204), path


def test_a_secret_id_is_delivered_only_wrapped_and_within_the_limit(server):
    server.run("auth", "enable", "approle")
    server.run("write", "auth/approle/role/shop", "token_policies=shop")
    client = server.program.connection(token=client_with(server, example("deliver")))

    def status(ttl=None):
        headers = [("X-Vault-Wrap-TTL", ttl)] if ttl else []
        return client.request("POST", "/v1/auth/approle/role/shop/secret-id", {}, headers=headers).status

    assert [status(), status("6m"), status("5m")] == [403, 403, 200]


def test_the_pattern_wins_that_the_reference_names(server):
    rows = re.findall(r"\| `(kv/\S+)` \| `(kv/\S+)` \|$", RULES, re.M)
    assert rows
    for winner, loser in rows:
        path = "kv/shop/eu/db" if winner.count("/") == 3 else "kv/shop/db"
        weak = f'path "{loser}" {{ capabilities = ["update"] }}\n'
        for policy, expected in ((weak, "update"), (f'{weak}path "{winner}" {{ capabilities = ["read"] }}', "read")):
            assert server.run("token", "capabilities", client_with(server, policy), path).strip() == expected, policy


def test_parameters_are_compared_as_the_reference_shows(server):
    server.run("auth", "enable", "-path=teams", "approle")
    policy = example("team-roles").replace("auth/approle/", "auth/teams/")
    client = server.program.connection(token=client_with(server, policy))
    rows = re.findall(r"^\| `(.*?)` \| (allowed|denied) \|", RULES, re.M)
    assert rows
    for parameters, result in rows:
        body = dict(pair.split("=") for pair in parameters.split())
        status = client.request("POST", "/v1/auth/teams/role/team-a", body).status
        assert status in ((200, 204) if result == "allowed" else (403,)), parameters
