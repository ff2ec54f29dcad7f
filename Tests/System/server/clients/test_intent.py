"""A command does what was meant, or nothing: flags that lost their value, paths with data/, and missed versions."""

import json
import shlex
import subprocess

import pytest
import yaml

from harness.waiting import HANG_LIMIT

from .test_command_line import hint, holder
from .test_hints import rule

VALUE = "hunter2"


@pytest.fixture(scope="module")
def root(root):
    root.write("sys/mounts/plain", type="kv")
    root.write("plain/app", password=VALUE)
    for key in ("app", "other", "team/db"):
        root.write(f"secret/data/{key}", data={"password": VALUE})
    return root


@pytest.fixture
def run(root, tmp_path):
    """Runs a line under the name `vault`, which prints the fewest warnings."""

    def run(line, status=0, token=root.token, **variables):
        environment = {"VAULT_ADDR": root.server.url, "VAULT_TOKEN": token, "HOME": str(tmp_path), **variables}
        settings = {"env": environment, "cwd": tmp_path, "capture_output": True, "text": True, "timeout": HANG_LIMIT}
        done = subprocess.run(["vault", *shlex.split(line)], executable=root.server.binary, input="", **settings)
        assert done.returncode == status, done
        return done

    return run


def assert_untouched(root):
    secret = root.read("secret/data/app")
    assert (secret["data"], secret["metadata"]["version"]) == ({"password": VALUE}, 1)
    assert root.read("plain/app") == {"password": VALUE}


@pytest.mark.parametrize(
    "line",
    [
        "kv get -wrap-ttl= secret/app",
        "kv get -field '' secret/app",
        "read secret/data/app --field=",
        "-wrap-ttl=' ' read plain/app",
        "token create -policy=",
        "token create -ttl=",
        "token create -explicit-max-ttl=",
        "token create -period=",
        "secrets enable -max-lease-ttl= -path=unlimited kv",
        "kv metadata put -delete-version-after= secret/app",
        "kv rotate -check= -field=password secret/app -- /bin/echo new",
        "operator init -pgp-keys=,",
        "operator init -root-token-pgp-key=",
        "operator generate-root -init -pgp-key=",
        "kubernetes manifests -serve=vso -namespace=",
        "kubernetes manifests -auth-mounts=",
    ],
)
def test_an_empty_flag_lifts_no_protection(root, run, line):
    done = run(line, status=1)
    assert "is empty. Nothing was done." in done.stderr and done.stdout == ""
    assert_untouched(root)


@pytest.mark.parametrize(
    ("line", "error"),
    [
        ("kv put -cas=-5 secret/app a=1", "-cas cannot be negative"),
        ("kv put -cas=-5 plain/app a=1", "-cas cannot be negative"),
        ("kv patch -cas=-5 secret/app a=1", "-cas cannot be negative"),
        ("kv metadata put -max-versions=-5 secret/app", "-max-versions cannot be negative"),
        ("token create -use-limit=-1", "-use-limit cannot be negative"),
        ("kv get -version=-1 secret/app", "-version cannot be negative"),
        ("kv get -version=1 plain/app", "-version is not supported on KV Version 1"),
        ("kv put secret/app -cass=0 a=1", "not defined: -cass."),
        ("kv patch secret/app a=1 --cass=0", "not defined: -cass."),
        ("write plain/app a=1 -wrap_ttl=1m", "not defined: -wrap_ttl."),
        (f"kv put secret/app password= -{VALUE}", "not defined: argument 3."),
        ("kv put secret/app \u2013cas=0 a=1", "typographic dash"),
        ("operator generate-root -status -pgp-key=a.asc", "-pgp-key needs -init"),
        ("operator rekey -pgp-keys=a.asc KEY", "-pgp-keys needs -init"),
        ("operator rotate-keys -backup KEY", "-backup needs -init"),
    ],
)
def test_a_flag_that_cannot_take_effect_is_refused(root, run, line, error):
    done = run(line, status=1)
    assert error in done.stderr and VALUE not in done.stderr and done.stdout == ""
    assert_untouched(root)


def test_a_misspelt_flag_among_data_gets_a_hint(terminal):
    done = terminal.run("kv", "put", "secret/app", "-cass=0", "a=1", status=1)
    assert "Did you mean -cas?" in done.stderr and hint(done) == ["help", "kv", "put"]


def test_empty_variables_of_the_environment_are_not_set(run):
    assert VALUE in run("kv get secret/app", VAULT_WRAP_TTL="", VAULT_NAMESPACE="").stdout


@pytest.mark.parametrize(
    ("line", "meant"),
    [
        ("kv put secret/data/app a=1", "secret/app"),
        ("kv put -wrap-ttl=1m -mount=secret data/app a=1", "secret/app"),
        ("kv put secret//data/app a=1", "secret/app"),
        ("kv put plain/data/app a=1", "plain/app"),
        ("kv patch secret/data/app a=1", "secret/app"),
        ("kv delete secret/data/app", "secret/app"),
        ("kv undelete -versions=1 secret/data/app", "secret/app"),
        ("kv destroy -versions=1 secret/metadata/app", "secret/app"),
        ("kv rollback -version=1 secret/data/app", "secret/app"),
        ("kv metadata put -cas-required secret/metadata/app", "secret/app"),
        ("kv metadata patch -cas-required secret/metadata/app", "secret/app"),
        ("kv metadata delete secret/metadata/app", "secret/app"),
        ("kv cp -force secret/other secret/data/app", "secret/app"),
        ("kv mv secret/other secret/data/team/", "secret/team/"),
        ("kv mv secret/data/app secret/new", "secret/app"),
        ("kv cp secret/team/ secret/data/team/", "secret/team/"),
        ("kv rotate -field=password secret/metadata/app -- /bin/echo new", "secret/app"),
        ("kv rotation-forget secret/data/app", "secret/app"),
        ("emergency revoke -field=password secret/data/app -- /bin/echo new", "secret/app"),
        ("migrate file secret/data/app a.env", "secret/app"),
        ("migrate file -each secret/data each.json", "secret/app"),
        ("migrate file secret/data/team a.csv", "secret/team/"),
        ("migrate forge secret/data/app A", "secret/app"),
        ("migrate kubernetes -to=out secret/data/team secret.json", "secret/team/"),
    ],
)
def test_a_change_with_the_path_of_the_api_is_refused(root, run, terminal, line, meant):
    terminal.put("a.env", "A=1\n")
    terminal.put("each.json", '{"fresh": {"a": "1"}, "app": {"a": "1"}}')
    terminal.put("a.csv", "name,password\nfresh,1\n")
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"namespace": "n", "name": "s"}, "data": {"a": "MQ=="}}
    terminal.put("secret.json", json.dumps(secret))
    assert run(line, status=2).stderr.endswith(f"/, as {meant}\n")
    assert_untouched(root)
    for folder in ("secret/metadata/data", "secret/metadata/metadata", "plain/data"):
        assert root.answer("LIST", folder).status == 404


def test_a_real_folder_named_data_works(root, run):
    root.write("sys/mounts/lake", type="kv-v2")
    run("kv put lake/data/a v=1")
    run("kv put lake/a v=1")
    run("kv delete lake/data/a")
    reader = holder(root, rule("lake/data/*", "create", "read", "update"))
    run("kv put lake/data/a v=2", token=reader.token)
    assert root.read("lake/data/data/a")["data"] == {"v": "2"}
    run("kv mv -force -newest lake/data/a lake/a")
    assert "as lake/a" in run("kv put lake/data/a v=3", status=2, token=reader.token).stderr
    run("kv put lake/data/a v=3", token=holder(root, rule("lake/data/*", "create", "update")).token)


def test_a_version_that_was_missed_is_an_error(root, run):
    for value in ("1", "2"):
        root.write("secret/data/missed", data={"v": value})
    root.write("secret/destroy/missed", versions=[1])
    for command in ("delete", "undelete", "destroy"):
        for words, error in {"1 secret/mised": "no secret secret/mised", "9 secret/missed": "no version 9"}.items():
            done = run(f"kv {command} -versions={words}", status=2)
            assert error in done.stderr and done.stdout == ""
    assert "is destroyed" in run("kv undelete -format=json -versions=2,1 secret/missed", status=2).stderr
    blind = holder(root, rule("secret/undelete/*", "update"))
    errors = run("kv undelete -versions=1 secret/missed", status=2, token=blind.token).stderr
    assert "Nothing was changed" in errors and "destroyed" not in errors
    assert root.answer("POST", "secret/undelete/missed", {"versions": [1]}).status == 204


def test_a_deletion_that_missed_its_secret_is_no_success(root, run, terminal):
    for line in ("delete secret/ap", "delete plain/ap", "metadata delete secret/ap"):
        done = terminal.run("kv", *line.split())
        assert "there is no secret" in done.stderr and done.stdout == "Nothing was changed.\n"
    root.write("secret/data/deleted", data={"v": "1"})
    assert run("kv delete secret/deleted").stdout.startswith("Success!")
    assert run("kv delete secret/deleted").stdout == "Nothing was changed.\n"


def test_a_repetition_is_no_error_and_no_success(root, run):
    root.write("secret/data/twice/a", data={"v": "1"})
    for command in ("delete", "undelete", "destroy"):
        assert run(f"kv {command} -versions=1 secret/twice/a").stdout.startswith("Success!")
        assert run(f"kv {command} -versions=1 secret/twice/a").stdout == "Nothing was changed.\n"
    assert "Nothing was changed" in run("kv cp secret/twice/ secret/copy/", status=2).stderr


@pytest.mark.parametrize(
    "line",
    [
        "kv put -namespace=staging secret/app a=1",
        "kv patch -ns=staging secret/app a=1",
        "kv delete -ns=staging secret/app",
        "write -namespace=staging plain/app a=1",
        "write -namespace=staging auth/userpass/users/login password=word",
        "secrets disable -namespace=staging plain",
        "kv rotate -namespace=staging -field=password secret/app -- /bin/echo new",
        "namespace create -namespace=staging child",
    ],
)
def test_a_change_in_a_namespace_that_does_not_exist_is_refused(root, run, line):
    assert "namespace not found" in run(line, status=2).stderr
    assert_untouched(root)


def test_reads_logins_and_the_environment_need_no_namespace(root, run):
    root.write("auth/userpass/users/wanderer", password="word")
    assert run("kv get -namespace=staging -field=password secret/app").stdout == VALUE
    for line in (
        "kv list -namespace=staging secret",
        f"token lookup -namespace=staging {root.token}",
        "token capabilities -namespace=staging secret/data/app",
        "policy explain -namespace=staging read secret/data/app",
        "login -namespace=staging -no-store -method=userpass username=wanderer password=word",
        "kv put -namespace=root secret/named a=1",
    ):
        run(line)
    run("kv put secret/inherited a=1", VAULT_NAMESPACE="staging")


def test_yaml_keeps_texts_that_look_like_other_types(root, run, terminal):
    quoted = ["0x" + "ab12" * 16, "-1:30", "12:30:45.5", "1_0:30", "2024-01-01 10:00:00", "0b" + "1" * 70]
    quoted += ["2001-12-14 21:59:43.10 -5", "2001-1-2t3:04:05Z", "1e999", "0x_", "9" * 30, "+.5", "1."]
    plain = ["10.0.0.1:8200", "1.2.3", "0xZ", "8080:80", "2024-01-01x", "1e", "-x", "12ab"]
    values = {f"k{index}": text for index, text in enumerate(quoted + plain)}
    root.write("secret/data/forms", data=values)
    terminal.put("token", root.token)
    method = {"type": "token_file", "config": {"token_file_path": "token"}}
    template = {"destination": "out.yaml", "contents": '{{ (secret "secret/data/forms").Data.data | toYAML }}'}
    terminal.put("agent.json", json.dumps({"auto_auth": {"method": [method]}, "template": [template]}))
    terminal.run("agent", "-exit-after-auth", "-config=agent.json")
    for text in (run("kv get -format=yaml -field=data secret/forms").stdout, terminal.text("out.yaml")):
        assert yaml.safe_load(text) == values
        assert sorted(line.partition(": ")[2] for line in text.splitlines() if '"' not in line) == sorted(plain)
    unreadable = {"a": "=", "b": "<<", "c": "2024-13-45"}
    root.write("secret/data/signs", data=unreadable)
    assert yaml.safe_load(run("kv get -format=yaml -field=data secret/signs").stdout) == unreadable


def test_stored_names_do_not_reorder_the_terminal(root, run):
    root.write("sys/mounts/odd", type="kv-v2", description="a\u202eb")
    run("kv put odd/in/a\u202egnp k\u2066=v\u061c")
    for line in ("kv list odd/in", "kv get odd/in/a\u202egnp", "secrets list", "kv cp odd/in/ odd/out/"):
        shown = run(line).stdout
        assert shown.isascii() and "\\u202e" in shown
    assert run("kv get -field=k\u2066 odd/in/a\u202egnp").stdout == "v\u061c"


def test_a_move_makes_no_old_version_current(root, run, tmp_path):
    root.write("sys/mounts/moves", type="kv-v2")
    for value in ("old-1", "old-2", "newest"):
        root.write("moves/data/a", data={"password": value})
    root.write("moves/metadata/a", custom_metadata={"owner": "ops"})
    log = tmp_path / "moves.log"
    root.write("sys/audit/moves", type="file", options={"file_path": str(log)})
    run("kv mv moves/a moves/b")
    entries = root.write("sys/audit-entries", device="moves", paths=["moves/data/b"], show="changes")["entries"]
    root.request("DELETE", "sys/audit/moves")
    assert [entry["version"] for entry in entries] == [3]
    assert "old-1" not in log.read_text()
    values = [root.read(f"moves/data/b?version={number}")["data"]["password"] for number in (1, 2, 3)]
    assert values == ["old-1", "old-2", "newest"]
    assert root.read("moves/metadata/b")["custom_metadata"] == {"owner": "ops"}
    root.is_refused("POST", "moves/data/b", {"history": [{}]}, 400, "only for a new secret")
    root.is_refused("POST", "moves/data/c", {"history": [{}], "data": {}}, 400, "either data or history")
    root.is_refused("POST", "moves/data/c", {"history": ["text"]}, 400, "a list of 1 to 1,000 objects")
    assert root.request("LIST", "moves/metadata")["data"]["keys"] == ["b"]
