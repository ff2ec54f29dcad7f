"""Flags at any position, empty selections, hints, help, and what only a terminal shows."""

import base64
import json
import os
import pty
import shlex
import subprocess

import pytest

from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from harness.ports import free_port
from harness.program import Connection
from harness.waiting import HANG_LIMIT, eventually


def hint(done):
    """The words of the command in the only hint."""
    (line,) = [line for line in done.stderr.splitlines() if line.startswith("Hint: ")]
    assert done.stderr.endswith(line + "\n")
    return shlex.split(line.rpartition(" coffer ")[2])


def holder(root, policy):
    name = f"p{abs(hash(policy))}"
    root.write(f"sys/policies/acl/{name}", policy=policy)
    return Client(root.server, root.request("POST", "auth/token/create", {"policies": [name]})["auth"]["client_token"])


def in_terminal(root, folder, *words, **variables):
    """All bytes that a terminal gets from the command."""
    ours, theirs = pty.openpty()
    environment = {"VAULT_ADDR": root.server.url, "VAULT_TOKEN": root.token, **variables}
    with subprocess.Popen([root.server.binary, *words], env=environment, cwd=folder, stdout=theirs, stderr=theirs):
        os.close(theirs)
        shown = b""
        with open(ours, "rb", buffering=0) as screen:
            try:
                while piece := screen.read(4096):
                    shown += piece
            except OSError:
                pass
    return shown.decode()


def fields(terminal, path):
    return json.loads(terminal.run("kv", "get", path, "-format=json").stdout)["data"]["data"]


def test_a_flag_counts_wherever_it_stands(terminal):
    done = terminal.run("kv", "-mount", "secret", "put", "flags", "a=1", "-format=json", "--", "-Xmx=1g", "-cas=7")
    assert json.loads(done.stdout)["data"]["version"] == 1
    terminal.run("kv", "put", "secret/flags", "a=2", "-cas=0", status=2)
    assert fields(terminal, "secret/flags") == {"a": "1", "-Xmx": "1g", "-cas": "7"}
    assert json.loads(terminal.run("read", "secret/data/flags", "-wrap-ttl=1m", "-format", "json").stdout)["wrap_info"]


@pytest.mark.parametrize(
    "command",
    [
        "kv delete -versions= secret/kept",
        "kv delete -versions=, secret/kept",
        "kv metadata delete -mount=secret ''",
        "kv rotate -field= secret/kept -- true",
        "token renew ''",
        "token lookup ' '",
        "token create -role=",
        "token revoke -mode=path ''",
        "lease revoke -prefix /",
        "namespace lock ''",
        "unwrap ''",
        "config apply -prune ''",
        "emergency revoke -field= secret/kept",
        "operator raft snapshot restore -at= folder",
        "kubernetes release-secrets -force -context=",
    ],
)
def test_an_empty_selection_is_refused(terminal, command):
    terminal.run("kv", "put", "secret/kept", "a=1")
    errors = terminal.run(*shlex.split(command), status=1).stderr
    assert "is empty. Nothing was done." in errors or "No versions provided" in errors
    assert fields(terminal, "secret/kept") == {"a": "1"}


def test_an_empty_mount_or_namespace_keeps_its_meaning(terminal):
    terminal.run("kv", "put", "secret/gone", "a=1")
    assert "secret/data/gone" in terminal.run("kv", "delete", "-mount=", "-namespace=", "secret/gone").stdout


def test_versions_of_a_plain_engine_are_not_deleted(terminal):
    terminal.run("secrets", "enable", "-path=plain", "kv")
    terminal.run("kv", "put", "plain/a", "b=c")
    terminal.run("kv", "delete", "-versions=2", "plain/a", status=1)
    assert terminal.run("kv", "get", "-field=b", "plain/a").stdout == "c"


def test_lines_that_end_with_a_bare_carriage_return_are_refused(terminal):
    terminal.put("main.hcl", '# mounts\rmount "from-a-mac" {\r  type = "kv"\r}\r')
    assert "line 1 has a CR without LF" in terminal.run("config", "apply", "main.hcl", status=1).stderr


@pytest.mark.parametrize("comment", ["# deny", "// deny"])
def test_a_comment_cannot_swallow_the_rule_after_a_bare_carriage_return(terminal, comment):
    rules = 'path "a/*" { capabilities = ["read"] }', 'path "a/x" { capabilities = ["deny"] }'
    terminal.put("mixed.hcl", f"{rules[0]}\n{comment}\r{rules[1]}\n")
    assert "line 2 has a CR without LF" in terminal.run("policy", "write", "mixed", "mixed.hcl", status=2).stderr
    assert "mixed" not in terminal.run("policy", "list").stdout


def test_a_mistyped_mount_leads_to_the_real_one(terminal):
    assert hint(terminal.run("kv", "get", "secert/a", status=2)) == ["kv", "list", "secret/"]


def test_a_doubled_data_is_named_before_the_policy(terminal):
    terminal.put("shop.hcl", 'path "secret/data/shop/*" { capabilities = ["read"] }')
    terminal.run("policy", "write", "shop-reader", "shop.hcl")
    token = terminal.run("token", "create", "-policy=shop-reader", "-field=token").stdout
    done = terminal.run("kv", "get", "secret/data/shop/db", status=2, VAULT_TOKEN=token)
    assert hint(done) == ["kv", "get", "secret/shop/db"]


def test_a_login_without_a_token_leads_to_its_help(terminal):
    assert hint(terminal.run("login", "", status=2)) == ["help", "login"]


@pytest.mark.parametrize("token", ["", "hvs.wrong"])
@pytest.mark.parametrize("command", ["kv get secret/a", "read secret/data/a"])
def test_a_missing_login_is_named(terminal, tmp_path, command, token):
    done = terminal.run(*command.split(), status=2, VAULT_TOKEN=token, HOME=str(tmp_path))
    assert hint(done) == ["login"] and "enable" not in done.stderr
    assert ("unset VAULT_TOKEN; " in done.stderr) == bool(token)


@pytest.mark.parametrize("allowed", ["secret/data/other", "elsewhere"])
def test_a_denial_leads_to_the_missing_rule(root, terminal, allowed):
    app = holder(root, f'path "{allowed}" {{ capabilities = ["read"] }}')
    done = terminal.run("kv", "get", "secret/shop/db", who=app, status=2)
    assert app.token not in done.stderr
    explanation = terminal.start(*hint(done)).communicate(timeout=HANG_LIMIT)[0]
    assert 'path "secret/data/shop/db" {' in explanation


def test_a_hint_repeats_no_secret(root, terminal):
    app = holder(root, 'path "a" { capabilities = ["read"] }')
    done = terminal.run("write", "-header=A=s3cret", "auth/token/lookup/s3cret", "v=s3cret", who=app, status=2)
    assert "s3cret" not in " ".join(hint(done))


def test_a_wrong_address_leads_to_the_right_one(root, terminal):
    dead = f"-address=http://127.0.0.1:{free_port()}"
    assert hint(terminal.run("status", dead, status=1, VAULT_MAX_RETRIES="0")) == ["doctor", dead]
    secure = "-address=" + root.server.url.replace("http:", "https:")
    words = hint(terminal.run("kv", "get", secure, "secret/a", status=2, VAULT_MAX_RETRIES="0"))
    findings = terminal.run(*words, status=2).stdout
    assert f"export VAULT_ADDR={root.server.url}\n" in findings and "first one" not in findings


def test_a_new_and_a_sealed_server_differ(terminal):
    port = free_port()
    listener = f'listener "tcp" {{\n address = "127.0.0.1:{port}"\n tls_disable = true\n}}'
    terminal.put("server.hcl", f'storage "inmem" {{}}\n{listener}\n')
    terminal.start("server", "-config=server.hcl")
    eventually(lambda: Connection(port).request("GET", "/v1/sys/health").status == 501, "it listens", tolerate=OSError)
    address = f"-address=http://127.0.0.1:{port}"
    get = ["kv", "get", address, "secret/a"]
    words = hint(terminal.run(*get, status=2, VAULT_MAX_RETRIES="0"))
    assert words == ["operator", "init", address]
    terminal.run(*words)
    assert hint(terminal.run(*get, status=2, VAULT_MAX_RETRIES="0")) == ["operator", "unseal", address]


def test_a_missing_value_leads_to_the_secret(root, terminal, tmp_path):
    terminal.run("kv", "put", "secret/team/db", "a=found")
    assert "found" in terminal.run(*hint(terminal.run("kv", "get", "secret/data/team/db", status=2))).stdout
    assert "db" in terminal.run(*hint(terminal.run("kv", "get", "secret/team", status=2))).stdout.split()
    assert in_terminal(root, tmp_path, "kv", "get", "secret/team/bd").endswith(" coffer kv list secret/team/\r\n")


@pytest.mark.parametrize(
    ("typed", "status", "meant"),
    [("stauts", 127, "status"), ("kv gte a", 1, "kv get"), ("unseal", 127, "operator unseal"), ("xyz", 127, "help")],
)
def test_a_mistyped_command_gets_the_nearest(terminal, typed, status, meant):
    done = terminal.run(*typed.split(), status=status)
    assert hint(done) == meant.split() and len(done.stderr.splitlines()) == 2


def test_a_mistyped_flag_gets_the_nearest(terminal):
    assert "Did you mean -format?" in terminal.run("kv", "get", "-fromat=json", "a", status=1).stderr


def test_help_begins_with_what_is_used_most(terminal):
    assert "Commands:\n  Everyday\n    login " in terminal.run("help").stdout
    assert "enable-versioning" in terminal.run("help", "kv").stdout
    brief = terminal.run("help", "kv", "get").stdout
    assert brief == terminal.run("kv", "get", "-h").stdout and len(brief.splitlines()) < 35
    assert brief.index("$ coffer kv get") < brief.index("\n  -mount") < brief.index("-address")


def test_the_tour_works(servers, terminal, tmp_path):
    server = servers.start(dev=True)
    steps = [line.strip()[2:] for line in terminal.run("help", "start").stdout.splitlines() if line.startswith("    $")]
    (tmp_path / "coffer").symlink_to(server.binary)
    (tmp_path / ".vault-token").write_text(server.root)
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "HOME": str(tmp_path), "VAULT_ADDR": server.url}
    # The first two steps start the server and set its address.
    script = "\n".join(["set -e", *steps[2:]])
    script += "\nVAULT_TOKEN=$(coffer login -token-only -method=userpass username=mona password=example)"
    script += " coffer kv get -field=API_KEY secret/shop/env"
    settings = {"env": environment, "cwd": tmp_path, "capture_output": True, "text": True, "timeout": HANG_LIMIT}
    done = subprocess.run(["bash", "-c", script], **settings)
    assert "exampleDenied: update secret/data/shop/db" in done.stdout, done.stdout + done.stderr
    assert done.stdout.endswith("\nexample") and done.returncode == 0, done.stdout + done.stderr


def test_a_size_error_names_field_limit_and_setting(terminal):
    terminal.put("apps.json", json.dumps({"small": {"a": "b"}, "large": {"key": "x" * (2**20 + 1)}}))
    reason = 'the field "key" has 1048577 bytes, and the limit is 1048576 (max_json_string_value_length)'
    words = ["migrate", "file", "-each", "secret/sized", "apps.json"]
    assert f"Too large: secret/data/sized/large: {reason}" in terminal.run(*words, "-dry-run", status=2).stdout
    errors = terminal.run(*words, status=2).stderr
    assert "JSON string value exceeds allowed length" in errors and reason in errors


def test_the_limit_of_the_storage_is_named(servers, terminal):
    server = servers.start()
    variables = {"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root}
    terminal.run("secrets", "enable", "-path=sized", "kv", **variables)
    terminal.put("app.json", json.dumps({"a": "x" * 600_000, "b": "x" * 700_000}))
    words = ["migrate", "file", "sized/app", "app.json"]
    for flags in (["-dry-run"], []):
        done = terminal.run(*words, *flags, status=2, **variables)
        assert all(part in done.stdout + done.stderr for part in ('field is "b"', "1048576 (max_entry_size)"))


def test_only_a_terminal_gets_progress_and_colour(root, terminal, tmp_path):
    terminal.put("many.json", json.dumps({name: {"a": "b"} for name in "abc"}))
    shown = in_terminal(root, tmp_path, "migrate", "file", "-each", "secret/many", "many.json")
    assert "Importing: 2 of 3\r\x1b[KWritten: secret/data/many/b" in shown
    assert "Copying: 3 of 3\r\x1b[K" in in_terminal(root, tmp_path, "kv", "cp", "secret/many/", "secret/shown/")
    assert terminal.run("kv", "cp", "secret/many/", "secret/piped/").stderr == ""
    assert "\x1b[33m[warning]\x1b[0m" in in_terminal(root, tmp_path, "doctor")
    assert "\x1b" not in in_terminal(root, tmp_path, "doctor", NO_COLOR="1") + terminal.run("doctor").stdout


def test_a_patch_without_its_capability_removes_the_field(root, terminal):
    terminal.run("kv", "put", "secret/patched", "a=1", "c=2")
    editor = holder(root, 'path "secret/data/patched" { capabilities = ["read", "update"] }')
    terminal.run("kv", "patch", "-remove-data=c", "secret/patched", who=editor)
    assert fields(terminal, "secret/patched") == {"a": "1"}


def test_a_capped_renewal_can_fail(terminal):
    token = terminal.run("token", "create", "-ttl=1h", "-explicit-max-ttl=2h", "-field=token").stdout
    terminal.run("token", "renew", "-fail-if-not-fulfilled", "-increment=90m", token)
    assert "capped" in terminal.run("token", "renew", "-fail-if-not-fulfilled", "-increment=5h", token, status=1).stderr


def test_a_field_comes_with_the_warnings(terminal):
    done = terminal.run("write", "-field=random_bytes", "sys/tools/random", "btyes=4")
    assert "btyes" in done.stderr and "btyes" not in done.stdout


def test_a_watch_prints_its_policy(terminal):
    terminal.put("main.hcl", 'mount "watched" { type = "kv" }')
    assert 'path "sys/config/watchers/' in terminal.run("config", "apply", "-watch", "-output-policy").stdout


@pytest.mark.parametrize(("size", "status"), [("64MiB", 0), ("10 MB", 0), ("64 pages", 1), ("99999999999TiB", 1)])
def test_sizes_take_units(terminal, size, status):
    listener = f'address = "127.0.0.1:{free_port()}"\n tls_disable = true\n max_request_size = "{size}"'
    terminal.put("server.hcl", f'storage "inmem" {{}}\nlistener "tcp" {{\n {listener}\n}}\n')
    report = terminal.run("server", "-config=server.hcl", "-test", status=status).stdout
    assert ("have a unit" in report) == bool(status)


def test_a_backup_of_a_public_key_can_be_restored(root):
    """Vault writes null for its private key."""
    root.write("sys/mounts/transit", type="transit")
    root.write("transit/keys/pair", type="rsa-2048")
    public = root.request("GET", "transit/keys/pair")["data"]["keys"]["1"]["public_key"]
    options = {"type": "rsa-2048", "exportable": True, "allow_plaintext_backup": True}
    root.write("transit/keys/public/import", public_key=public, **options)
    backup = json.loads(base64.b64decode(root.request("GET", "transit/backup/public")["data"]["backup"]))
    backup["policy"]["keys"]["1"]["rsa_key"] = None
    root.write("transit/restore/again", backup=base64.b64encode(json.dumps(backup).encode()).decode())
    assert root.request("GET", "transit/keys/again")["data"]["keys"]["1"]["public_key"] == public


def test_null_leaves_a_member_of_a_case_out(terminal):
    case = {"name": "a", "policies": ["p"], "operation": "read", "path": "a", "expect": "deny", "capabilities": None}
    terminal.put("cases.json", json.dumps({"policies": {"p": {"text": ""}}, "cases": [case]}))
    terminal.run("policy", "test", "cases.json")


class Page(MockHandler):
    def do_GET(self):
        self.reply(200, "<a/>", {"X-Coffer-Markup": "true"} if self.path == "/v1/own" else {})


def test_a_raw_read_prints_only_the_markup_of_the_server(terminal):
    with MockServer(Page) as mock:
        assert terminal.run("read", "-format=raw", "own", VAULT_ADDR=mock.url).stdout == "<a/>"
        terminal.run("read", "-format=raw", "foreign", VAULT_ADDR=mock.url, status=2)
