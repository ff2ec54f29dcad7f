"""A field that protects a key or binds a result takes effect, or the request is refused."""

import base64
import json

import pytest

from harness.client import Client

TEXT = base64.b64encode(b"text").decode()
OTHER = base64.b64encode(b"other").decode()
OPEN = {"exportable": True, "allow_plaintext_backup": True}


class Transit(Client):
    def answer(self, method, path, fields=None, headers=()):
        return super().answer(method, "transit/" + path, fields, headers)

    def refuses(self, path, error, /, **fields):
        self.is_refused("POST", path, fields, 400, error)

    def requests(self, cipher, signer, **context):
        """A path and valid fields for each operation."""
        sealed = {"ciphertext": self.write(f"encrypt/{cipher}", plaintext=TEXT, **context)["ciphertext"]}
        signature = self.write(f"sign/{signer}", input=TEXT, **context)["signature"]
        return [
            (f"encrypt/{cipher}", {"plaintext": TEXT}),
            (f"decrypt/{cipher}", sealed),
            (f"rewrap/{cipher}", sealed),
            (f"sign/{signer}", {"input": TEXT}),
            (f"verify/{signer}", {"input": TEXT, "signature": signature}),
        ]

    def mac_requests(self, key):
        code = self.write(f"hmac/{key}", input=TEXT)["hmac"]
        return [(f"hmac/{key}", {"input": TEXT}), (f"verify/{key}", {"input": TEXT, "hmac": code})]


@pytest.fixture(scope="module")
def transit(module_servers):
    server = module_servers.start(dev=True)
    Client(server, server.root).write("sys/mounts/transit", type="transit", options={"extended_key_types": "true"})
    client = Transit(server, server.root)
    client.write("keys/flat", **OPEN)
    client.write("keys/signer", type="ed25519", **OPEN)
    return client


def test_permissions_cannot_be_disabled(transit):
    for field in OPEN:
        for path in ("keys/flat", "keys/flat/config"):
            transit.refuses(path, f"{field} cannot be disabled", **{field: False})
    transit.refuses("keys/flat/config", "write exportable=true", exportable=False, deletion_allowed=True)
    assert transit.read("keys/flat")["deletion_allowed"] is False


def test_an_existing_key_must_have_what_its_creation_asks_for(transit):
    transit.refuses("keys/flat", "derived has no effect", derived=True)
    transit.refuses("keys/flat", "transit/keys/flat/config", auto_rotate_period="2h")


def test_settings_can_be_repeated(transit):
    for _ in range(2):
        transit.write("keys/same", derived=True, auto_rotate_period="2h", exportable=True, allow_plaintext_backup=False)
        # As Terraform sends them.
        transit.write("keys/same", derived=False, auto_rotate_period=0, convergent_encryption=False, key_size=0)
        transit.write("keys/same/config", exportable=True, allow_plaintext_backup=False, min_encryption_versoin=0)
        transit.write("encrypt/flat", plaintext=TEXT, context="", key_version=0)


def test_key_version_applies_to_the_items_without_one(transit):
    sealed = transit.write("encrypt/rotated", plaintext=TEXT)["ciphertext"]
    for _ in range(2):
        transit.write("keys/rotated/rotate")
    for path, item in (("encrypt/rotated", {"plaintext": TEXT}), ("rewrap/rotated", {"ciphertext": sealed})):
        results = transit.write(path, key_version=1, batch_input=[item, {**item, "key_version": 2}])["batch_results"]
        assert [result["key_version"] for result in results] == [1, 2]


def test_a_context_needs_a_derived_key(transit):
    for path, item in transit.requests("flat", "signer"):
        transit.refuses(path, "the key is not derived", **item, context=TEXT)
        transit.refuses(path, "the key is not derived", batch_input=[{**item, "context": TEXT}])
        transit.refuses(path, "the key is not derived", batch_input=[item], context=TEXT)
    transit.refuses("datakey/wrapped/flat", "the key is not derived", context=TEXT)
    transit.is_refused("GET", "keys/signer?context=dGV4", None, 400, "the key is not derived")


def test_a_derived_key_refuses_a_context_that_it_would_not_use(transit):
    transit.write("keys/tenants", derived=True)
    transit.write("keys/tenant-signer", type="ed25519", derived=True)
    for path, item in transit.requests("tenants", "tenant-signer", context=TEXT):
        transit.refuses(path, "beside batch_input", context=OTHER, batch_input=[{**item, "context": TEXT}])
        transit.write(path, context=TEXT, batch_input=[{**item, "context": TEXT}])
    transit.write("keys/meters", type="aes128-cmac")
    for path, item in [*transit.mac_requests("tenants"), ("cmac/meters", {"input": TEXT})]:
        transit.refuses(path, "HMAC or CMAC", **item, context=TEXT)
        transit.refuses(path, "HMAC or CMAC", batch_input=[{**item, "context": TEXT}])


def test_associated_data_binds_or_is_refused(transit):
    for path, item in transit.requests("flat", "signer") + transit.mac_requests("flat"):
        transit.refuses(path, "associated_data has no effect", associated_data=TEXT, batch_input=[item])
    bound = {"plaintext": TEXT, "associated_data": TEXT}
    (result,) = transit.write("encrypt/flat", batch_input=[bound])["batch_results"]
    transit.refuses("decrypt/flat", "authentication failed", ciphertext=result["ciphertext"])


def test_a_refused_request_creates_no_key(transit):
    transit.refuses("encrypt/none", "beside batch_input", associated_data=TEXT, batch_input=[{"plaintext": TEXT}])
    transit.refuses("encrypt/none", "not derived", context=TEXT, batch_input=[{"plaintext": TEXT}])
    assert transit.answer("GET", "keys/none").status == 404


def test_upserted_imported_and_restored_keys_refuse_too(transit):
    transit.write("encrypt/upserted", plaintext=TEXT)
    transit.write("keys/imported/import", type="rsa-4096", public_key=transit.read("wrapping_key")["public_key"])
    transit.write("restore/restored", **transit.read("backup/flat"))
    transit.write("keys/restored/rotate")
    for name in ("upserted", "imported", "restored"):
        transit.refuses(f"encrypt/{name}", "the key is not derived", plaintext=TEXT, context=TEXT)


def test_keys_of_other_servers_only_warn(transit):
    for name in ("flat", "signer"):
        backup = json.loads(base64.b64decode(transit.read(f"backup/{name}")["backup"]))
        del backup["policy"]["refuses_unused_bindings"]
        transit.write(f"restore/old-{name}", backup=base64.b64encode(json.dumps(backup).encode()).decode())
        transit.write(f"keys/old-{name}/rotate")
        transit.write(f"restore/old-{name}", **transit.read(f"backup/old-{name}"), force=True)
    for path, item in transit.requests("old-flat", "old-signer") + transit.mac_requests("old-flat"):
        for field, fields in (("context", item), ("associated_data", {"batch_input": [item]})):
            answer = transit.answer("POST", path, {**fields, field: TEXT})
            assert answer.status == 200 and f"{field} has no effect" in answer.headers["x-coffer-warning"], path
