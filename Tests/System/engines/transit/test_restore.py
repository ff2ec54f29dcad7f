"""Backups that are valid JSON, but not as a server writes them."""

import base64
import hmac
import json

import pytest

from harness.client import Client

VERSION_NUMBERS = [
    "latest_version",
    "min_decryption_version",
    "min_encryption_version",
    "min_available_version",
]


def encoded(data):
    return base64.b64encode(data).decode()


def backup_of(client, name):
    return json.loads(base64.b64decode(client.read(f"transit/backup/{name}")["backup"]))


def changed_backup(client, name="aes256-gcm96", policy=(), version=()):
    backup = backup_of(client, name)
    backup["policy"].update(policy)
    for entry in (backup["policy"]["keys"]["1"], backup["archived_keys"]["keys"][1]):
        entry.update(version)
    return {"backup": encoded(json.dumps(backup).encode())}


@pytest.fixture
def client(server):
    root = Client(server, server.root)
    root.write("sys/mounts/transit", type="transit")
    for name in ("aes256-gcm96", "ed25519", "ecdsa-p256"):
        root.write(f"transit/keys/{name}", type=name, exportable=True, allow_plaintext_backup=True)
    return root


def test_huge_version_numbers_are_refused(client):
    for names in [*([name] for name in VERSION_NUMBERS), VERSION_NUMBERS]:
        for number in (2**20 + 1, 2**32, 2**63 - 1):
            body = changed_backup(client, policy=dict.fromkeys(names, number))
            client.is_refused("POST", "transit/restore/copy", body, 400, "valid policy")


def test_settings_of_the_wrong_type_are_refused(client):
    for name in [*VERSION_NUMBERS, "archive_min_version", "derived", "kdf", "Imported", "auto_rotate_period"]:
        for value in ("1", 1.5, 2**64, []):
            client.is_refused("POST", "transit/restore/copy", changed_backup(client, policy={name: value}), 400, name)
    client.write("transit/restore/copy", **changed_backup(client, policy={"derived": None}))
    assert client.read("transit/keys/copy")["derived"] is False


def test_numbers_without_a_meaning_are_refused(client):
    for name, value in {"kdf": 7, "convergent_version": 9, "min_decryption_version": -3}.items():
        client.is_refused("POST", "transit/restore/copy", changed_backup(client, policy={name: value}), 400, name)
    body = changed_backup(client, version={"convergent_version": 9})
    client.is_refused("POST", "transit/restore/copy", body, 400, "convergent_version")


def test_unreadable_parts_of_a_version_are_refused(client):
    for key, name in [
        ("aes256-gcm96", "hmac_key"),
        ("aes256-gcm96", "convergent_version"),
        ("ed25519", "key"),
        ("ecdsa-p256", "ec_d"),
        ("ecdsa-p256", "certificate_chain"),
    ]:
        client.is_refused("POST", "transit/restore/copy", changed_backup(client, key, version={name: "!"}), 400, name)


@pytest.mark.parametrize("missing", [None, ""])
def test_a_version_without_an_hmac_key_has_no_hmacs(client, missing):
    client.write("transit/restore/copy", **changed_backup(client, version={"hmac_key": missing}))
    text = encoded(b"text")
    forged = {"input": text, "hmac": "vault:v1:" + encoded(hmac.digest(b"", b"text", "sha256"))}
    client.is_refused("POST", "transit/verify/copy", forged, 400, "no HMAC key")
    client.is_refused("POST", "transit/hmac/copy", {"input": text}, 400, "no HMAC key")
    assert backup_of(client, "copy")["policy"]["keys"]["1"]["hmac_key"] is None

    ciphertext = client.write("transit/encrypt/aes256-gcm96", plaintext=text)["ciphertext"]
    assert client.write("transit/decrypt/copy", ciphertext=ciphertext)["plaintext"] == text
    client.write("transit/keys/copy/rotate")
    code = client.write("transit/hmac/copy", input=text)["hmac"]
    assert client.write("transit/verify/copy", input=text, hmac=code)["valid"]
    client.is_refused("POST", "transit/verify/copy", forged, 400, "no HMAC key")
