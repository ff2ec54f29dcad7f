"""What was used, changed or deleted in a Vault leaves entries behind. They neither stop a move, nor come to life."""

import base64
import time
import urllib.parse

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.hashes import SHA1, SHA256
from cryptography.hazmat.primitives.twofactor.totp import TOTP

from harness.ports import free_port

from .leftovers_fill import Root
from .recorded import HERE, facts
from .server import Server, migrate
from .vault_formats import Barrier, read_snapshot, write_snapshot

KNOWN = facts("leftovers")


@pytest.fixture(scope="module")
def report(binary, module_folder):
    result = migrate(binary, module_folder / "data", HERE / "leftovers.snap", KNOWN["keys"])
    assert result.returncode == 0, result.stderr
    return result.stdout


@pytest.fixture(scope="module")
def root(binary, module_folder, report):
    with Server(binary, module_folder, module_folder / "data", free_port()) as server:
        server.unseal(KNOWN["keys"])
        yield Root(server, KNOWN["root"])


@pytest.mark.parametrize("path", KNOWN["reads"])
def test_reads_give_what_the_vault_gave(root, path):
    assert root.send("GET", path) == KNOWN["reads"][path]


def test_a_configuration_with_unset_fields_is_kept(root):
    assert root.send("GET", "auth/cert/config")["disable_binding"] is True


@pytest.mark.parametrize(
    ("user", "digits", "algorithm", "status"),
    [("kept", 6, SHA1, 200), ("destroyed", 6, SHA1, 403), ("destroyed", 8, SHA256, 403)],
)
def test_second_factors_work_as_enrolled_unless_destroyed(root, user, digits, algorithm, status):
    """The method was changed to eight digits and SHA-256 after both had enrolled."""
    known = KNOWN["second_factors"]
    (secret,) = urllib.parse.parse_qs(urllib.parse.urlparse(known[user]).query)["secret"]
    request = root.write(f"auth/userpass/login/{user}", password="password")["mfa_requirement"]["mfa_request_id"]
    code = TOTP(base64.b32decode(secret), digits, algorithm(), 30).generate(time.time()).decode()
    body = {"mfa_request_id": request, "mfa_payload": {known["method"]: [code]}}
    assert root.server.send("POST", "sys/mfa/validate", body)[0] == status


def test_the_key_of_a_destroyed_second_factor_is_left_behind(report):
    (line,) = (line for line in report.splitlines() if "second factors of people" in line)
    assert "1" in line.split()


@pytest.mark.parametrize(("password", "status"), [("unused", 200), ("used", 400)])
def test_ssh_passwords_work_once(root, password, status):
    assert root.server.send("POST", "ssh/verify", {"otp": KNOWN["ssh_passwords"][password]})[0] == status


def assert_only_revoked(root, mount, serial):
    revoked = x509.load_pem_x509_crl(root.send("GET", f"{mount}/cert/crl")["certificate"].encode())
    assert [entry.serial_number for entry in revoked] == [int(serial.replace(":", ""), 16)]


def test_an_authority_that_comes_back_has_its_revocations(root):
    known = KNOWN["deleted_authority"]
    root.write("pki/issuers/import/bundle", pem_bundle=known["bundle"])
    assert_only_revoked(root, "pki", known["revoked"])


def test_a_revoked_issuer_stays_on_the_list_of_its_parent(root):
    assert_only_revoked(root, "chain", KNOWN["revoked_issuer"])


def test_keys_of_an_earlier_algorithm_stay_published(root):
    published = root.send("GET", "identity/oidc/.well-known/keys")["keys"]
    assert sorted(key["kid"] for key in published) == KNOWN["identity_keys"]


def test_the_report_names_only_the_rate_limit_that_has_lost_its_mount(report):
    assert "the rate limit moved has no effect" in report
    assert report.count("has no effect") == 1 and "left out" not in report


@pytest.mark.parametrize("upgraded", [True, False])
def test_an_authority_in_the_old_format_is_refused_unless_vault_has_upgraded_it(binary, folder, upgraded):
    barrier = Barrier(read_snapshot(HERE / "leftovers.snap"), KNOWN["keys"])
    config = f"logical/{barrier.mounts()['pki/']['uuid']}/config/"
    barrier.entries[config + "ca_bundle"] = barrier.encrypt(config + "ca_bundle", b"{}")
    if not upgraded:
        del barrier.entries[config + "legacyMigrationBundleLog"]
    write_snapshot(folder / "source", sorted(barrier.entries.items()))
    result = migrate(binary, folder / "data", folder / "source", KNOWN["keys"])
    assert (result.returncode, "Vault 1.11" in result.stderr) == ((0, False) if upgraded else (1, True))
