"""The generated form of each kind of object changes what was typed into it, and nothing else."""

import base64
import json
import re
from contextlib import closing
from dataclasses import replace
from fnmatch import fnmatchcase
from pathlib import Path

import pytest

from engines.fields.record import route
from engines.fields.secrets_engines import ROOT_CA
from engines.fields.subject import AWS_KEY, PASSWORD_HASH, SECRET, Subject
from engines.fields.subjects import SUBJECTS
from engines.fields.surroundings import surroundings
from engines.fields.trials import BASE, NESTED, Trials, recorded
from harness.aws import AWS
from security.fields.documents import request_fields

from .person import Person
from .site import Site
from .terminal import apply_block, run_pasted

SAMPLES = recorded()
PING = f"""use_base64_key=YQ==
use_signature=true
token={SECRET}
idp_url=https://ping.example
org_alias=shop
admin_url=https://ping.example
authenticator_url=https://ping.example
"""
MFA = {
    "duo": {"secret_key": SECRET, "integration_key": "one", "api_hostname": "duo.example", "push_info": "a=b"},
    "okta": {"org_name": "shop", "api_token": SECRET, "primary_email": True},
    "pingid": {"settings_file_base64": base64.b64encode(PING.encode()).decode()},
}
ADAPTED = {
    # Otherwise the server would refuse the page's requests.
    "cors": {"base": {"allowed_origins": ["{{pages}}"]}},
    # New forms suggest values for these fields.
    "oidc-role": {"base": {"role_type": "oidc", "user_claim": "sub", "allowed_redirect_uris": ["{{pages}}"]}},
    "oidc-key": {"base": {"algorithm": "ES256", "allowed_client_ids": []}},
    "oidc-scope": {"base": {"template": '{"a": 1}'}},
    # Only a write of the API resets what it does not name.
    "pki-issuer": {"base": {"issuer_name": "x", "revocation_signature_algorithm": "ECDSAWithSHA384"}},
    "ui-header": {"read": "sys/config/ui/headers/x?multivalue=true"},
}
KINDS = [
    # Forms do not offer the older names of fields and routes.
    *(
        replace(subject, **ADAPTED.get(subject.name, {}))
        for subject in SUBJECTS
        if subject.name not in ("aws-older-role", "old-policy")
    ),
    *(Subject(name, f"identity/mfa/method/{name}/{{{{new}}}}", base, varying=("id",)) for name, base in MFA.items()),
    Subject(
        "aws-static-role",
        "aws/static-roles/x",
        {"username": "backup", "rotation_period": "24h"},
        needs=(("aws/config/root", {**AWS_KEY, "iam_endpoint": "{{aws}}", "sts_endpoint": "{{aws}}"}),),
    ),
    Subject("cert-crl", "auth/cert/crls/x", {"crl": "{{crl}}"}),
    Subject("lease-count", "sys/quotas/lease-count/x", {"max_leases": 50, "path": "auth/approle/"}),
    Subject("namespace", "sys/namespaces/x", {"custom_metadata": {"owner": "shop"}}, varying=("id", "uuid")),
    Subject(
        "access-role", "sys/access/roles/x", {"policies": ["a"], "requester_groups": ["b"], "approver_groups": ["c"]}
    ),
    Subject("control-group", "sys/config/control-group", {"max_ttl": "2h"}),
    Subject("autopilot", "sys/storage/raft/autopilot/configuration", {"min_quorum": 3}, reset={"min_quorum": 0}),
    Subject(
        "snapshots",
        "sys/storage/raft/snapshot-auto/config/x",
        {"schedule": "0 0 29 2 *", "storage_type": "local", "path_prefix": "{{folder}}", "file_prefix": "own"},
    ),
    Subject(
        "rabbitmq-connection",
        "rabbitmq/config/connection",
        {"connection_uri": "{{mock}}", "username": "admin", "password": SECRET, "password_policy": "letters"},
        read="rabbitmq/config/details",
        reset="mount",
    ),
    Subject(
        "pki-keys",
        "pki/config/keys",
        {"default": "x"},
        needs=(ROOT_CA, ("pki/keys/generate/internal", {"key_type": "ec", "key_name": "y"})),
        reset="mount",
        varying=("default",),
    ),
]
IMMUTABLE = ("ssh-ca", "totp-key", "cert-crl")
# The other routes with a read and a write.
NO_KINDS = {
    "*/acme/* *oidc/callback */authorize auth/token/lookup* aws/creds/* aws/sts/* totp/code/* */generate": "actions",
    "sys/generate-* sys/init sys/internal/specs/* sys/loggers* sys/rekey* sys/wrapping/*": "actions",
    "sys/storage/raft/snapshot": "a download and a restore",
    "sys/emergency-access/* sys/verify-seal/key-copy": "actions",
    "sys/internal/counters/* sys/plugins/* sys/config/group-policy-application": "only for Vault's clients",
    "sys/config/owners/*": "a report of config apply",
    "sys/held-secrets/*": "a report of the operator",
    "cubbyhole/* kv/* secret/data/* secret/*delete/* secret/destroy/*": "secrets",
    "auth/approle/role/{}/* sys/mounts/auth/* sys/policy/* identity/entity/id/* identity/group/id/*": "other paths",
}
# A test changes the first of these fields that the form has, to one of these values. None toggles a flag.
CHANGES = {
    **dict.fromkeys(
        ["token_num_uses", "max_versions", "max_leases", "retain", "port", "max_open_connections"], (11, 12)
    ),
    **dict.fromkeys(["size", "max_trailing_logs", "max_validation_attempts", "max_crl_entries"], (11, 12)),
    **dict.fromkeys(
        [
            "ttl",
            "default_ttl",
            "token_default_ttl",
            "lease",
            "id_token_ttl",
            "safety_buffer",
            "block_interval",
            "request_timeout",
        ],
        ("11 minutes", "12 minutes"),
    ),
    **dict.fromkeys(["auto_rotate_period", "verification_ttl", "interval"], ("1500 minutes", "1560 minutes")),
    **dict.fromkeys(
        [
            "description",
            "bound_issuer",
            "external_id",
            "key_name",
            "issuer_name",
            "method_name",
            "sts_region",
            "resource",
            "name",
            "iam_groups",
        ],
        ("first", "second"),
    ),
    "rotation_period": ("300 minutes", "360 minutes"),
    **dict.fromkeys(
        [
            "disable_binding",
            "disable_iss_validation",
            "disable_local_ca_jwt",
            "disable_upsert",
            "hmac",
            "enable_templating",
            "allow_role_ext_key_usage",
            "default_follows_latest_issuer",
            "enable_rate_limit_audit_logging",
        ]
    ),
    **dict.fromkeys(
        ["policies", "value", "tags", "entity_ids", "allowed_client_ids", "values", "username"], ("first", "second")
    ),
    **dict.fromkeys(["allowed_origins", "aia_path", "issuer"], ("https://first.example", "https://second.example")),
    "auth_method_types": ("cert", "github"),
    "roles": ("two", "three"),
    "default": ("y", "x"),
    "policy": tuple(f'length = {length}\nrule "charset" {{ charset = "abc${{}}" }}' for length in (11, 12)),
}
# Where the values above are not valid.
OWN_CHANGES = {
    "acl-policy": {"policy": ("# first", "# second")},
    "aws-session-token": {"default_sts_ttl": ("20 minutes", "30 minutes")},
    **dict.fromkeys(["aws-identity", "gcp-config"], {"iam_alias": ("role_id", "unique_id")}),
    "control-group": {"max_ttl": ("20 minutes", "30 minutes")},
    "namespace": {"custom_metadata": ('{"owner": "first"}', '{"owner": "second"}')},
    "aws-certificate": {"type": ("pkcs7", "identity")},
}
# What the values above refer to.
NEEDS = {"ssh-zero-address": [("ssh/roles/three", {"key_type": "otp", "default_user": "app"})]}
READ_AS = {"method_name": "name"}
RESET_BY_APPLY = ("retry_delay", "max_retry_delay", "entropy_source")
ALWAYS_PRINTED = ("kubernetes-login-config", "kubernetes-login-role", "oidc-role", "ldap-group", "auth-tuning")
BOOKKEEPING = ("last_update_time", "modify_index", "updated_time", "last_updated_by")


@pytest.fixture(scope="module")
def values(private_network, tmp_path_factory):
    with surroundings() as made, closing(AWS()) as aws:
        yield made | {"aws": aws.url, "folder": str(tmp_path_factory.mktemp("snapshots"))}


@pytest.fixture(scope="module")
def site(values, module_servers, pytestconfig):
    return Site(module_servers, pytestconfig.getoption("disk"), dev=False)


@pytest.fixture(scope="module")
def driver(site):
    """Calls a function of form-driver.js."""
    with closing(Person(shell=True)) as person:
        person.begin(site.address)
        person.log_in(site.server.root, to="/ui/setup/engines")
        person.element("Enable an engine")
        person.run(Path(__file__).with_name("form-driver.js").read_text())
        yield lambda name, *given: person.run(f"return driver.{name}(...arguments)", *given)
        assert person.problems() == []


@pytest.fixture(scope="module")
def declared(site, values):
    for kind in CHANGES["auth_method_types"]:
        site.root.write(f"sys/auth/other-{kind}", type=kind)
    site.root.write("sys/mounts/ca", type="pki")
    site.root.write("ca/root/generate/internal", **ROOT_CA[1])
    values["pages"] = site.address
    values["crl"] = site.root.read("ca/cert/crl")["certificate"]
    site.root.write("sys/mounts/secret", type="kv-v2")
    return request_fields(site.root.request)


@pytest.fixture
def trials(subject, site, values, declared):
    with (
        closing(site.server.connection()) as connection,
        closing(Trials(connection, subject, values)) as made,
    ):
        for write in NEEDS.get(subject.name, ()):
            made.require("POST", *write)
        yield made


def expanded(trials, fields):
    def value(match):
        return json.dumps(trials.values.get(match[1], match[0]))[1:-1]

    return json.loads(re.sub(r"\{\{(\w+)\}\}", value, json.dumps(fields)))


def stored(trials):
    data = trials.require("GET", trials.subject.read or trials.path)["data"]
    if trials.subject.name == "pki-keys":
        data["default"] = trials.require("GET", "pki/key/" + data["default"])["data"]["key_name"]
    for name in (*NESTED, "x"):
        data |= data.pop(name, {})
    return {name: value for name, value in data.items() if name not in BOOKKEEPING and value not in (None, [], {})}


def create(trials, driver):
    """The form creates the same object as the API."""
    subject = trials.subject
    if "{{new}}" not in subject.path:
        trials.reset()
        # A mount comes with these objects.
        is_new = subject.reset == "delete"
        path = re.sub("/x$", "/{name}", subject.path) if is_new else subject.path
        preset = expanded(trials, subject.base) | ({"name": "x"} if "{name}" in path else {})
        driver("open", {"path": path, "isNew": is_new, "preset": preset})
        assert driver("save") in (200, 204, 304)
        trials.path = subject.path
        assert trials.members(trials.require("GET", subject.read or subject.path)["data"]) == trials.base


def fill(trials, schemas):
    """Sets as many fields as go together, so that a form that resets one is noticed. Returns them."""
    fields = trials.subject.base
    for name, sample in SAMPLES.get(trials.subject.name, {}).items():
        if name != BASE and not schemas.get(name, {}).get("deprecated") and name not in fields:
            more = fields | trials.subject.companions.get(name, {}) | {name: sample["value"]}
            if None not in more.values() and trials.post(more).status < 300:
                fields = more
    return expanded(trials, fields)


def seconds(value):
    units = {"h": 3600, "m": 60, "s": 1, "": 1}
    return sum(int(count) * units[unit] for count, unit in re.findall(r"(\d+)([hms]?)", str(value)))


def means(value, typed):
    if isinstance(value, dict) and str(typed).startswith("{"):
        return value == json.loads(typed)
    if str(typed).endswith(" minutes"):
        return seconds(value) == int(typed.split()[0]) * 60
    return str(typed) in (value if isinstance(value, list) else str(value).split(","))


def type_change(trials, driver, secrets):
    """Opens the form, and types another value. Returns the check that only this field has changed."""
    before = stored(trials)
    names = driver("open", {"path": trials.path})
    name, texts = next(each for each in OWN_CHANGES.get(trials.subject.name, CHANGES).items() if each[0] in names)
    typed = (
        next(text for text in texts if not means(before.get(READ_AS.get(name, name)), text))
        if texts
        else not before[name]
    )
    driver("type", name, typed, secrets)

    def check(comparable=lambda _name, value: value):
        after = stored(trials)
        pairs = {key: (before.get(key), after.get(key)) for key in before | after}
        changed = {key: (old, new) for key, (old, new) in pairs.items() if comparable(key, old) != comparable(key, new)}
        assert list(changed) == [READ_AS.get(name, name)], changed
        assert means(after[READ_AS.get(name, name)], typed), changed

    return check


@pytest.mark.parametrize("subject", KINDS, ids=lambda subject: subject.name)
def test_a_form_changes_only_what_was_typed(driver, declared, subject, trials):
    create(trials, driver)
    if subject.name in IMMUTABLE:
        assert driver("open", {"path": trials.path}) == []
        return
    check = type_change(trials, driver, expanded(trials, subject.base))
    assert driver("save") in (200, 204)
    check()

    fields = fill(trials, declared.get(route(subject), {}))
    before = stored(trials)
    driver("open", {"path": trials.path})
    assert driver("save") == 304
    assert stored(trials) == before
    check = type_change(trials, driver, fields)
    assert driver("save") in (200, 204)
    check()


@pytest.mark.parametrize(
    "subject",
    [
        pytest.param(each, id=each.name, marks=[] if each.name in ALWAYS_PRINTED else [pytest.mark.long])
        for each in KINDS
        if each.name not in IMMUTABLE
    ],
)
def test_the_printed_code_does_the_same(site, driver, declared, subject, trials):
    fields = fill(trials, declared.get(route(subject), {}))
    check = type_change(trials, driver, fields)
    code = driver("code")
    assert not any(secret in str(code) for secret in (SECRET, PASSWORD_HASH, "PRIVATE KEY"))
    variables = {name: fields[name.lower()] for name in re.findall(r"\$\{(\w+):", code[0])}
    run_pasted(site.root, code[0], **variables)
    # Database plugins return numbers and flags as the texts that the command line sends.
    check(lambda _name, value: json.dumps(value).strip('"'))
    if len(code) == 1:
        return

    check = type_change(trials, driver, fields)
    block, cautions = driver("code")[1], driver("cautions")
    if "raise the version" in cautions:
        block = block[:-1] + f'version = 2\n}}\nsecret_versions {{\nmount = "secret"\npath = "{subject.name}"\n}}'
    apply_block(site.root, block, **variables)

    def comparable(name, value):
        """`config apply` sorts lists, sends seconds, and resets some fields that the form says are not included."""
        if name in RESET_BY_APPLY and name in cautions:
            return None
        if re.fullmatch(r"\d+[hms]?", str(value)):
            return seconds(value)
        return sorted(map(str, value)) if isinstance(value, list) else sorted(json.dumps(value).strip('"').split(","))

    check(comparable)


def test_each_kind_of_object_is_tried_and_has_a_page(driver, servers):
    other = Site(servers, from_disk=False).root
    fields = request_fields(other.request)
    paths = other.request("GET", "sys/internal/specs/openapi")["paths"]
    objects = {re.sub(r"\{\w+\}", "{}", path[1:]) for path, item in paths.items() if "get" in item and "post" in item}
    patterns = " ".join(NO_KINDS).split()
    objects = {path for path in objects if fields.get(path) and not any(fnmatchcase(path, each) for each in patterns)}
    assert sorted(objects - set(map(route, KINDS))) == []

    mounts = [re.match(r"(auth/)?(\w+)/", path.replace("{}", "x")) for path in sorted(objects)]
    routes = [
        ({"path": each[0], "type": each[2]}, each.string)
        for each in mounts
        if each[2] not in ("sys", "identity", "secret")
    ]
    # These are older names.
    assert driver("withoutPage", routes) == [
        "auth/aws/config/tidy/identity-whitelist",
        "auth/aws/config/tidy/roletag-blacklist",
    ]
