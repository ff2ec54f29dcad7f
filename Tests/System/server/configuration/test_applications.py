"""An application from its declaration to its removal."""

import json
import shlex
import subprocess

import pytest

from harness.waiting import eventually

from .test_watch import Watch

BASE = """
mount "secret" { type = "kv-v2" }
auth_method "kubernetes" { type = "kubernetes" }
app_defaults { kv_mount = "secret" }
"""
ENGINES = """
mount "pki" { type = "pki" }
mount "transit" { type = "transit" }
mount "postgres" { type = "database" }
database_connection "postgres" "main" {
  plugin_name    = "postgresql-database-plugin"
  connection_url = "postgresql://{{username}}:{{password}}@127.0.0.1:PORT/postgres?sslmode=disable"
  username       = "root"
  password       = "${env.PASSWORD}"
  allowed_roles  = ["*"]
}
policy "reports" { policy = "path \\"secret/data/reports\\" { capabilities = [\\"read\\"] }" }
"""
PERMISSIONS = """
app_permissions "ledger" {
  policies     = ["reports"]
  static_users = ["main/legacy"]
  domains      = ["*.ledger.test"]
}
"""
EVERYTHING = """
  database         = "main"
  database_ttl     = "12h"
  database_max_ttl = "720h"
  policies         = ["reports"]
  generate "key" { format = "hex" }
  value "smtp_password" {}
  certificate "web" { domains = ["www.ledger.test", "api.ledger.test"] }
  static_role "legacy" { username = "legacy" }
  transit_key "orders" {}
"""
KEY = 'generate "key" {}'
SECRET = "secret/data/ledger/config"
PASSWORD = {"PASSWORD": "rootpw"}


def app(body, name="ledger"):
    return f'app "{name}" {{\n{body}\n}}\n'


def declare(admin, *blocks):
    admin.save("files/main.hcl", BASE + "".join(blocks))


def apply(admin, *blocks, flags="-owner=apps", **expected):
    declare(admin, *blocks)
    return admin.run(f"config apply {flags} files", variables=PASSWORD, **expected)


def exists(admin, path):
    return admin.answer("GET", path).status == 200


# Generated values


@pytest.mark.parametrize("flags", ["", "-owner=apps"])
@pytest.mark.parametrize(
    "loss",
    [
        "kv mv secret/ledger/config secret/books/config",
        "kv metadata delete secret/ledger/config",
        "secrets disable secret",
    ],
)
def test_a_value_that_is_gone_is_not_generated_again(admin, flags, loss):
    apply(admin, app(KEY), flags=flags)
    admin.run(f"config plan {flags} files", says=["No changes."])
    # A change of the rules keeps the note.
    apply(admin, app(KEY + '\nfolders = ["books"]'), flags=flags)
    admin.run(loss)
    apply(admin, app(KEY), flags=flags, status=1, says=['"key" was generated once'])
    assert not exists(admin, SECRET)
    admin.run("app status ledger", status=2, says=["key in secret/ledger/config, which was generated and is gone"])


def test_a_watch_reports_a_moved_value_until_it_is_back(admin):
    declare(admin, app(KEY))
    with Watch(admin):
        eventually(lambda: exists(admin, SECRET), "the value is generated")
        eventually(lambda: "Generated once" in admin.read("sys/policies/acl/ledger")["policy"], "it is noted")
        admin.run("kv mv secret/ledger/config secret/books/config")
        eventually(lambda: "generated once" in str(admin.read("sys/problems")), "the loss is a problem")
        admin.run("kv mv secret/books/config secret/ledger/config")
        eventually(lambda: "generated once" not in str(admin.read("sys/problems")), "the problem is over")


def test_a_rename_without_a_slug_gets_no_second_value(admin):
    apply(admin, app(KEY))
    key = admin.read(SECRET)["data"]
    apply(admin, app(KEY, "books"), status=1, says=['"slug"', "kv mv secret/ledger/config secret/books/config"])
    with Watch(admin, "-owner=apps"):
        eventually(lambda: not exists(admin, "sys/policies/acl/ledger"), "the old access ends")
    apply(admin, app(KEY, "books"), status=1, says=["generated once, in secret/ledger/config"])
    admin.run("kv mv secret/ledger/config secret/books/config")
    apply(admin, app(KEY, "books"))
    assert admin.read("secret/data/books/config")["data"] == key


def test_a_rename_with_a_further_value_gets_no_second_value(admin):
    apply(admin, app(KEY))
    apply(admin, app(KEY + '\ngenerate "second" {}', "books"), status=1, says=['"slug"'])


def test_a_transit_key_is_generated_once(admin):
    transit, key = 'mount "transit" { type = "transit" }\n', 'transit_key "orders" {}'
    apply(admin, transit, app(key))
    assert admin.read("sys/config/missing-values")["values"] == []
    apply(admin, transit, app(key, "books"), status=1, says=["had transit/keys/ledger-orders", '"slug"'])
    with Watch(admin, "-owner=apps"):
        eventually(lambda: "generated once" in str(admin.read("sys/problems")), "the refusal is a problem")
    assert not exists(admin, "transit/keys/books-orders")

    admin.write("transit/keys/books-orders")
    apply(admin, transit, app(key, "books"), flags="-owner=apps -take-over=books")
    admin.write("transit/keys/books-orders/config", deletion_allowed=True)
    admin.run("delete transit/keys/books-orders")
    apply(admin, transit, app(key, "books"), status=1, says=["it has been deleted"])


def test_an_owner_restores_a_deleted_policy_but_takes_no_foreign_key(admin):
    transit, key = 'mount "transit" { type = "transit" }\n', 'transit_key "orders" {}\n'
    apply(admin, transit, app(key))
    admin.run("policy delete ledger")
    admin.write("transit/keys/ledger-other")
    apply(admin, transit, app(key + 'transit_key "other" {}'), status=1, says=['"ledger-other". Allow this'])
    apply(admin, transit, app(key))
    assert "ledger-orders" in admin.read("sys/policies/acl/ledger")["policy"]


def test_a_destroyed_value_is_not_said_to_be_restorable(admin):
    apply(admin, app(KEY))
    admin.run("kv destroy -versions=1 secret/ledger/config")
    apply(admin, app(KEY), status=1, says=["its newest version is destroyed"])


def test_a_watch_finds_a_value_that_expires(admin):
    apply(admin, app(KEY))
    with Watch(admin, "-owner=apps") as watch:
        watch.reaches(in_sync=1)
        admin.write("secret/metadata/ledger/config", delete_version_after="4s")
        admin.write(SECRET, data={"key": "another value"})
        watch.reaches(in_sync=0)


def test_another_path_gets_no_second_value_but_new_values_are_generated(admin):
    apply(admin, app('value "later" {}'))
    apply(admin, app(KEY), app(KEY, "other"))
    apply(admin, app(f'secret "ledger/keys" {{\n{KEY}\n}}'), app(KEY, "other"), status=1, says=["generated once, in"])
    apply(admin, app(KEY + '\ngenerate "second" {}'), app(KEY, "other"), app(KEY, "third"))
    assert admin.read(SECRET)["data"].keys() == {"key", "second"} and exists(admin, "secret/data/third/config")


# One block


@pytest.fixture
def engines(admin, postgresql):
    postgresql.query("CREATE ROLE legacy LOGIN")
    text = ENGINES.replace("PORT", str(postgresql.port))
    apply(admin, text)
    admin.write("pki/root/generate/internal", common_name="Root", key_type="ec", ttl="760h")
    return text


def test_a_whole_life(admin, engines, postgresql):
    apply(admin, engines, PERMISSIONS, app(EVERYTHING))
    admin.run("config plan -owner=apps files", says=["No changes."])
    policies = admin.read("auth/kubernetes/role/ledger")["token_policies"]
    assert policies == ["ledger", "reports"]
    pod = admin.login("auth/token/create", policies=policies)

    issue = "pki/issue/ledger-web"
    assert "BEGIN" in pod.write(issue, common_name="www.ledger.test", alt_names="api.ledger.test")["certificate"]
    others = ["other.ledger.test", "a.www.ledger.test", "*.ledger.test", "localhost", "admin@www.ledger.test"]
    requests = [{"common_name": name} for name in others] + [{"common_name": "www.ledger.test", "ip_sans": "10.0.0.1"}]
    assert [pod.answer("POST", issue, each).status for each in requests] == [400] * 6
    assert postgresql.query("SELECT 1", "legacy", pod.read("postgres/static-creds/ledger-legacy")["password"]) == ["1"]
    assert pod.request("GET", "postgres/creds/ledger")["lease_duration"] == 12 * 3600
    ciphertext = pod.write("transit/encrypt/ledger-orders", plaintext="YQ==")["ciphertext"]
    assert pod.write("transit/decrypt/ledger-orders", ciphertext=ciphertext)["plaintext"] == "YQ=="
    for path in ("transit/encrypt/other", "transit/keys/ledger-orders/rotate", "pki/sign-verbatim/ledger-web"):
        assert pod.answer("POST", path, {}).status == 403

    deliveries = [f"-delivery={each}" for each in ("operator", "external-secrets", "injector")]
    manifests = [admin.run(f"app manifests {each} ledger files").stdout for each in deliveries]
    declare(admin, engines, PERMISSIONS, app('slug = "ledger"' + EVERYTHING, "books"))
    admin.run("config plan -owner=apps files", says=["No changes."])
    assert [admin.run(f"app manifests {each} books files").stdout for each in deliveries] == manifests

    done = apply(admin, engines, says=['Data of the application "ledger" remains'])
    assert not exists(admin, "auth/kubernetes/role/ledger") and pod.answer("GET", SECRET).status == 403
    data = [SECRET, "pki/roles/ledger-web", "transit/keys/ledger-orders"]
    data += ["postgres/roles/ledger", "postgres/static-roles/ledger-legacy"]
    assert all(exists(admin, path) for path in data)
    for line in done.stdout.splitlines():
        if line.startswith("  coffer "):
            admin.run(" ".join(shlex.split(line)[1:]))
    assert not any(exists(admin, path) for path in data)
    assert postgresql.query("SELECT rolname FROM pg_roles WHERE rolname LIKE 'v-%'") == []


def test_the_remaining_data_is_only_its_own(admin):
    bank = app('share "rates" { with = ["ledger"] }', "bank")
    own = f'{KEY}\nreads = ["bank/rates"]\nfolders = ["files"]\nsecret "handed/over" {{}}\nsecret "unused" {{}}'
    apply(admin, bank, app(own))
    for path in ("bank/rates", "files/a", "handed/over"):
        admin.write(f"secret/data/{path}", data={"a": "b"})
    declare(admin, bank, app('secret "handed/over" {}', "heir"))
    plan = json.loads(admin.run("config plan -owner=apps -format=json files").stdout)
    assert [each["data"] for each in plan["remaining_data"]] == [
        "the secret secret/ledger/config",
        "the secrets below secret/files/",
    ]


def test_other_blocks_can_name_a_renamed_application_either_way(admin):
    def blocks(name, slug=""):
        shared = app(f'{slug}\nshare "rates" {{ with = ["shop"] }}', "bank" if not slug else "treasury")
        return shared, app(f'reads = ["{name}/rates"]', "shop")

    apply(admin, *blocks("bank"))
    manifests = admin.run("app manifests shop files").stdout
    for name in ("bank", "treasury"):
        apply(admin, *blocks(name, 'slug = "bank"'), says=["No changes."])
        assert admin.run("app manifests shop files").stdout == manifests
    apply(admin, *blocks("bank"), app('slug = "bank"', "thief"), status=1, says=['"bank" is already declared'])


@pytest.mark.parametrize(
    ("body", "error"),
    [
        ('policies = ["admin"]', 'app_permissions "ledger" { policies = ["admin"] }'),
        ('policies = ["reports,admin"]', "cannot have the policy"),
        ('static_role "a" {\ndatabase = "main"\nusername = "postgres"\n}', 'static_users = ["main/postgres"]'),
        ('static_role "a" {\ndatabase = "other"\nusername = "legacy"\n}', 'static_users = ["other/legacy"]'),
        ('certificate "a" { domains = ["a.ledger.test", "bank.test"] }', 'domains = ["bank.test"]'),
        ('certificate "a" { domains = ["bank.test,a.ledger.test"] }', "not a valid host name"),
        ('certificate "a" { domains = ["*.ledger.test"] }', "not a valid host name"),
        ('transit_key "*" {}', "expected transit_key"),
        ('transit_key "a" { operations = ["export"] }', '"operations" must have some of'),
        ('database = "main"\ndatabase_ttl = "2h"\ndatabase_max_ttl = "1h"', "cannot be above"),
        ('database_max_ttl = "1h"', 'need "database"'),
        ('app_permissions "ledger" { policies = ["admin"] }', "has no block"),
    ],
)
def test_a_block_alone_leads_to_nothing_foreign(binary, tmp_path, body, error):
    (tmp_path / "a.hcl").write_text(BASE + PERMISSIONS + app(body))
    done = subprocess.run([binary, "config", "diagram", tmp_path], capture_output=True, text=True)
    assert done.returncode == 1 and error in done.stderr, done


def test_an_existing_key_needs_a_take_over_even_if_it_is_like_the_declared_one(admin):
    transit = 'mount "transit" { type = "transit" }\n'
    apply(admin, transit, app(""))
    admin.write("transit/keys/ledger-orders")
    blocks = (transit, app('transit_key "orders" {}'))
    apply(admin, *blocks, status=1, says=['has not made transit_key "transit" "ledger-orders"'])
    apply(admin, *blocks, flags="-take-over=ledger")
    apply(admin, transit, app('transit_key "orders" { auto_rotate_period = "720h" }'))


def test_a_role_with_further_policies_is_named_when_its_application_is_gone(admin):
    apply(admin, PERMISSIONS, app('policies = ["reports"]'), flags="")
    apply(admin, PERMISSIONS, app('policies = ["reports"]\nnamespaces = ["a"]'), flags="")
    apply(admin, app("", "other"), flags="", status=2, says=['kubernetes_role "kubernetes" "ledger"'])


# The chart's values, and the status


def test_every_command_takes_the_values_of_the_chart(admin):
    files = {"a.hcl": 'variable "folder" {}\n' + app(f'{KEY}\nvalue "smtp" {{}}\nfolders = ["${{var.folder}}"]')}
    settings = {"files": files, "variables": {"folder": "files"}, "prune": True}
    preset = {"enabled": True, "snapshots": {"bucket": "b"}}
    admin.save("values.yaml", json.dumps({"preset": preset, "configuration": settings}))
    admin.write("sys/auth/kubernetes", type="kubernetes")
    admin.write("auth/kubernetes/config", kubernetes_host="https://kubernetes.default.svc")
    admin.write("sys/policies/acl/coffer-admin", policy='path "*" { capabilities = ["read"] }')
    bounds = {"bound_service_account_names": "admin", "bound_service_account_namespaces": "login"}
    for name in ("coffer-admin", "stray"):
        admin.write(f"auth/kubernetes/role/{name}", token_policies="coffer-admin", **bounds)
    before = [admin.read(path) for path in ("auth/kubernetes/role/coffer-admin", "sys/policies/acl/coffer-admin")]

    admin.run("config plan values.yaml", says=["further flags: -prune", "secret/ledger/config"])
    admin.run("config apply -prune -owner=coffer-configuration values.yaml", says=['"stray"'])
    assert before == [
        admin.read(path) for path in ("auth/kubernetes/role/coffer-admin", "sys/policies/acl/coffer-admin")
    ]
    admin.run("config drift values.yaml", says=["No differences."])
    admin.run("config diagram values.yaml", says=["ledger"])
    admin.run("app explain ledger values.yaml", says=["secret/files/"])
    admin.run("app missing values.yaml", status=2, says=["smtp"])
    admin.run("app status values.yaml", status=2, says=["smtp"])
    admin.run("config rotate a values.yaml", status=1, says=["They have none"])
    admin.run("config plan values.yaml files", status=1, says=["not both"])


def test_the_status_and_the_doctor_name_a_missing_value(admin):
    def doctor():
        done = subprocess.run(
            [admin.server.binary, "doctor", "-quick", "-format=json"],
            env={"VAULT_ADDR": admin.server.url, "VAULT_TOKEN": admin.token},
            capture_output=True,
        )
        return [
            (each["result"], each["message"])
            for each in json.loads(done.stdout)["findings"]
            if each["check"] == "applications"
        ]

    apply(admin, app('slug = "ledger"\nvalue "smtp" {}', "books"), flags="")
    admin.write("auth/kubernetes/config", kubernetes_host="https://127.0.0.1:1")
    admin.answer("POST", "auth/kubernetes/login", {"role": "ledger", "jwt": "none"})
    assert doctor() == [("warning", "nobody has entered smtp in secret/ledger/config")]
    says = ["Admits service account names: ledger", "secret/ledger/config", "smtp in secret/ledger/config"]
    for words in ("ledger", "books files"):
        done = admin.run(f"app status {words}", status=2, says=says)
        assert "Last refused login: 2" in done.stdout and "Last login: none since" in done.stdout
    admin.run("app status ledgr", status=2, says=["There are: ledger"])

    admin.write(SECRET, data={"smtp": "entered"})
    assert doctor() == []
    admin.run("app status", says=["auth/kubernetes/role/ledger"])


def test_a_note_in_a_policy_cannot_issue_a_credential(admin, engines):
    apply(admin, engines, app('database = "main"'))
    admin.write(
        "sys/policies/acl/forged",
        policy='path "a" { capabilities = ["read"] }\n# Entered by a person: a in postgres/../creds/ledger\n',
    )
    assert len(admin.read("sys/config/missing-values")["values"]) == 1
    assert admin.answer("LIST", "sys/leases/lookup/postgres").status == 404
