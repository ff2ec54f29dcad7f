"""A restriction that would have no effect is refused: by the API, and with the same words by a plan."""

import json

import pytest

from harness.contradictions import CASES, NOWHERE, OTP, REDIS, filled, prepare
from harness.waiting import eventually

STAFF = "(&({{.UserAttr}}={{.Username}})(ou=staff))"


@pytest.fixture(scope="module")
def root(root):
    prepare(root)
    return root


def refusal(client, path, /, **fields):
    answer = client.answer("POST", path, fields)
    assert answer.status == 400, answer
    return answer.json["errors"][0]


def plan(terminal, heading, fields, status=0):
    # A JSON value is also one of HCL, except for the colon after a member's name.
    lines = [f"{name} = {json.dumps(value, separators=(',', ' = '))}" for name, value in fields.items()]
    (terminal.folder / "files").mkdir(exist_ok=True)
    terminal.put("files/main.hcl", heading + " {\n" + "\n".join(lines) + "\n}\n")
    return terminal.run("config", "plan", "files", status=status).stdout


@pytest.mark.parametrize("case", CASES, ids=str)
def test_a_contradiction_is_refused_until_it_is_cured(root, terminal, case):
    fields, before = filled(case.fields, root), root.answer("GET", case.path).json.get("data")
    error = refusal(root, case.path, **fields)
    assert error.startswith(f"{case.field} has no effect") and case.other in error
    assert root.answer("GET", case.path).json.get("data") == before
    if case.block:
        assert error in " ".join(plan(terminal, case.block, fields).split())
    root.write(case.path, **fields | filled(case.cure, root))


def test_limits_as_options_of_a_new_mount_are_refused(root, terminal):
    fields = {"type": "kv-v2", "options": {"cas_required": "true"}}
    error = refusal(root, "sys/mounts/loose", **fields)
    assert "vault_kv_secret_backend_v2" in error and error in " ".join(plan(terminal, 'mount "loose"', fields).split())
    assert "loose/" not in root.read("sys/mounts")
    root.write("sys/mounts/loose", type="kv", seal_wrap=True, options={"cas_required": "false", "team": "shop"})


def test_the_help_of_a_field_says_when_it_is_refused(root, terminal):
    assert "Refused with allow_any_name=true." in " ".join(terminal.run("path-help", "pki/roles/a").stdout.split())


@pytest.mark.parametrize("cure", [{"discoverdn": True}, {"binddn": "cn=coffer", "bindpass": "secret"}], ids=str)
def test_a_user_filter_needs_a_search(root, cure):
    path = "auth/" + next(iter(cure))
    root.write(f"sys/{path}", type="ldap")
    settings = {"url": f"ldap://{NOWHERE}", "userfilter": STAFF}
    assert "binddn and bindpass, or discoverdn" in refusal(root, f"{path}/config", **settings)
    root.write(f"{path}/config", **settings, **cure)


def test_a_new_password_does_not_travel_in_the_clear_either(root):
    root.write("sys/auth/rotating", type="ldap")
    root.write("auth/rotating/config", url=f"ldaps://{NOWHERE}", certificate=filled("CA", root))
    assert "certificate has no effect" in refusal(root, "auth/rotating/config", rotation_url=f"ldap://{NOWHERE}")


def test_it_does_not_matter_which_record_comes_second(root):
    root.write("pki/config/acme", enabled=False)
    root.write("pki/roles/people", server_flag=False)
    assert "role people" in refusal(root, "pki/config/acme", enabled=True)
    root.write("pki/config/acme", enabled=True, allow_role_ext_key_usage=True)
    root.request("DELETE", "pki/roles/people")
    root.write("pki/config/acme", allow_role_ext_key_usage=False)

    root.write("ssh/roles/almost", **OTP, exclude_cidr_list="127.0.0.2/32")
    assert "role almost" in refusal(root, "ssh/config/zeroaddress", roles="anywhere,almost")

    root.write("database/roles/early", db_name="late", creation_statements=['["+@all"]', '["-flushall"]'])
    assert "creation_statements" in refusal(root, "database/config/late", **REDIS)


def test_a_mount_can_always_keep_more_and_then_names_the_secrets(root):
    def overridden():
        root.write("sys/problems/check")
        listed = root.read("sys/problems")["problems"]
        return sorted(each["id"].rpartition("/")[2] for each in listed if "secret/metadata/team/brief" in each["id"])

    root.write("secret/metadata/team/brief", max_versions=2, delete_version_after="1h")
    assert overridden() == []
    root.write("secret/config", max_versions=3, delete_version_after="-1s")
    eventually(lambda: overridden() == ["delete_version_after", "max_versions"], "both limits are problems")
    root.write("secret/config", max_versions=2, delete_version_after="0s")
    eventually(lambda: overridden() == [], "the problems end")


def test_check_and_set_on_version_1_is_refused(root):
    root.write("sys/mounts/plain", type="kv")
    assert "no check-and-set" in refusal(root, "plain/data/a", data={"v": "1"}, options={"cas": 0})
    assert root.answer("GET", "plain/data/a").status == 404


@pytest.mark.parametrize(
    ("path", "fields", "meant"),
    [
        ("auth/jwt/role/typo", {"role_type": "jwt", "user_claim": "sub", "bound_claim": {"a": "b"}}, "bound_claims"),
        ("auth/userpass/users/typo", {"password": "word", "token-bound-cidrs": "10.0.0.0/8"}, "token_bound_cidrs"),
        ("auth/token/roles/typo", {"Allowed_Policies": "a"}, "allowed_policies"),
        ("auth/token/roles/typo", {"allowed_policy": "a"}, "allowed_policies"),
        ("auth/token/create", {"policy": "a"}, "policies"),
        ("auth/token/create", {"policies": ["a"], "num_use": 1}, "num_uses"),
        ("pki/roles/typo", {"allow_ip_san": False}, "allow_ip_sans"),
        ("ssh/roles/typo", OTP | {"tll": "1m"}, "ttl"),
        ("database/config/typo", REDIS | {"ca_certs": "a"}, "ca_cert"),
        ("history/config", {"cas_requird": True}, "cas_required"),
        ("history/data/typo", {"data": {"a": "b"}, "options": {"cass": 0}}, "cas"),
        ("history/data/typo", {"data": {"a": "b"}, "option": {"cas": 0}}, "options"),
        ("sys/mounts/typo", {"type": "kv", "config": {"max_lease_tll": "1h"}}, "max_lease_ttl"),
        ("sys/mounts/typo", {"type": "kv", "options": {"verison": "2"}}, "version"),
        ("sys/auth/userpass/tune", {"user_lockout_config": {"lockout_treshold": "2"}}, "lockout_threshold"),
    ],
)
def test_a_misspelt_setting_is_refused(root, path, fields, meant):
    before = root.answer("GET", path).json.get("data")
    assert f'did you mean "{meant}"?' in refusal(root, path, **fields)
    assert root.answer("GET", path).json.get("data") == before


def test_other_unknown_fields_and_those_of_terraform_pass(root):
    root.write("sys/mounts/transit", type="transit")
    root.write("transit/keys/a")
    root.write("transit/keys/a/config", min_encryption_versoin=1)
    root.write("database/config/terraform", **REDIS, tls=False, insecure_tls=False, ca_cert="0")
    root.write("sys/policies/acl/a", policy='path "a" { capabilities = ["read"] }', cas=None)
    root.write("identity/entity/name/a", external_policies=True, team="shop")
    root.write("auth/token/roles/both", allowed_policies="a", allowed_policie="b")
