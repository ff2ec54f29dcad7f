"""What a rotation believes, and what it keeps verifying."""

import json

import pytest

from harness.faults import Clock
from harness.http_mock import MockHandler, MockServer
from harness.programs import find
from harness.waiting import HANG_LIMIT, eventually

from ..database.lab import connection
from .owner import Owner
from .test_declared import declare, prepare
from .vendor import Vendor

SECRET = "secret/shop/openai"


@pytest.fixture
def vendor(tmp_path):
    with Vendor(tmp_path) as started:
        yield started


def test_a_rollback_and_an_edited_id_hide_no_key_and_revoke_no_foreign_one(owner, vendor):
    prepare(owner, vendor)
    vendor.keys["foreign"] = "sk-foreign"
    owner.run("config rotate openai")
    owner.run(f"kv rollback -version=1 {SECRET}")
    with owner.start("config apply -watch"):
        wanted = [f"rotation_failed:{SECRET}", f"rotation_leftover:{SECRET}"]
        eventually(lambda: owner.problems() == wanted, "the dead key and the hidden one are reported")
    for _ in range(2):
        owner.run("config rotate openai")
        assert set(vendor.keys) == {"foreign", owner.value("shop/openai")["id"]} and owner.problems() == []
        owner.run(f"kv patch {SECRET} id=foreign")


class VersionBlockingProxy(MockHandler):
    def do_GET(self):
        if "?version=" in self.path:
            self.reply(403, "<title>Blocked</title>")
        else:
            self.relay(self.server.target)

    do_PUT = do_POST = do_GET


def test_neither_a_failed_read_nor_later_versions_hide_an_edited_id(owner, vendor):
    prepare(owner, vendor)
    vendor.keys["foreign"] = "sk-foreign"
    owner.run(f"kv patch {SECRET} id=foreign")
    with MockServer(VersionBlockingProxy, target=owner.server.url) as proxy:
        owner.run("config rotate openai", variables={"VAULT_ADDR": proxy.url}, status=2, says=["reading version 1"])
    assert set(vendor.keys) == {"first", "foreign"}
    with owner.start("config apply -watch"):
        eventually(lambda: "last_check" in owner.read("secret/rotation-journal/shop/openai")["journal"], "a check")
    owner.await_free_journal("shop/openai")
    for _ in range(10):
        owner.write("secret/data/shop/openai", data=owner.value("shop/openai"))
    owner.run("config rotate openai")
    assert set(vendor.keys) == {"first", "foreign", owner.value("shop/openai")["id"]}
    assert owner.problems() == [f"rotation_leftover:{SECRET}"]


def test_a_version_that_is_deleted_or_denied_does_not_stop_a_rotation(owner, vendor):
    prepare(owner, vendor)
    for _ in range(2):
        owner.run(f"kv patch {SECRET} other=changed")
    owner.run(f"kv delete -versions=2 {SECRET}")
    denial = 'path "secret/data/shop/openai" {\n capabilities = ["read"]\n denied_parameters = { version = ["1"] }\n}'
    owner.write("sys/policies/acl/rotator", policy=owner.run("config rotate -output-policy openai").stdout + denial)
    rotator = {"VAULT_TOKEN": owner.login("auth/token/create", policies=["rotator"]).token}
    owner.run(f"kv get -version=1 {SECRET}", variables=rotator, status=2, says=["permission denied"])
    owner.run("config rotate openai", variables=rotator)
    assert list(vendor.keys.values()) == [owner.value("shop/openai")["key"]] != ["sk-first"]


def test_what_is_refused_before_a_key_is_created(owner, vendor):
    prepare(owner, vendor)
    for status, error in {502: "status 502", 200: "also accepts a random value"}.items():
        vendor.after = lambda *_, status=status: status
        owner.run("config rotate openai", status=2, says=["Nothing was changed", error])
    declare(owner, vendor, changes={'"secret/shop': '"secret/data/shop'})
    owner.run("config rotate openai", status=2, says=[f"without data/, as {SECRET}"])
    assert vendor.keys == {"first": "sk-first"} and owner.problems() == [f"rotation_failed:{SECRET}"]


def test_a_leak_fails_while_the_key_works(owner, vendor):
    text = prepare(owner, vendor)
    owner.save("rotation.hcl", text[: text.index("  revoke {")] + "}")
    owner.run("config rotate -leaked openai", status=2, says=["the leaked one may still work"])
    owner.run(f"kv rotation-status -values {SECRET}", says=["sk-first"])
    owner.run(f"kv destroy -versions=1 {SECRET}", says=["keeps a destroyed value"])
    owner.run(f"kv destroy -versions=2 {SECRET}")
    journal = json.dumps(owner.read("secret/rotation-journal/shop/openai"))
    assert [key for key in vendor.keys.values() if key in journal] == ["sk-first"]


def test_keys_that_lack_a_permission_or_were_replaced_by_hand_are_leftovers(owner, vendor):
    prepare(owner, vendor)
    vendor.keys["second"] = "sk-second"
    vendor.forbidden.add("sk-second")
    owner.run(f"kv patch {SECRET} id=second key=sk-second")
    for _ in range(2):
        owner.run("config rotate -leaked openai", status=2, says=["may still work"])
    owner.run(f"kv rotation-status -values {SECRET}", says=["sk-first", "sk-second"])
    del vendor.keys["first"], vendor.keys["second"]
    owner.run("config rotate -leaked openai")
    owner.run(f"kv metadata delete {SECRET}", says=["keys stay valid"])


def test_plan_shows_rotations_and_one_without_a_watch_becomes_late(servers, tmp_path, vendor):
    server = servers.prepare(dev=True)
    clock = Clock(server)
    server.start()
    owner = Owner(server, tmp_path)
    (tmp_path / "x.HCL").write_text(prepare(owner, vendor))
    (tmp_path / "rotation.hcl").unlink()
    owner.write("sys/policies/acl/plan", policy=owner.run("config plan -output-policy").stdout)
    planner = {"VAULT_TOKEN": owner.login("auth/token/create", policies=["plan"]).token}
    assert "is due" not in owner.run("config plan", variables=planner, says=["+ rotation openai"]).stdout
    owner.run("config apply")
    owner.run("config drift")
    (tmp_path / "x.HCL").unlink()
    declare(owner, vendor, changes={'"90d"': '"1s"'})
    eventually(lambda: "is due" in owner.run("config plan", says=["~ rotation openai"]).stdout, "it is due", every=0.5)
    owner.run("config apply")
    owner.run("config apply", says=["is due", "No changes"])
    clock.shift(5)
    owner.run("kv stale secret/", status=2, says=[SECRET])
    assert vendor.requests == []


def test_a_failure_in_a_namespace_reaches_both_doctors(owner):
    owner.write("sys/namespaces/team")
    owner.write("team/sys/mounts/secret", type="kv-v2")
    owner.write("team/secret/data/app", data={"key": "old"})
    owner.run("kv rotate -namespace=team -field=key -check=false secret/app -- echo new", status=2)
    assert owner.problems() == ["rotation_failed:team/secret/app"]
    for flag in ("", "-namespace=team"):
        owner.run(f"doctor {flag}", status=2, says=["team/secret/app"])


def test_a_password_rotation_outlasts_a_restart_of_the_server(servers, tmp_path):
    find("jq")
    server = servers.start()
    owner = Owner(server, tmp_path)
    owner.write("sys/mounts/secret", type="kv-v2")
    owner.write("secret/data/app", data={"key": "old"})
    owner.save("password", "other")
    owner.script("check", '[ "$(jq -r .key)" = "$(cat password)" ]')
    owner.script("apply", "jq -r .key > password; until [ -e stopped ]; do sleep 0.1; done")
    command = "kv rotate -field=key -apply=./apply -check=./check secret/app -- echo new"
    owner.run(command, status=2, says=["Nothing was changed", "-force"])
    with owner.start(command.replace("rotate", "rotate -force")) as run:
        eventually(lambda: "new" in (tmp_path / "password").read_text(), "the password is set")
        server.stop()
        owner.save("stopped", "")
        server.start()
        assert run.process.wait(HANG_LIMIT) == 0
    assert owner.value("app") == {"key": "new"}


@pytest.mark.parametrize("verifies", [True, False])
def test_the_server_tries_static_roles_daily_and_only_reports(servers, tmp_path, postgresql, verifies):
    server = servers.prepare(extra=f"verify_credentials = {str(verifies).lower()}")
    clock = Clock(server)
    server.start()
    owner = Owner(server, tmp_path)
    postgresql.query("create role app login; create role fine login")
    owner.write("sys/mounts/db", type="database")
    owner.write("db/config/main", **connection(postgresql.port))
    for name in ("app", "fine"):
        owner.write(f"db/static-roles/{name}", db_name="main", username=name, rotation_period="1000h")
    postgresql.query("alter role app password 'by-hand'")
    for hours in (0, 13, 26):
        server.stop()
        clock.shift(hours * 3600)
        server.start()
        assert hours > 24 or "credential_refused" not in str(owner.read("sys/problems"))
    if verifies:
        eventually(lambda: "credential_refused:db/app" in str(owner.read("sys/problems")), "it is reported")
    assert postgresql.query("select 1", user="app", password="by-hand") == ["1"]
    assert str(owner.read("sys/problems")).count("credential_refused:") == verifies
    owner.write("db/rotate-role/app")
    assert "credential_refused" not in str(owner.read("sys/problems"))
