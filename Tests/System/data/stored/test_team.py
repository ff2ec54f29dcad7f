"""The three nodes of a team and their snapshot, written by an earlier release: the command line gets all of it back.

Each archive `*-team.tar.gz` has the data folders, the snapshot, the seal's key, what clients kept, and the file
`expected`. That file has the text that the functions below yielded for the release that wrote it.
"""

import itertools
import shutil
import subprocess

import pytest

from harness.programs import find
from harness.waiting import eventually

from ..command_line import CommandLine
from .archives import HERE, StoredNode, changes, shown, unpack

# The nodes have stored their addresses. In a private network, these ports are free.
PORTS = {"node1": 24660, "node2": 24662, "node3": 24664}
pytestmark = pytest.mark.usefixtures("private_network")


def fields(cli, path, *names):
    return f"== {path}\n" + shown(cli.json("read", path)["data"], *names)


def field(cli, path, name, change=lambda value: value):
    return f"== {path}\n" + shown(change(cli.json("read", path)["data"][name]))


def lines_with(part, text):
    return sum(part in line for line in text.splitlines())


def certificates(cli, kept):
    def openssl(*words, input=None):
        return subprocess.check_output([find("openssl"), *words], input=input, cwd=kept, text=True)

    yield field(cli, "pki/cert/ca", "certificate")
    yield field(cli, "pki_int/cert/ca_chain", "certificate")
    yield fields(cli, "pki_int/roles/web", "allowed_domains", "allow_subdomains", "max_ttl", "key_type")
    yield len(cli.json("list", "pki_int/certs"))
    serial = (kept / "revoked-serial").read_text()
    yield field(cli, f"pki_int/cert/{serial}", "revocation_time", lambda time: time > 0)
    revoked = openssl("crl", "-noout", "-text", input=cli.output("read", "-field=certificate", "pki_int/cert/crl"))
    yield lines_with(serial.replace(":", "").lstrip("0"), revoked.lower())
    new = cli.output("write", "-field=certificate", "pki_int/issue/web", "common_name=new.shop.internal", "ttl=1h")
    (kept / "new.pem").write_text(new)
    yield openssl("verify", "-CAfile", "root.pem", "-untrusted", "intermediate.pem", "new.pem").strip()
    yield fields(cli, "pki_int/config/acme", "enabled", "eab_policy", "default_directory_policy")


def auth_methods(cli, kept):
    yield fields(cli, "auth/kubernetes/config", "kubernetes_host", "disable_local_ca_jwt")
    bound = ("bound_service_account_names", "bound_service_account_namespaces")
    yield fields(cli, "auth/kubernetes/role/shop", *bound, "token_policies", "audience")
    role = "gitea_cicd_shop"
    yield fields(cli, f"auth/jwt/role/{role}", "bound_audiences", "bound_claims", "user_claim", "token_policies")
    login = cli.json("write", "auth/jwt/login", f"role={role}", f"jwt=@{kept}/jwt", VAULT_TOKEN="")
    yield shown(login["auth"], "policies", "entity_id")
    yield fields(cli, "auth/cert/certs/web", "display_name", "token_policies", "allowed_common_names")
    yield field(cli, "auth/ldap/groups/ops", "policies")
    yield field(cli, "auth/github/map/teams/ops", "value")


def engines(cli, kept):
    yield fields(cli, "database/config/shop", "plugin_name", "allowed_roles")
    yield fields(cli, "database/roles/shop", "db_name", "creation_statements", "default_ttl")
    yield fields(cli, "kubernetes/roles/deploy", "allowed_kubernetes_namespaces", "service_account_name")
    yield field(cli, "rabbitmq/roles/shop", "tags")
    yield fields(cli, "aws/roles/backup", "credential_type", "role_arns")


def system(cli, kept):
    yield fields(cli, "sys/quotas/lease-count/logins", "max_leases", "path")
    yield field(cli, "sys/policies/password/long", "policy")
    path = "identity/mfa/login-enforcement/people"
    enforcement = cli.json("read", path)["data"]
    yield f"== {path}"
    yield shown({"auth_method_types": enforcement["auth_method_types"], "n": len(enforcement["mfa_method_ids"])})
    yield fields(cli, "sys/storage/raft/snapshot-auto/config/nightly", "interval", "retain", "storage_type")
    yield lines_with("safe", cli.output("operator", "unseal-keys", "list", "-format=json"))


def secrets_and_tokens(cli, kept):
    secret = cli.json("kv get", "secret/shop/config")["data"]
    yield shown({"data": secret["data"], "version": secret["metadata"]["version"]})
    yield len(cli.json("kv list", "secret/many"))
    parent, child = ((kept / name).read_text() for name in ("parent-token", "child-token"))
    yield cli.output("kv", "get", "-field=password", "secret/shop/config", VAULT_TOKEN=child)
    yield shown(cli.json("write", "sys/leases/lookup", f"lease_id=@{kept}/lease-id")["data"], "id", "issue_time")
    yield cli.output("token", "revoke", "-self", VAULT_TOKEN=parent).strip()
    if cli.run("token", "lookup", VAULT_TOKEN=child).returncode == 0:
        yield "the child outlives its parent"


def changes_on(server, kept):
    parts = (certificates, auth_methods, engines, system, secrets_and_tokens)
    return changes(kept, itertools.chain(*(part(CommandLine(server), kept) for part in parts)))


@pytest.fixture(params=sorted(HERE.glob("*-team.tar.gz")), ids=lambda path: path.name)
def kept(request, tmp_path):
    yield unpack(request.param, tmp_path)
    shutil.rmtree(tmp_path)


def test_three_nodes_have_everything_as_stored(binary, kept, servers):
    nodes = [StoredNode(binary, kept, name, name, port, join=PORTS["node1"]) for name, port in PORTS.items()]
    for node in nodes:
        servers.callback(node.remove)
        node.start(wait=False)
    cli = CommandLine(nodes[0])
    eventually(
        lambda: lines_with("true", cli.run("operator", "raft", "list-peers").stdout) == 3,
        lambda: f"three nodes vote:\n{nodes[0].log_tail()}",
        every=0.2,
    )
    changed = changes_on(nodes[0], kept)
    assert not changed, changed


def test_a_new_node_has_everything_from_the_snapshot(binary, kept, servers):
    node = StoredNode(binary, kept, "node4", "node4", 24666)
    servers.callback(node.remove)
    node.start(flags=[f"-restore={kept}/team.snap"])
    changed = changes_on(node, kept)
    assert not changed, changed
