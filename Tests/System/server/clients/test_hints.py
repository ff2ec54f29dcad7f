"""What the command line says when a command is unknown, or works without doing what a person has meant."""

import json
import subprocess

import pytest

from harness.client import Client
from harness.waiting import HANG_LIMIT

from .test_command_line import fields, hint, holder

GUESSES = {
    "import .env": "migrate file",
    "kv set secret/a b=s3cret": "kv put",
    "set": "kv put",
    "ls": "kv list",
    "rm": "kv delete",
    "show": "kv get",
    "add": "kv put",
    "get": "kv get",
    "revoke": "token revoke",
    "whoami": "token lookup",
    "auth status": "token lookup",
    "signin": "login",
    "auth login": "login",
    "logout": "token revoke -self",
    "kv history secret/a": "kv metadata get",
    "kv restore": "kv undelete",
    "kv metadata set": "kv metadata put",
    "export": "kv get -format=env KEY",
    "run -- env": "exec",
    "backup": "operator raft snapshot save",
    "restore": "operator raft snapshot restore",
    "snapshot inspect a.snap": "operator raft snapshot inspect",
    "operator snapshot save": "operator raft snapshot save",
    "secret set A": "kv put",
    "secrets rm A": "kv delete",
    "secrets download": "kv get -format=env KEY",
    "secrets lsit": "secrets list",
    "item get": "kv get",
    "policy show": "policy read",
    "policy ls": "policy list",
    "auth add": "auth enable",
    "token rm": "token revoke",
    "config diff": "config plan",
    "user add": "help start",
    "help import": "help migrate file",
    "help logout": "help token revoke",
}


def rule(path, *capabilities):
    return f'path "{path}" {{ capabilities = {json.dumps(capabilities)} }}\n'


def as_vault(root, folder, *words):
    """Runs a command as a script does that was written for Vault."""
    environment = {"VAULT_ADDR": root.server.url, "VAULT_TOKEN": root.token}
    settings = {"env": environment, "cwd": folder, "capture_output": True, "text": True, "timeout": HANG_LIMIT}
    return subprocess.run(["vault", *words], executable=root.server.binary, check=True, **settings)


def test_the_words_of_other_programs_lead_to_a_command(terminal):
    for typed, meant in GUESSES.items():
        process = terminal.start(*typed.split())
        done = subprocess.CompletedProcess(typed, None, *process.communicate(timeout=HANG_LIMIT))
        assert hint(done) == meant.split(), typed
        assert process.returncode in (1, 127) and done.stdout == "" and "s3cret" not in done.stderr


def test_a_deleted_secret_leads_to_its_restoration(terminal):
    for value in ("a=1", "a=2"):
        terminal.run("kv", "put", "secret/my gone", value)
    terminal.run("kv", "delete", "secret/my gone")
    undelete = ["kv", "undelete", "-versions=2", "secret/my gone"]
    for flag, status in [("-format=json", 0), ("-format=table", 0), ("-field=a", 2), ("-format=env", 2)]:
        done = terminal.run("kv", "get", flag, "-mount=secret", "my gone", status=status)
        assert hint(done) == undelete and "undelete" not in done.stdout
    assert hint(terminal.run("kv", "rollback", "-version=2", "secret/my gone", status=2)) == undelete
    assert terminal.run(*undelete).stderr == terminal.run("kv", "get", "secret/my gone").stderr == ""
    terminal.run("kv", "destroy", "-versions=2", "secret/my gone")
    assert hint(terminal.run("kv", "get", "secret/my gone")) == ["kv", "metadata", "get", "secret/my gone"]
    assert "are destroyed, so they were not changed: 2." in terminal.run(*undelete, status=2).stderr


@pytest.mark.parametrize("command", ["delete", "undelete", "destroy"])
def test_a_version_that_does_not_exist_gets_a_warning(terminal, command):
    terminal.run("kv", "put", f"secret/{command}d", "a=1")
    if command == "undelete":
        terminal.run("kv", "delete", "secret/undeleted")
    done = terminal.run("kv", command, "-versions=1,9", f"secret/{command}d")
    assert "do not exist, so they were not changed: 9." in done.stderr and done.stdout.startswith("Success!")
    assert "the secret does not exist" in terminal.run("kv", command, "-versions=1", "secret/never", status=2).stderr


@pytest.mark.parametrize("version", ["1", "2"])
def test_a_write_names_the_fields_that_it_drops(terminal, version):
    terminal.run("secrets", "enable", f"-path=drops{version}", f"-version={version}", "kv")
    put = ["kv", "put", f"drops{version}/a"]
    assert terminal.run(*put, "user=s3cret", "port=s3cret").stderr == ""
    assert terminal.run(*put, "user=s3cret", "port=s3cret", "host=s3cret").stderr == ""
    done = terminal.run(*put, "port=1")
    assert 'fields: "host", "user".' in done.stderr and "kv patch" in done.stderr
    assert "s3cret" not in done.stderr and "host" not in done.stdout
    assert ("kv rollback -version=2" in done.stderr) == (version == "2")
    terminal.run(*put, "port=1", *[f"{'x' * 200}{number}=1" for number in range(100)])
    many = terminal.run(*put, "port=1").stderr
    assert "and 88 more" in many and len(many) < 1200


def test_hints_cost_no_request_and_reveal_nothing(root, terminal):
    terminal.run("kv", "put", "secret/blind", "hidden=1")
    writer = holder(root, rule("secret/+/blind", "update"))
    assert terminal.run("kv", "put", "secret/blind", "a=1", who=writer).stderr == ""
    root.write("secret/delete/blind", versions=[1])
    assert terminal.run("kv", "undelete", "-versions=1,9", "secret/blind", who=writer).stderr == ""
    writer.is_refused("GET", "secret/data/blind")
    denials = root.request("LIST", "sys/policies/explain")["data"]["key_info"]
    assert len([denial for denial in denials.values() if "blind" in denial["path"]]) == 1
    token = root.request("POST", "auth/token/create", {"num_uses": 10})["auth"]["client_token"]

    def uses(*words):
        before = root.write("auth/token/lookup", token=token)["num_uses"]
        errors = terminal.run(*words, VAULT_TOKEN=token).stderr
        return before - root.write("auth/token/lookup", token=token)["num_uses"], "Warning" in errors

    count, _ = uses("kv", "get", "secret/blind")
    assert uses("kv", "put", "secret/blind", "b=1") == (count, True)
    assert fields(terminal, "secret/blind") == {"b": "1"}


def test_a_script_for_vault_gets_no_hints(root, terminal, tmp_path):
    terminal.put("grant.hcl", rule("secret/shop/*", "read"))
    terminal.run("kv", "put", "secret/quiet", "a=1")
    for command in (
        "kv put secret/quiet b=1",
        "kv delete -versions=1,9 secret/quiet",
        "kv delete secret/quiet",
        "kv get secret/quiet",
        "policy write quiet grant.hcl",
    ):
        assert as_vault(root, tmp_path, *command.split()).stderr == ""
    terminal.put("deny.hcl", rule("secret/shop/*", "deny"))
    with pytest.raises(subprocess.CalledProcessError) as refusal:
        as_vault(root, tmp_path, "policy", "write", "quiet", "deny.hcl")
    assert "protects nothing" in refusal.value.stderr


def test_the_doctor_names_a_token_that_has_ended(root, terminal):
    ended = holder(root, rule("a", "read"))
    root.write("auth/token/revoke", token=ended.token)
    findings = terminal.run("doctor", who=ended).stdout
    assert "[warning] token: it has expired or is not valid" in findings and "No problem found" not in findings


def test_backups_name_their_next_step(servers, terminal, tmp_path):
    server = servers.start()
    there = {"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root}
    done = terminal.run("operator", "raft", "snapshot", "save", "my.snap", **there)
    assert hint(done) == ["operator", "raft", "snapshot", "open", "my.snap"] and done.stdout == ""
    assert f"Saved {(tmp_path / 'my.snap').stat().st_size} bytes" in done.stderr
    findings = json.loads(terminal.run("doctor", "-format=json", **there).stdout)["findings"]
    [advice] = [finding["advice"] for finding in findings if finding["check"] == "snapshots"]
    terminal.run(*advice.partition(" coffer ")[2].replace("/var/lib", str(tmp_path)).split(), **there)
    assert Client(server, server.root).read("sys/storage/raft/snapshot-auto/config/nightly")["retain"] == 14


def test_a_key_with_a_line_break_gets_a_reason(root, terminal):
    root.is_refused("POST", "secret/data/a%0Ab", {"data": {"a": "b"}}, 400, "line break")
    assert "line break" in terminal.run("kv", "put", "secret/a\nb", "a=b", status=2).stderr
