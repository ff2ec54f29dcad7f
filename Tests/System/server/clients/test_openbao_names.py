"""OpenBao's variables, routes, commands and settings."""

import json
import os
import re
import signal
import subprocess

import pytest

from harness.client import Client
from harness.paths import ROOT
from harness.waiting import HANG_LIMIT, eventually

NOWHERE = "unix:///nonexistent"
REQUESTS = 'initialize "first" {\n request "mount" {\n operation = "update"\n path = "sys/mounts/a"\n }\n}\n'


@pytest.fixture
def run(binary, tmp_path):
    """Runs the program under the name that is the first word, with only these variables."""

    def run(line, *more, status=0, **variables):
        environment = {"HOME": str(tmp_path), "PATH": os.environ["PATH"], "VAULT_MAX_RETRIES": "0", **variables}
        words = [*line.split(), *map(str, more)]
        done = subprocess.run(
            words, executable=binary, env=environment, cwd=tmp_path, capture_output=True, text=True, timeout=HANG_LIMIT
        )
        assert done.returncode == status, done.stdout + done.stderr
        return done

    return run


def bao(client):
    return {"BAO_ADDR": client.server.url, "BAO_TOKEN": client.token}


def environment_in(done):
    return dict(line.split("=", 1) for line in done.stdout.splitlines() if "=" in line)


def test_bao_prefers_its_own_variables(root, run):
    root.write("sys/namespaces/shop")
    for prefix in ("", "shop/"):
        root.write(prefix + "sys/mounts/old", type="kv")
    other = {"VAULT_ADDR": NOWHERE, "VAULT_TOKEN": "other"}
    assert run("bao kv put old/x k=v", **bao(root), **other, BAO_NAMESPACE="shop").stderr == ""
    assert root.read("shop/old/x") == {"k": "v"} and root.answer("GET", "old/x").status == 404
    assert "wrapping_token" in run("bao read old/x", **bao(root), VAULT_NAMESPACE="shop", BAO_WRAP_TTL="1m").stdout
    run("bao read old/x", **bao(root), VAULT_NAMESPACE="shop", BAO_NAMESPACE="", status=2)
    assert "BAO_SKIP_VERIFY" in run("bao status", **bao(root), BAO_SKIP_VERIFY="perhaps", status=2).stderr


def test_other_names_ignore_them_with_one_note(root, run):
    assert run("coffer print token", BAO_ADDR=NOWHERE, BAO_TOKEN="b", VAULT_TOKEN="v").stdout == "v\n"
    assert run("vault version", BAO_ADDR=NOWHERE).stderr.count("Note: BAO_ADDR") == 1
    assert run("coffer status", BAO_ADDR=NOWHERE, VAULT_ADDR=root.server.url).stderr == ""


def test_only_bao_stores_its_token_at_another_path(root, run, tmp_path):
    run("bao login root", BAO_ADDR=root.server.url, BAO_TOKEN_PATH="chosen")
    assert [path.name for path in tmp_path.iterdir()] == ["chosen"]
    assert run("bao print token", BAO_TOKEN_PATH="chosen").stdout == "root\n"
    assert run("coffer print token", BAO_TOKEN_PATH="chosen", VAULT_TOKEN_PATH="chosen").stdout == "\n"


def test_a_program_keeps_the_variables_of_the_other_product(root, run):
    root.write("secret/data/kept", data={"k": "v"})
    seen = environment_in(run("bao exec -env=K=secret/kept#k -- env", **bao(root), VAULT_ADDR=NOWHERE))
    assert (seen["K"], seen["VAULT_ADDR"], seen["BAO_TOKEN"]) == ("v", NOWHERE, "root") and "VAULT_TOKEN" not in seen


@pytest.mark.parametrize("name", ["coffer", "bao"])
def test_a_program_for_a_snapshot_cannot_reach_the_real_server(servers, run, name):
    server = servers.start()
    real = {"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root, "BAO_ADDR": server.url, "BAO_TOKEN": server.root}
    run(f"{name} operator raft snapshot save a.snap", **real)
    line = f"{name} operator raft snapshot open -config={server.folder}/server.hcl a.snap -- env"
    seen = environment_in(run(line, **real, BAO_AGENT_ADDR=server.url))
    assert seen["BAO_ADDR"] == seen["VAULT_ADDR"] != server.url and "BAO_AGENT_ADDR" not in seen
    assert seen["BAO_TOKEN"] == seen["VAULT_TOKEN"] != server.root


def test_the_drop_in_of_the_manual_starts_a_server_that_reads_them(servers):
    page = (ROOT / "docs/start/move-from-vault.md").read_text()
    name = re.search(r"ExecStart=@/usr/bin/coffer (\S+) server -config=", page)[1]
    server = servers.prepare(seal="# in the environment")
    server.prefix = ["bash", "-c", f'exec -a {name} "$@"', "bash"]
    server.environment = {"BAO_SEAL_TYPE": "static", "BAO_RAFT_NODE_ID": "named"}
    server.environment |= {"BAO_STATIC_SEAL_CURRENT_KEY_ID": "1", "BAO_STATIC_SEAL_CURRENT_KEY": "ab" * 32}
    server.start()
    members = Client(server, server.root).read("sys/storage/raft/configuration")["config"]["servers"]
    assert [member["node_id"] for member in members] == ["named"]
    server.process.send_signal(signal.SIGINT)  # OpenBao's unit stops its server like this.
    assert server.process.wait(HANG_LIMIT) == 0
    server.environment |= {"BAO_STATIC_SEAL_PREVIOUS_KEY_ID": "1", "BAO_STATIC_SEAL_PREVIOUS_KEY": "ab" * 32}
    server.environment |= {"BAO_STATIC_SEAL_CURRENT_KEY_ID": "2", "BAO_STATIC_SEAL_CURRENT_KEY": "cd" * 32}
    server.start()
    assert Client(server).request("GET", "sys/seal-status")["sealed"] is False


def test_new_keys_and_a_root_token(servers, run):
    server = servers.start()
    admin, nobody = Client(server, server.root), Client(server)
    begin = "bao operator rotate-keys -target=recovery -format=json"
    run(begin, "-init", "-n=1", "-t=1", **bao(admin))
    nobody.is_refused("DELETE", "sys/rotate/recovery/init")
    run(begin, "-cancel", **bao(admin))
    nonce = json.loads(run(begin, "-init", "-n=1", "-t=1", "-verify", **bao(admin)).stdout)["nonce"]
    made = json.loads(run(begin, f"-nonce={nonce}", server.recovery_key, **bao(admin)).stdout)
    (key,) = made["keys"]
    assert admin.write("sys/rotate/recovery/verify", key=key, nonce=made["verification_nonce"])["complete"]

    nobody.is_refused("PUT", "sys/generate-root-token/attempt", {})
    attempt = admin.write("sys/generate-root-token/attempt")
    encoded = admin.write("sys/generate-root-token/update", key=key, nonce=attempt["nonce"])["encoded_token"]
    token = admin.write("sys/decode-token", encoded_token=encoded, otp=attempt["otp"])["token"]
    assert Client(server, token).read("auth/token/lookup-self")["policies"] == ["root"]


@pytest.mark.parametrize(
    ("denied", "path"), [("generate-root/*", "generate-root-token/attempt"), ("rekey/*", "rotate/root/init")]
)
def test_a_policy_restricts_both_names(servers, denied, path):
    server = servers.start()  # A development server needs no token to generate a root token.
    root = Client(server, server.root)
    rules = f'path "sys/*" {{ capabilities = ["read", "sudo"] }}\npath "sys/{denied}" {{ capabilities = ["deny"] }}'
    root.write("sys/policies/acl/keys", policy=rules)
    assert root.read("sys/" + path)["started"] is False
    root.login("auth/token/create", policies=["keys"]).is_refused("GET", "sys/" + path)


def test_requests_for_a_new_server_are_ignored_only_with_data(servers):
    server = servers.prepare(extra=REQUESTS)
    server.start(wait=False)
    assert server.process.wait(HANG_LIMIT) == 1 and "Coffer's own stanza" in server.log_tail()
    server.configure()
    server.start()
    server.stop()
    server.configure(REQUESTS)
    server.start()
    assert "stanzas are ignored" in server.log_tail(100)
    joining = servers.start(node="two", joins=server, extra=REQUESTS)
    eventually(lambda: Client(joining, server.root).answer("GET", "sys/mounts").status == 200, "the empty node joins")


def test_the_configuration_can_forbid_new_audit_devices(servers):
    declared = 'audit "file" "declared" {\n options {\n file_path = "discard"\n }\n}'
    server = servers.start(extra="unsafe_allow_api_audit_creation = false\n" + declared)
    admin = Client(server, server.root)
    device = {"type": "file", "options": {"file_path": server.folder + "/audit.log"}}
    admin.is_refused("PUT", "sys/audit/file", device, status=400, error="unsafe_allow_api_audit_creation")
    assert list(admin.read("sys/audit")) == ["declared/"]


def test_scans_and_pages(root, run):
    root.write("sys/mounts/tree", type="kv-v2")
    for name in ("a", "b/c", "d"):
        root.write("tree/data/" + name, data={"k": "v"})
    for path in ("sys/namespaces/top", "top/sys/namespaces/one", "top/one/sys/namespaces/two"):
        root.write(path)

    def keys(line):
        return json.loads(run("bao " + line, **bao(root), BAO_FORMAT="json").stdout)

    assert keys("scan tree/metadata") == keys("kv scan tree") == ["a", "b/c", "d"]
    assert keys("list -after=a -limit=1 tree/metadata") == ["b/"]
    assert keys("scan -after=a -limit=1 tree/metadata") == ["b/c"]
    assert keys("namespace scan -namespace=top") == ["one/", "one/two/"]
    assert '["scan"]' in run("bao scan -output-policy tree/metadata", **bao(root)).stdout
    assert "No value found" in run("bao kv scan tree/none", **bao(root), status=2).stderr


def test_valkey_is_the_plugin_for_redis(root):
    root.write("sys/mounts/valkey", type="database")
    details = {"host": "127.0.0.1", "port": 1, "username": "a", "password": "b", "verify_connection": False}
    root.write("valkey/config/a", plugin_name="valkey-database-plugin", **details)
    assert root.read("valkey/config/a")["plugin_name"] == "valkey-database-plugin"


def test_the_agent_reads_the_owner_of_a_sink_and_ignores_the_token_of_clients(root, run, tmp_path):
    (tmp_path / "token").write_text(root.token)
    # Only root can give a file away.
    ids = {"uid": 1234, "gid": 2345} if os.geteuid() == 0 else {"uid": os.geteuid(), "gid": os.getegid()}
    method = {"type": "token_file", "config": {"token_file_path": "token"}}
    sink = {"type": "file", "config": {"path": "sink", **ids}}
    (tmp_path / "agent.json").write_text(json.dumps({"auto_auth": {"method": [method], "sink": [sink]}}))
    clients = {"BAO_TOKEN": "other", "BAO_AGENT_ADDR": NOWHERE, "BAO_WRAP_TTL": "1m"}
    run("bao agent -exit-after-auth -config=agent.json", BAO_ADDR=root.server.url, **clients)
    written = tmp_path / "sink"
    assert (written.read_text(), written.stat().st_uid, written.stat().st_gid) == (root.token, *ids.values())
