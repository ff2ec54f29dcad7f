"""Files as people write them, and changes of objects that exist."""

import concurrent.futures
import contextlib

import pytest

from harness.issuer import Issuer

from .objects import PASSWORD

VERSIONS = """
secret_versions {
  mount = "secret"
  path  = "coffer/versions"
}
auth_method "userpass" { type = "userpass" }
userpass_user "userpass" "ann" {
  password = "${env.PASSWORD}"
  version  = VERSION
}
"""
ENGINES = """
mount "aws" { type = "aws" }
mount "ldap" { type = "ldap" }
mount "rabbitmq" { type = "rabbitmq" }
aws_secrets_config "aws" {
  access_key   = "${env.ACCESS_KEY}"
  secret_key   = "${env.PASSWORD}"
  iam_endpoint = "AWS_URL"
  sts_endpoint = "AWS_URL"
}
aws_secrets_lease "aws" { lease = "PERIOD" }
aws_secrets_role "aws" "reports" {
  credential_type = "iam_user"
  policy_document = <<END
{ "Version": "2012-10-17",
  "Statement": [] }
END
}
ldap_secrets_config "ldap" {
  url      = "ldap://directory.invalid"
  binddn   = "cn=a"
  bindpass = "${env.PASSWORD}"
}
ldap_secrets_static_role "ldap" "deploy" {
  username             = "deploy"
  rotation_period      = "PERIOD"
  skip_import_rotation = true
}
rabbitmq_connection "rabbitmq" {
  connection_uri    = "http://rabbitmq.invalid"
  username          = "admin"
  password          = "${env.PASSWORD}"
  verify_connection = false
}
rabbitmq_role "rabbitmq" "orders" { vhosts = { "/" = { read = ".*" } } }
"""
APPLICATION = """
mount "kvv2" { type = "kv-v2" }
auth_method "kubernetes" { type = "kubernetes" }
app "billing" {
  generate "key" { format = "hex" }
  value "smtp_port" { kind = "port" }
}
"""
COLD_START = """
auth_method "oidc" { type = "oidc" }
jwt_config "oidc" {
  oidc_discovery_url = "%s"
  oidc_client_id     = "coffer"
  oidc_client_secret = "%s"
}
jwt_role "oidc" "people" {
  user_claim            = "sub"
  allowed_redirect_uris = ["http://localhost:8250/oidc/callback"]
}
"""
SHARED_ROLE = """
database_connection "postgres" "%(name)s" {
  plugin_name    = "postgresql-database-plugin"
  connection_url = "postgresql://{{username}}:{{password}}@127.0.0.1:%(port)d/postgres?sslmode=disable"
  username       = "coffer"
  password       = "${env.PASSWORD}"
  allowed_roles  = ["*"]
}
app "%(name)s" {
  service_accounts = []
  database         = "%(name)s"
  grants           = ["%(name)s", "%(other)s"]
  share_role_with  = ["%(other)s"]
  create_role      = true
}
"""
REWRITTEN = """
auth_method "kubernetes" { type = "kubernetes" }
kubernetes_role "kubernetes" "Billing" {
  bound_service_account_names      = ["billing"]
  bound_service_account_namespaces = ["shop"]
  token_bound_cidrs                = ["10.0.0.1/32", "::1/128"]
}
token_role "ci" { allowed_policies = ["Deploy"] }
"""
DIRECTORY = """
auth_method "ldap" { type = "ldap" }
ldap_group "ldap" "Admins" { policies = ["Admin"] }
ldap_user "ldap" "ann" { groups = ["Admins"] }
"""


def test_what_the_server_stores_in_another_form_counts_as_applied(admin):
    admin.save("forms/a.hcl", REWRITTEN)
    admin.run("config apply forms", says=["Success!"])
    admin.run("config drift forms", says=["No differences."])
    admin.save("forms/b.hcl", DIRECTORY)
    for _ in range(2):
        admin.run("config apply forms", says=["Success!"])


def test_an_update_keeps_a_field_that_is_not_compared(admin):
    role = 'mount "pki" { type = "pki" }\npki_role "pki" "web" { ttl = "TTL" }'
    admin.save("roles/a.hcl", role.replace("TTL", "1h"))
    admin.run("config apply roles")
    admin.run("patch pki/roles/web serial_number_source=json")
    admin.save("roles/a.hcl", role.replace("TTL", "2h"))
    admin.run("config apply roles")
    stored = admin.read("pki/roles/web")
    assert (stored["ttl"], stored["serial_number_source"]) == (7200, "json")


def test_a_mount_is_destroyed_only_if_the_command_names_it(admin):
    admin.save("small/a.hcl", 'mount "kv" { type = "kv" }')
    admin.run("config apply small")
    admin.save("small/a.hcl", 'mount "other" { type = "kv" }')
    admin.run("config plan -prune small", says=["!"])
    admin.run("config plan -strict -prune small", status=1, says=["are refused"])
    admin.run("config apply -prune small", status=1, says=["-allow-destroy=kv", "Nothing was changed"])
    assert "other/" not in admin.read("sys/mounts")
    admin.run("config apply -allow-destroy=kv small", says=['- mount "kv"'])
    assert admin.read("sys/mounts").keys() & {"kv/", "secret/", "other/"} == {"secret/", "other/"}


def test_a_secret_is_sent_again_only_with_a_new_version(admin):
    def apply(version, password, *says):
        admin.save("versions/a.hcl", VERSIONS.replace("VERSION", version))
        admin.run("config apply versions", says=says, variables={"PASSWORD": password})

    apply("1", "first")
    admin.login("auth/userpass/login/ann", password="first")
    apply("1", "other", "No changes.")
    apply("2", "second", "password: sent from ${env.PASSWORD}")
    admin.login("auth/userpass/login/ann", password="second")
    apply("2", "other", "No changes.")


def test_values_of_an_application_are_generated_once(admin):
    admin.save("apps/a.hcl", APPLICATION)
    admin.run("app missing apps", status=2, says=["smtp_port"])
    admin.run("config apply apps", says=["key: generated", "1 value to add"])
    generated = admin.read("kvv2/data/billing/config")["data"]
    assert list(generated) == ["key"]
    assert len(generated["key"]) == 64
    admin.run("config plan apps", says=["No changes."])

    admin.run("config apply -placeholders apps", says=["smtp_port: placeholder"])
    assert admin.read("kvv2/data/billing/config")["data"] == {**generated, "smtp_port": "65535"}
    admin.run("app missing apps", says=["Nothing is missing."])

    # This write removes the generated value. Only a person may replace it.
    admin.write("kvv2/data/billing/config", data={"smtp_port": "25"})
    admin.run("config apply apps", status=1, says=["version 2 still has", "write one yourself"])
    admin.run("kv delete -versions=1,2 kvv2/billing/config")
    admin.run("config apply apps", status=1, says=["generated once"])
    admin.run("kv patch kvv2/billing/config key=new")
    admin.run("config apply apps", says=["No changes."])


@pytest.mark.parametrize("secret", ["${env.PASSWORD}", "${kv.kvv2/billing/config#key}"])
def test_a_provider_that_is_down_gets_the_secret_and_the_role_that_it_needs_to_start(admin, tmp_path, secret):
    variables = {"PASSWORD": PASSWORD}
    with contextlib.closing(Issuer(tmp_path)) as provider:
        provider.documents["/.well-known/openid-configuration"] = b"starting"
        admin.save("cold/a.hcl", APPLICATION + COLD_START % (provider.url, secret))
        admin.run("config apply cold", status=2, says=['Error changing jwt_config "oidc"'], variables=variables)
        generated = admin.read("kvv2/data/billing/config")["data"]
        assert generated["key"] and admin.read("auth/kubernetes/role/billing")
        assert admin.answer("GET", "auth/oidc/role/people").status == 404
        provider.documents.clear()
        admin.run("config apply cold", says=["2 to create"], variables=variables)
    assert admin.read("kvv2/data/billing/config")["data"] == generated


def test_an_object_gets_a_value_that_the_same_run_generates(admin):
    user = 'userpass_user "userpass" "ann" { password = "${kv.kvv2/billing/config#key}" }'
    admin.save("apps/a.hcl", APPLICATION + 'auth_method "userpass" { type = "userpass" }\n' + user)
    admin.write("sys/policies/acl/git", policy=admin.run("config apply -output-policy apps").stdout)
    admin.run("config apply apps", variables={"VAULT_TOKEN": admin.login("auth/token/create", policies=["git"]).token})
    admin.login("auth/userpass/login/ann", password=admin.read("kvv2/data/billing/config")["data"]["key"])


def test_two_declarations_for_one_policy_are_refused(admin):
    admin.save("apps/a.hcl", APPLICATION)
    admin.run("config apply apps")
    admin.save("apps/b.hcl", 'app "billing-ops" {}')
    admin.run("config apply apps", status=1, says=["is the same object"])


def test_engines_for_accounts_change_without_losing_their_passwords(admin, aws):
    def apply(text, says, status=0):
        admin.save("engines/a.hcl", text.replace("AWS_URL", aws.url))
        variables = {"ACCESS_KEY": "AKIA0", "PASSWORD": PASSWORD}
        admin.run("config apply engines", status=status, says=[says], variables=variables)

    first, changed = (ENGINES.replace("PERIOD", period) for period in ("24h", "48h"))
    apply(first, "Success!")
    admin.write("aws/config/rotate-root")
    apply(first, "No changes.")
    apply(changed, "2 to change")
    changed = changed.replace("  iam_endpoint", '  region = "eu-west-1"\n  iam_endpoint')
    rotated = admin.read("aws/config/root")["access_key"]
    apply(changed, "1 to change")
    assert admin.read("aws/config/root")["access_key"] == rotated != "AKIA0"
    apply(changed.replace('"admin"', '"other"'), "the server deletes password", status=1)


def test_the_first_logins_of_two_applications_create_the_same_roles_at_once(admin, postgresql):
    postgresql.query("CREATE ROLE coffer LOGIN CREATEROLE PASSWORD 'first'")
    text = 'mount "kvv2" { type = "kv-v2" }\nmount "postgres" { type = "database" }'
    for name, other in ("billing", "ledger"), ("ledger", "billing"):
        text += SHARED_ROLE % {"name": name, "other": other, "port": postgresql.port}
    admin.save("roles/a.hcl", text)
    admin.run("config apply roles", says=["Success!"], variables={"PASSWORD": "first"})
    admin.run("config plan roles", says=["No changes."])
    for _ in range(3):
        for role in postgresql.query("SELECT rolname FROM pg_roles WHERE rolname ~ '^(billing|ledger)_role'"):
            postgresql.query(f'DROP OWNED BY "{role}"; DROP ROLE "{role}"')
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            users = list(pool.map(admin.read, ["postgres/creds/billing", "postgres/creds/ledger"] * 4))
        members = postgresql.query(
            "SELECT rolname FROM pg_roles"
            " WHERE pg_has_role(oid, 'billing_role', 'member') AND pg_has_role(oid, 'ledger_role', 'member')"
        )
        assert {user["username"] for user in users} <= set(members)

    # The roles outlive their users, and cannot log in.
    admin.request("PUT", "sys/leases/revoke-prefix/postgres/creds")
    roles = postgresql.query("SELECT rolname, rolcanlogin FROM pg_roles WHERE rolname LIKE '%\\_role' ORDER BY 1")
    assert roles == ["billing_role|f", "ledger_role|f"]
