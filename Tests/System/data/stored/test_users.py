"""One node as users have it, written by an earlier release: the command line gets all of it back.

Each archive `*-users.tar.gz` has the data folder, the seal's key, what clients kept, and the file `expected`. That file
has the text that the functions below yielded for the release that wrote it.
"""

import itertools

import pytest

from ..command_line import CommandLine
from .archives import HERE, StoredNode, changes, shown, unpack


def data(cli, path, *names):
    return shown(cli.json("read", path)["data"], *names)


def system(cli, kept):
    def engine(mount):
        config = {name: mount["config"][name] for name in ("default_lease_ttl", "max_lease_ttl")}
        return {"config": config, **{name: mount[name] for name in ("type", "options", "description")}}

    yield shown({path: engine(mount) for path, mount in cli.json("secrets list").items()})
    methods = cli.json("auth list")
    yield shown({path: {"type": mount["type"], "description": mount["description"]} for path, mount in methods.items()})
    yield shown({path: {"type": device["type"]} for path, device in cli.json("audit list").items()})
    for name in cli.output("policy", "list").split():
        yield f"== {name}"
        if name != "root":
            yield cli.output("policy", "read", name).removesuffix("\n")


def secrets(cli, kept):
    yield shown(cli.json("kv get", "secret/app/config")["data"])
    yield shown(cli.json("kv get", "-version=1", "secret/app/config")["data"])
    yield shown(cli.json("kv metadata get", "secret/app/config")["data"])
    yield shown(cli.json("kv get", "secret/ümläut/日本")["data"]["data"])
    yield len(cli.json("kv list", "secret/many"))
    yield shown(cli.json("kv get", "flat/smtp")["data"])


def transit(cli, kept):
    # The keys of these releases go on accepting a context that they do not use.
    for name, fields in (("cipher1", []), ("cipher2", ["context=c2hvcA=="])):
        yield cli.output("write", "-field=plaintext", "transit/decrypt/k", f"ciphertext=@{kept / name}", *fields)
    yield data(cli, "transit/keys/k", "type", "latest_version", "min_decryption_version", "exportable")
    yield cli.output("write", "-field=valid", "transit/verify/ed", "input=aGVsbG8=", f"signature=@{kept}/signature")


def settings(cli, kept):
    yield data(cli, "auth/approle/role/ci")
    yield data(cli, "auth/userpass/users/ann")
    yield data(cli, "identity/entity/name/ann", "name", "policies", "metadata")
    yield data(cli, "identity/group/name/ops", "name", "policies", "type")
    yield cli.output("read", "-field=public_key", "ssh/config/ca")
    yield data(cli, "ssh/roles/dev", "key_type", "default_user", "ttl")
    yield data(cli, "totp/keys/phone")
    yield data(cli, "sys/quotas/rate-limit/r")
    yield data(cli, "identity/oidc/key/main", "algorithm")
    yield data(cli, "sys/config/cors", "enabled", "allowed_origins")


def logins_and_tokens(cli, kept):
    for words in (
        ["login", "-no-store", "-field=token", "-method=userpass", "username=ann", "password=p@ss wörd"],
        ["write", "-field=token", "auth/approle/login", f"role_id=@{kept}/role-id", f"secret_id=@{kept}/secret-id"],
    ):
        yield int(cli.output(*words, VAULT_TOKEN="").startswith("hvs"))
    token = (kept / "app-token").read_text()
    yield cli.output("kv", "get", "-field=user", "secret/app/config", VAULT_TOKEN=token)
    found = cli.json("token lookup", VAULT_TOKEN=token)["data"]
    yield shown(found, "policies", "display_name", "explicit_max_ttl", "meta", "orphan", "period")
    yield shown(cli.json("unwrap", (kept / "wrapping-token").read_text())["data"]["data"])


@pytest.mark.parametrize("archive", sorted(HERE.glob("*-users.tar.gz")), ids=lambda path: path.name)
def test_everything_is_as_stored(binary, servers, tmp_path, archive):
    kept = unpack(archive, tmp_path)
    server = StoredNode(binary, kept, "data", "node1")
    servers.callback(server.remove)
    server.start()
    parts = (part(CommandLine(server), kept) for part in (system, secrets, transit, settings, logins_and_tokens))
    changed = changes(kept, itertools.chain(*parts))
    assert not changed, changed
