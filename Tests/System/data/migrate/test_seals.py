"""Converts the data of Vaults that a KMS or an HSM unseals.

`seals_fill.py` has made the snapshots for the clouds with a real Vault, and the new server gets the same `seal` stanza.
Only Vault Enterprise has the seal `pkcs11` and seal wrapping. Their data is made here, in the formats of public code.
"""

import base64
import contextlib
import os
import subprocess
from pathlib import Path

import pytest
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from harness.ports import free_port
from harness.programs import find

from .key_services import AWS_KEY, KeyServices, decrypt
from .recorded import HERE, facts
from .server import Server, migrate, seal_stanza
from .vault_formats import WRAPPED_ROOT_KEY, fields, message, read_snapshot, write_file_storage, write_snapshot

KNOWN = facts("seals")
WRAPPED = (WRAPPED_ROOT_KEY, "core/recovery-key")


def stored(kind):
    return HERE / f"{kind}.snap"


@pytest.fixture(scope="module")
def services(private_network, private_mounts, module_folder):
    # The key in Azure was rotated since.
    with contextlib.closing(KeyServices(module_folder, azure_version="02" * 16)) as started:
        yield started


@pytest.fixture
def behind(binary, services, folder):
    """Makes a server with a seal. It runs inside `with`."""

    def make(kind, **settings):
        place = folder / "server"
        place.mkdir()
        seal = seal_stanza(kind, {**services.stanzas.get(kind, {}), **settings})
        return Server(binary, place, place / "data", free_port(), seal, prefix=services.prefix)

    return make


@pytest.fixture
def snapshot(folder):
    def write(entries, sealed_sums=None):
        write_snapshot(folder / "vault.snap", sorted(entries.items()), sealed_sums)
        return folder / "vault.snap"

    return write


def migrate_for(server, source):
    flag = f"-config={server.configuration}"
    return migrate(server.binary, server.folder / "data", source, [], flag, prefix=server.prefix)


def convert(server, source):
    result = migrate_for(server, source)
    assert result.returncode == 0, result.stderr
    return server


def assert_refused(server, source, error):
    result = migrate_for(server, source)
    assert result.returncode == 1
    assert error in result.stderr
    assert os.listdir(server.folder) == ["one.hcl"]


def assert_serves(server, known):
    """The seal unseals the server, and the recovery keys approve a new root token."""
    with server:
        server.wait({200})
        assert server.require("GET", "kv/app", token=known["root_token"])["data"] == {"password": "one"}
        assert server.approves(known["recovery_keys"][:2], known["root_token"])


@pytest.mark.parametrize("kind", KNOWN)
def test_the_kms_of_a_cloud_unseals_the_new_server(behind, kind):
    assert_serves(convert(behind(kind), stored(kind)), KNOWN[kind])


def test_machines_of_azure_log_in_and_renew_as_before(behind, services):
    with convert(behind("azurekeyvault"), stored("azurekeyvault")) as server:
        server.wait({200})
        for role in ("web", "staff"):
            old = KNOWN["azurekeyvault"]["logins"][role]
            new = server.require("POST", "auth/azure/login", services.azure_login(role, "machine"))["auth"]
            for field in ("entity_id", "policies", "lease_duration"):
                assert new[field] == old[field], f"{field} of {role}"
            renewed = server.require("POST", "auth/token/renew-self", {"increment": 3600}, old["client_token"])
            assert renewed["auth"]["lease_duration"] == 3600, role
        assert server.send("POST", "auth/azure/login", services.azure_login("web", "other"))[0] == 403


@pytest.mark.parametrize(("kind", "setting"), [("gcpckms", "crypto_key"), ("azurekeyvault", "key_name")])
def test_another_key_is_refused(behind, kind, setting):
    assert_refused(behind(kind, **{setting: "other"}), stored(kind), "another key has encrypted this")


def test_missing_credentials_are_named(behind, folder):
    assert_refused(behind("gcpckms", credentials=folder / "missing"), stored("gcpckms"), "Google credentials")


def test_another_seal_is_refused(behind):
    assert_refused(behind("awskms"), stored("gcpckms"), "no seal of the type gcpckms")


def test_a_changed_snapshot_is_refused(behind, snapshot):
    entries = read_snapshot(stored("awskms"))
    # The seal opens these checksums, but they are not those of the files.
    changed = snapshot(entries, lambda _: entries["core/recovery-key"])
    assert_refused(behind("awskms"), changed, "snapshot was changed")


def test_a_key_of_azure_that_older_versions_stored_as_text_is_read(behind, snapshot):
    entries = read_snapshot(stored("azurekeyvault"))
    for path in WRAPPED:
        blob = fields(entries[path])
        key = fields(blob[5])
        entries[path] = message({**blob, 5: message({**key, 5: base64.urlsafe_b64encode(key[5]).rstrip(b"=")})})
    assert_serves(convert(behind("azurekeyvault"), snapshot(entries)), KNOWN["azurekeyvault"])


def test_a_volume_behind_a_kms_is_converted_at_the_start(behind):
    server = behind("gcpckms")
    write_file_storage(server.folder / "data", read_snapshot(stored("gcpckms")).items())
    assert_serves(server, KNOWN["gcpckms"])


class HSM:
    """A token of SoftHSM with the keys `aes` and `rsa`. Each method wraps a value and returns the fields."""

    def __init__(self, folder, services):
        # softhsm2-util reads the key as a line of text, so it would end at a zero byte or a line feed.
        self.aes = os.urandom(16).hex().encode()
        self.rsa = serialization.load_pem_private_key(Path(services.signer.key).read_bytes(), None).public_key()
        self.settings = {"lib": "/usr/lib/softhsm/libsofthsm2.so", "token_label": "vault", "pin": "1234"}
        (folder / "tokens").mkdir()
        (folder / "aes.key").write_bytes(self.aes)
        (folder / "softhsm.conf").write_text(f"directories.tokendir = {folder}/tokens\nlog.level = ERROR\n")
        services.environment["SOFTHSM2_CONF"] = str(folder / "softhsm.conf")
        for words in (
            ["--init-token", "--free", "--label", "vault", "--so-pin", "12345678"],
            ["--import", folder / "aes.key", "--aes", "--token", "vault", "--label", "aes", "--id", "01"],
            ["--import", services.signer.key, "--token", "vault", "--label", "rsa", "--id", "02"],
        ):
            subprocess.run([find("softhsm2-util"), *words, "--pin", "1234"], env=services.environment, check=True)

    def gcm(self, value):
        nonce = os.urandom(12)
        return {1: AESGCM(self.aes).encrypt(nonce, value, None), 2: nonce}

    def gcm_in_one_field(self, value):
        parts = self.gcm(value)
        return {1: parts[2] + parts[1]}

    def gcm_with_hmac(self, value):
        return {**self.gcm(value), 3: bytes(32)}

    def oaep(self, value):
        # SoftHSM has no other hash function for it.
        return {1: self.rsa.encrypt(value, padding.OAEP(padding.MGF1(hashes.SHA1()), hashes.SHA1(), None))}


@pytest.fixture(scope="module")
def hsm(module_folder, services):
    return HSM(module_folder, services)


def aws_plaintext(value):
    blob = fields(value)
    return AESGCM(decrypt(AWS_KEY, fields(blob[5])[5])).decrypt(blob[2], blob[1], None)


def wrapped_by(wrap, wraps_entries=False):
    """The entries of the Vault of AWS, with the seal `pkcs11`."""
    entries = read_snapshot(stored("awskms"))
    entries["core/seal-config"] = entries["core/seal-config"].replace(b"awskms", b"pkcs11")
    for path, value in entries.items():
        if path in WRAPPED:
            entries[path] = message(wrap(aws_plaintext(value)))
        elif wraps_entries and path.startswith(("core/keyring", "logical/")):
            entries[path] = message({**wrap(value), 4: 1}) + b"s"
        elif wraps_entries and path == "core/mounts":
            entries[path] = message({1: value}) + b"s"
    return entries


def test_an_hsm_opens_entries_with_seal_wrapping(behind, snapshot, hsm):
    server = behind("pkcs11", key_label="aes", **hsm.settings)
    assert_serves(convert(server, snapshot(wrapped_by(hsm.gcm, wraps_entries=True))), KNOWN["awskms"])


def test_an_hsm_opens_a_key_with_a_leading_nonce(behind, snapshot, hsm):
    server = behind("pkcs11", key_label="aes", **hsm.settings)
    assert_serves(convert(server, snapshot(wrapped_by(hsm.gcm_in_one_field))), KNOWN["awskms"])


def test_an_hsm_opens_a_key_with_rsa(behind, snapshot, hsm):
    server = behind("pkcs11", key_label="rsa", mechanism="0x0009", rsa_oaep_hash="sha1", **hsm.settings)
    assert_serves(convert(server, snapshot(wrapped_by(hsm.oaep))), KNOWN["awskms"])


def test_a_key_with_an_hmac_is_refused(behind, snapshot, hsm):
    server = behind("pkcs11", key_label="aes", **hsm.settings)
    assert_refused(server, snapshot(wrapped_by(hsm.gcm_with_hmac)), "unseal -migrate")


def test_a_missing_key_of_an_hsm_is_not_generated(behind, snapshot, hsm):
    server = behind("pkcs11", key_label="other", generate_key="true", **hsm.settings)
    assert_refused(server, snapshot(wrapped_by(hsm.gcm)), 'has no key "other"')
