"""`copy` blocks, and the commands that follow them."""

import json
import time
import urllib.request

import pytest

from harness.people import controlled_rule
from harness.ports import free_port
from harness.speed import speed_limit
from harness.waiting import HANG_LIMIT, eventually

from .test_declared import prepare
from .vendor import Vendor

DEFAULTS = 'app_defaults { kv_mount = "secret" }\n'
SOURCE = "secret/shop/openai"


def app(name, source=SOURCE + "#key"):
    block = f'copy "KEY" {{ from = "{source}" }}' if source else ""
    return f'app "{name}" {{\nservice_accounts = []\n{block}\n}}\n'


def change(owner, key):
    owner.write("secret/data/shop/openai", data={"key": key})


def copies(owner):
    return {owner.value(f"{name}/config")["KEY"] for name in "ab"}


@pytest.fixture(autouse=True)
def declared(owner):
    owner.write("sys/audit/file", type="file", options={"file_path": str(owner.folder / "audit.log")})
    change(owner, "sk-first")
    owner.save("apps.hcl", DEFAULTS + app("a") + app("b"))


def token_for(owner, command, more=""):
    owner.write(f"sys/policies/acl/{command}", policy=owner.run(f"config {command} -output-policy").stdout + more)
    return {"VAULT_TOKEN": owner.login("auth/token/create", policies=[command]).token}


def test_plan_apply_and_removal(owner):
    planner, applier = token_for(owner, "plan"), token_for(owner, "apply")
    assert "sk-" not in owner.run("config plan", says=['gains the value: application "b"']).stdout
    owner.run("config apply", variables=applier)
    owner.run("config apply", variables=applier, says=["No changes"])
    assert copies(owner) == {"sk-first"} and owner.version("a/config") == 1
    reader = owner.login("auth/token/create", policies=["a"])
    assert reader.answer("GET", "secret/data/shop/openai").status == 403
    for path in ("shop/openai", "b/config"):
        answer = json.loads(owner.run(f"policy who-can -format=json secret/data/{path}").stdout)
        assert ["a"] in [row["policies"] for copy in answer["copies"] for row in copy["holders"]]
    change(owner, {"x": 1})
    owner.run("config plan", says=["~ copy secret/a/config#KEY"])
    owner.run("config plan", variables=planner, says=["~ copy"])
    change(owner, "second")
    owner.run("config plan", variables=planner, says=["Unknown"])
    owner.save("apps.hcl", DEFAULTS + app("a") + app("b", None))
    owner.run("config apply", says=["- copy secret/b/config#KEY"])
    owner.run("config apply", says=["No changes"])
    change(owner, "")
    owner.run("config apply", status=2, says=["the source is empty"])
    assert copies(owner) == {"sk-first", "second"}
    assert list(owner.read("secret/metadata/shop/openai")["custom_metadata"]) == ["copied_to:secret/a/config#KEY"]


def test_a_copy_from_another_application_needs_its_share(owner, tmp_path):
    sharing = 'app "a" {\nservice_accounts = []\nshare "api" { with = ["b"] }\n}\n'
    with Vendor(tmp_path) as vendor:
        prepare(owner, vendor)
    for name, source, error in (
        ("b", "secret/a/config#KEY", "does not share"),
        ("c", "secret/a/api#KEY", "does not share"),
        ("b", "secret/rotators/openai#token", "authorizes the rotation"),
    ):
        owner.save("apps.hcl", DEFAULTS + sharing + app("b", None) * (name != "b") + app(name, source))
        owner.run("config plan", status=1, says=[error])
    owner.save("apps.hcl", DEFAULTS + sharing + app("b", "secret/a/api#KEY"))
    owner.run("config plan", says=["+ copy"])


def test_refusals(owner):
    needy = token_for(owner, "apply", controlled_rule("secret/data/shop/openai", '"read"'))
    owner.run("config apply", variables=needy, status=2, says=["needs approval"])
    owner.write("sys/namespaces/team")
    owner.write("team/sys/mounts/secret", type="kv-v2")
    owner.write("team/secret/data/own", data={"key": "theirs"})
    for text, status in {
        app("a") + app("b", "secret/a/config#KEY"): 1,
        app("a", "team/secret/own#key"): 2,
        app("a", SOURCE + "#typo"): 2,
        f'namespace "team" {{\n{DEFAULTS}{app("a")}}}': 2,
        f'namespace "team" {{\n{DEFAULTS}{app("a", f"../{SOURCE}#key")}}}': 1,
    }.items():
        owner.save("apps.hcl", DEFAULTS + text)
        owner.run("config apply -owner=apps", status=status)
    assert [owner.answer("GET", each + "secret/data/a/config").status for each in ("", "team/")] == [404, 404]
    owner.save("apps.hcl", f'namespace "team" {{\n{DEFAULTS}{app("a", "secret/own#key")}}}')
    owner.run("config apply -owner=apps")
    assert owner.read("team/secret/data/a/config")["data"] == {"KEY": "theirs"}
    owner.run("emergency revoke -dry-run team/secret/own", says=["Its copy secret/a/config#KEY"])
    owner.run("kv rotate -field=key team/secret/own -- echo new", status=2, says=["have the old one"])


@speed_limit(5)
def test_the_watch(owner, limit):
    def arrives(key):
        eventually(lambda: copies(owner) == {key}, f"the copies are {key}", tolerate=AssertionError)

    def has_problem():
        return "source is deleted" in str(owner.read("sys/problems"))

    def is_in_sync():
        with urllib.request.urlopen(f"http://{address}/metrics", timeout=HANG_LIMIT) as response:
            return b"\nvault_config_in_sync 1" in response.read()

    address = f"127.0.0.1:{free_port()}"
    with owner.start(f"config apply -watch -metrics-address={address}") as watch:
        arrives("sk-first")
        owner.write("secret/data/a/config", data={"KEY": "edited", "other": "stays"})
        arrives("sk-first")
        owner.run(f"kv delete {SOURCE}")
        eventually(has_problem, "the server knows of the failure")
        eventually(lambda: not is_in_sync(), "the metric shows the failure")
        assert copies(owner) == {"sk-first"}
        start = time.monotonic()
        change(owner, "sk-second")
        arrives("sk-second")
        print(f"copied in {time.monotonic() - start:.2f} s")
        assert limit is None or time.monotonic() - start < limit
        eventually(lambda: not has_problem(), "the problem is over")
        eventually(is_in_sync, "the metric shows the recovery")
        assert watch.stop() == 0
    assert owner.value("a/config")["other"] == "stays" and owner.version("b/config") == 2
    assert "CopyFailed" in watch.log and "sk-" not in watch.log


def test_a_key_ends_only_after_its_copies_are_replaced(owner, tmp_path):
    with Vendor(tmp_path) as vendor:
        prepare(owner, vendor)
        owner.run("config apply")
        owner.run("kv rotate -field=KEY secret/a/config -- echo new", status=2, says=["is a copy"])
        owner.run('kv rotate secret/a/config -- echo {"KEY":"new"}', status=1, says=["is a copy"])
        owner.run(f"kv metadata put -custom-metadata=owner=ann {SOURCE}")
        assert len(owner.read("secret/metadata/shop/openai")["custom_metadata"]) == 3
        owner.run("kv delete secret/b/config")
        owner.run("config rotate openai", status=2, says=["was not revoked"])
        assert "sk-first" in vendor.keys.values()
        owner.run("kv undelete -versions=1 secret/b/config")
        owner.run("config rotate openai")
        assert copies(owner) == set(vendor.keys.values()) != {"sk-first"}


def test_a_leak(owner):
    owner.run("config apply")
    owner.run("kv patch secret/a/config other=stays")
    owner.write("secret/data/victim", data={"key": "sk-first"})
    owner.run(f"kv metadata patch -custom-metadata=copied_to:secret/victim#key=key {SOURCE}")
    reader = owner.login("auth/token/create", policies=["a"])
    reader.read("secret/data/a/config")
    owner.run("emergency revoke -field=KEY secret/b/config -- echo new", status=2, says=[f"-field=key {SOURCE}"])
    with owner.start("config apply -watch"):
        owner.run(f"emergency revoke -field=key {SOURCE} -- echo new")
    assert reader.answer("GET", "secret/data/a/config").status == 403
    assert copies(owner) == {"new"} and owner.value("victim") == {"key": "sk-first"}
    for name, wanted in (("a", [True, True, False]), ("b", [True, False])):
        assert [
            each["destroyed"] for each in owner.read(f"secret/metadata/{name}/config")["versions"].values()
        ] == wanted
    owner.run(f"emergency revoke -field=key {SOURCE} -- echo newer", status=2, says=["-versions=2 secret/b/config"])
    assert copies(owner) == {"new"}
    owner.run(f"emergency revoke -field=key {SOURCE} -- echo newest", status=2, says=["is behind"])
