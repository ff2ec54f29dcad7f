"""Objects of every kind are exported, planned, applied to an empty server, and changed by hand."""

import json
import subprocess

import pytest

from harness.programs import find
from harness.waiting import HANG_LIMIT

from .administrator import Administrator
from .objects import OBJECTS, PASSWORD, fill

COMPARED = ("auth/aws/", "auth/azure/", "auth/gcp/", "aws/", "kubernetes/", "directory/", "rabbitmq/")
GENERATED = ("role_id", "last_vault_rotation")


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("export")


@pytest.fixture(scope="module")
def original(module_servers, folder, values):
    admin = Administrator(module_servers.start(dev=True), folder)
    fill(admin, values)
    return admin


@pytest.fixture(scope="module")
def export(original):
    """The command that wrote the folder `first`."""
    return original.run("config export first", says=["Success!"])


@pytest.fixture(scope="module")
def copy(module_servers, folder, export, values):
    """An empty server got the export, from a token with only the rights that the command names."""
    admin = Administrator(module_servers.start(dev=True), folder)
    add_entity(admin)
    admin.write("sys/policies/acl/configuration", policy=admin.run("config apply -output-policy first").stdout)
    variables = {
        "VAULT_TOKEN": admin.login("auth/token/create", policies=["configuration"]).token,
        "USERPASS_ANN_PASSWORD": PASSWORD,
        "LDAP_BINDPASS": PASSWORD,
        "DATABASES_POSTGRES_MAIN_PASSWORD": PASSWORD,
        "AWS_ACCESS_KEY": "AKIA0",
        "AWS_SECRET_KEY": PASSWORD,
        "KUBERNETES_SERVICE_ACCOUNT_JWT": PASSWORD,
        "RABBITMQ_PASSWORD": PASSWORD,
        "PKI_ISSUING_PEM_BUNDLE": values["AUTHORITY"],
        "DIRECTORY_BINDPASS": "vault-pw",
        "GCP_CREDENTIALS": values["ACCOUNT"],
    }
    done = admin.run("config apply first", says=["Success!"], variables=variables)
    assert PASSWORD not in done.stdout + done.stderr
    admin.request("DELETE", "sys/policies/acl/configuration")
    return admin


@pytest.fixture(scope="module")
def module(original):
    """The text of the module for OpenTofu."""
    original.run("config export -format=tofu module", says=["Not exported for OpenTofu: userpass_user"])
    return "".join((original.folder / "module" / name).read_text() for name in ("vault.tf", "imports.tf"))


def add_entity(admin):
    """Entities come from logins, not from files."""
    admin.write("identity/entity/name/ann")


def contents(folder):
    return {file.relative_to(folder): file.read_text() for file in folder.rglob("*") if file.is_file()}


def unordered(value):
    """A list, or a text with commas, in one order."""
    return sorted(value.split(",")) if isinstance(value, str) else sorted(value) if isinstance(value, list) else value


def test_the_export_names_the_mounts_whose_contents_it_lacks(export):
    warnings = [f'Not exported: the contents of mount "{name}"' for name in ("kv", "kvv2", "secret", "totp")]
    assert export.stderr.splitlines() == warnings


@pytest.mark.usefixtures("export")
class TestExportedFiles:
    def test_they_match_the_server(self, original):
        original.run("config plan first", says=["No changes."])
        original.run("config drift first", says=["No differences."])

    def test_the_address_of_the_server_is_no_setting(self, folder):
        oidc = next(text for text in contents(folder / "first").values() if "oidc_provider" in text)
        assert "issuer" not in oidc
        assert 'oidc_provider "default"' not in oidc

    def test_a_list_with_an_empty_text_is_empty(self, folder):
        assert "allowed_response_headers" not in "".join(contents(folder / "first").values())

    def test_they_contain_no_secret(self, folder):
        text = "".join(contents(folder / "first").values())
        assert [secret for secret in (PASSWORD, "vault-pw", "PRIVATE KEY") if secret in text] == []

    def test_a_second_export_does_not_overwrite_them(self, original):
        original.run("config export first", status=1, says=["already contains"])

    def test_without_their_secrets_they_change_nothing(self, server, folder):
        admin = Administrator(server, folder)
        add_entity(admin)
        admin.run("config apply first", status=1, says=["is not set", "Nothing was changed"])
        assert "kvv2/" not in admin.read("sys/mounts")


def test_the_copy_matches_the_files_and_has_the_same_export(copy, folder):
    copy.run("config plan first", says=["No changes."])
    copy.run("config export second", says=["Success!"])
    assert contents(folder / "second") == contents(folder / "first")


def test_the_user_of_the_copy_logs_in(copy):
    assert copy.login("auth/userpass/login/ann", password=PASSWORD).token


def test_the_key_of_the_copy_allows_the_new_client(copy):
    client = copy.read("identity/oidc/client/wiki")["client_id"]
    assert sorted(copy.read("identity/oidc/key/company")["allowed_client_ids"]) == sorted([client, "jobs"])


@pytest.mark.parametrize("path", [path for path, _ in OBJECTS if path.startswith(COMPARED)])
def test_an_object_has_the_same_fields_in_the_copy(original, copy, path):
    """Equal exports would not show a field that both of them lack."""
    path = path.replace("config/connection", "config/details").replace("kubernetes/config", "kubernetes/config/details")

    def fields(admin):
        return {name: unordered(value) for name, value in admin.read(path).items() if name not in GENERATED}

    assert fields(copy) == fields(original)


def test_changes_by_hand_are_found_and_repaired(copy):
    copy.write("auth/approle/role/small", token_policies="root-like")
    copy.write("sys/policies/acl/by-hand", policy='path "a" {}')
    differences = ['approle_role "approle" "small"', '+"root-like"', 'policy "by-hand"  (only']
    copy.run("config drift first", status=2, says=differences)
    assert len(json.loads(copy.run("config drift -format=json first", status=2).stdout)["changes"]) == 2
    copy.run("config apply -prune first", says=["1 to change, 1 to delete"])
    copy.run("config drift first")


def test_drift_fails_without_files(original):
    original.run("config drift -var a=b nowhere", status=1, says=["no .hcl files"])


def test_the_module_imports_groups_and_aliases_by_their_ids(original, module):
    group = original.read("identity/group/name/sso")
    assert group["id"] in module
    assert group["alias"]["id"] in module


def test_the_provider_finds_settings_under_their_former_name(original, module):
    assert original.read("auth/aws/config/tidy/roletag-blacklist")["safety_buffer"] == 3600
    assert "roletag-blacklist" in module


def test_the_module_contains_no_secret(module):
    assert PASSWORD not in module


@pytest.mark.usefixtures("module")
def test_opentofu_reads_the_module(folder):
    done = subprocess.run(
        [find("tofu"), "fmt", "module"], capture_output=True, text=True, cwd=folder, timeout=HANG_LIMIT
    )
    assert done.returncode == 0, done.stdout + done.stderr


def test_a_field_that_only_the_schema_declares(admin, tmp_path):
    admin.write("sys/mounts/pki", type="pki")
    admin.write("pki/roles/web", serial_number_source="json")
    admin.run("config export files", says=["Success!"])
    file = tmp_path / "files/pki.hcl"
    exported = file.read_text()
    assert 'serial_number_source = "json"' in exported

    file.write_text(exported.replace('serial_number_source = "json"', ""))
    admin.run("config plan files", says=["No changes"])

    file.write_text(exported.replace('"json"', '"json-csr"'))
    admin.run("config apply files", says=["serial_number_source", "Success!"])
