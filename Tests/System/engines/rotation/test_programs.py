"""`kv rotate`. The valid keys are the files of a folder."""

import pytest

from harness.programs import find
from harness.waiting import eventually

ROTATE = "kv rotate -field=key -check=./check -revoke=./revoke -grace=0s secret/app -- ./new"


@pytest.fixture(autouse=True)
def keys(owner):
    find("jq")
    owner.save("keys/old", "")
    owner.write("secret/data/app", data={"key": "old", "user": "shop"})
    owner.write("secret/metadata/app", custom_metadata={"rotation_due_version": "1"})
    owner.script("new", 'basename "$(mktemp keys/key-XXXXXXXX)"')
    owner.script("check", 'test -e "keys/$(jq -r .key)"')
    owner.script("revoke", 'rm "keys/$(jq -r .key)"')
    return lambda: [file.name for file in (owner.folder / "keys").iterdir()]


def test_a_failed_check_publishes_nothing_and_the_secret_stays_overdue(owner, keys):
    owner.script("check", "cat >&2; false")
    assert "key-" not in owner.run(ROTATE, status=2, says=["No new value was published"]).stderr
    assert keys() == ["old"] and owner.version("app") == 1 and "key-" not in str(owner.read("sys/problems"))
    owner.run("kv patch secret/app user=other")
    owner.run("kv stale secret/", status=2)
    assert owner.problems() == ["rotation_failed:secret/app"]
    owner.run('kv rotate secret/app -- echo {"key":"new"}')
    owner.run("kv stale secret/")
    assert owner.value("app") == {"key": "new", "user": "other"} and owner.problems() == []


def test_a_failing_command_changes_nothing(owner):
    for command, error in {
        "false": "was not changed",
        "echo text": "-field",
        'echo {"key":"old"}': "old value",
    }.items():
        owner.run(f"kv rotate secret/app -- {command}", status=1, says=[error])
    assert owner.version("app") == 1 and owner.problems() == []


def test_a_key_that_a_failing_command_may_have_created_stays_reported(owner):
    owner.script("broken", "./new; false")
    owner.run(ROTATE.replace("./new", "./broken"), status=1)
    owner.run(ROTATE)
    assert owner.problems() == ["rotation_leftover:secret/app"]


def test_a_write_in_between_is_kept(owner, keys):
    owner.script("check", "$coffer kv patch secret/app user=other")
    owner.run(ROTATE)
    assert [owner.value("app")] == [{"key": key, "user": "other"} for key in keys()]


def test_a_value_that_a_failed_check_may_have_set_stays_recorded_and_hidden(owner):
    owner.run("kv rotate -field=key -check=false secret/app -- echo doubtful", status=2)
    owner.run("kv rotation-forget secret/app", status=2, says=["unfinished"])
    for policy, status in {
        'path "secret/*" { capabilities = ["read", "list"] }': 403,
        'path "secret/*" { capabilities = ["update"] }': 403,
        'path "secret/data/other" { capabilities = ["read", "update"] }': 403,
        'path "secret/data/app" { capabilities = ["read", "update"] }': 403,
        'path "secret/rotation-journal/app" { capabilities = ["read", "update"] }': 403,
        'path "secret/+/app" { capabilities = ["read", "update"] }': 200,
    }.items():
        owner.write("sys/policies/acl/some", policy=policy)
        client = owner.login("auth/token/create", policies=["some"])
        for method, fields in {"GET": None, "PUT": {"runner": "a"}}.items():
            assert client.answer(method, "secret/rotation-journal/app", fields).status == status
    owner.run("kv rotate -field=key secret/app -- echo good", says=["may still be valid"])
    assert owner.version("app") == 2 and owner.problems() == ["rotation_leftover:secret/app"]
    owner.run("kv rotation-status -values secret/app", says=["doubtful"])
    owner.run("kv metadata delete secret/app")
    assert owner.problems() == [] and owner.read("secret/rotation-journal/app") == {"journal": {}}


def test_a_lost_answer_of_apply_is_finished(owner):
    owner.script("apply", 'rm keys/*; touch "keys/$(jq -r .key)"; false')
    command = "kv rotate -field=key -apply=./apply -check=./check secret/app -- "
    owner.run(command + "echo first")
    assert owner.value("app")["key"] == "first"
    mistaken = command.replace("./check", "./typo")
    owner.run(mistaken + "echo set", status=2, says=["Nothing was changed"])
    owner.run(mistaken.replace("rotate", "rotate -force") + "echo set", status=2)
    owner.run(command + "echo further", says=["Finished an earlier rotation"])
    assert owner.value("app")["key"] == "set" and owner.problems() == []


def test_an_outage_does_not_give_up_the_only_password_that_works(owner):
    owner.script("apply", '[ ! -e away ]; rm keys/*; touch "keys/$(jq -r .key)" away; false')
    owner.script("check", '[ ! -e away ]; test -e "keys/$(jq -r .key)"')
    command = "kv rotate -field=key -apply=./apply -check=./check secret/app -- echo "
    for value in ("set", "further"):
        owner.run(command + value, status=2)
    (owner.folder / "away").unlink()
    owner.script("apply", "true")
    owner.run(command + "further", says=["Finished an earlier rotation"])
    assert owner.value("app")["key"] == "set" and owner.problems() == []


def test_a_leftover_of_other_fields_is_not_revoked_with_the_key_in_use(owner, keys):
    owner.run("kv rotate -field=user -revoke=false -grace=0s secret/app -- echo other", status=2)
    owner.script("new", """printf '{"key":"%s"}' "$(basename "$(mktemp keys/key-XXXXXXXX)")" """)
    owner.script("revoke", 'jq -r .key >> revoked; [ "$(tail -n1 revoked)" = old ]')
    owner.run("kv rotate -field=key secret/app -- false", status=1)
    owner.run("kv rotate -revoke=./revoke -grace=0s secret/app -- ./new")
    assert (owner.folder / "revoked").read_text() == "old\n" and owner.problems() == ["rotation_leftover:secret/app"]


def test_two_runs_create_one_key_and_a_rollback_keeps_its_key(owner, keys):
    with owner.start(ROTATE.replace("0s", "1h")):
        eventually(lambda: owner.read("secret/rotation-status/app")["stage"] == "published", "the grace period begins")
        owner.run(ROTATE, status=2, says=["Another run"])
        assert len(keys()) == 2
    owner.run("kv rollback -version=1 secret/app")
    owner.await_free_journal("app")
    owner.run(ROTATE.replace("./new", "./absent"), status=1)
    assert "old" in keys()
    owner.run(ROTATE)
    assert keys() == [owner.value("app")["key"]] and owner.problems() == []


@pytest.fixture
def audit_log(owner):
    owner.run(f"audit enable file file_path={owner.folder}/audit.log")


def test_an_emergency_does_not_wait_for_a_grace_period(owner, audit_log, keys):
    with owner.start(ROTATE.replace("0s", "1h")):
        eventually(lambda: owner.read("secret/rotation-status/app")["stage"] == "published", "the grace period begins")
        owner.run(ROTATE.replace("kv rotate", "emergency revoke").replace("-grace=0s", ""))
    assert keys() == [owner.value("app")["key"]]


def test_an_emergency_says_that_the_journal_keeps_a_key_that_it_cannot_revoke(owner, audit_log, keys):
    owner.run(ROTATE)
    marks = {"copy_of:key": "gone/x;touch pwned;y#f", "copied_to:gone/y;touch pwned#f": "key"}
    owner.write("secret/metadata/app", custom_metadata=marks)
    owner.run(ROTATE)
    says = ["keeps a destroyed value", "may still be valid"]
    assert "gone" not in owner.run("emergency revoke -field=key secret/app -- echo new", status=2, says=says).stderr
    owner.run("kv rotation-status -values secret/app", says=keys())
    assert owner.value("app")["key"] == "new"


def test_mistaken_scripts_are_reported(owner):
    owner.run(ROTATE.replace("./new", "./typo"), status=1)
    assert owner.problems() == ["rotation_failed:secret/app"]
    owner.run(ROTATE.replace("=key", "=kye"), says=["replaces no field"])
    owner.script("revoke", "rm keys/*")
    owner.run(ROTATE, status=2, says=["fails the check since the revocation"])


def test_typing_mistakes_change_nothing(owner):
    owner.write("secret/data/typed", data={"key": "old"})
    owner.script("mark", "touch ran")
    for place in ("-field=kye secret/typed", "-field=key secret/tpyed"):
        owner.run(f"kv rotate -check=true -apply=./mark {place} -- echo new", status=2, says=["Check the path"])
    owner.run('kv rotate -check=true -revoke=./mark secret/typed -- echo {"kye":"new"}', status=1, says=["kye"])
    assert owner.version("typed") == 1 and not (owner.folder / "ran").exists()


def test_a_known_field_that_no_rotation_replaces_stays_listed_and_fails_no_rotation(owner):
    mark = {"rotation_due_version": "1", "rotation_due_fields": '["key", "user"]'}
    owner.write("secret/metadata/app", custom_metadata=mark)
    owner.run(ROTATE)
    status = owner.read("secret/rotation-status/app")
    assert (status["due"], status["known_fields"], owner.problems()) == (None, ["user"], [])
    owner.run("kv stale secret/", status=2)
