"""Transit and the API console."""

import base64

import pytest

from .terminal import run_pasted


def operate(person, tab, fields, action=None):
    person.act("click", tab, "[role=tab]")
    for label, text in fields.items():
        person.fill(label, text)
    person.press(action or tab)


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def test_encrypts_rotates_and_rewraps(site, person):
    site.root.write("sys/mounts/team/transit", type="transit")
    site.root.write("team/transit/keys/taken")
    person.log_in(to="/ui/tools/transit")
    person.press("New key")
    person.fill("Name", "taken")
    person.confirm("Create")
    person.await_text("There is already a key with this name")
    person.fill("Name", "orders")
    person.confirm("Create")
    operate(person, "Encrypt", {"Plaintext": " grüße\n4111"})
    first = person.value("Ciphertext")
    assert site.root.write("team/transit/decrypt/orders", ciphertext=first)["plaintext"] == encoded(" grüße\n4111")
    person.press("Rotate")
    person.confirm("Rotate")
    operate(person, "Rewrap", {"Ciphertext": first})
    second = person.value("New ciphertext")
    assert second.startswith("vault:v2:")
    operate(person, "Decrypt", {"Ciphertext": second})
    assert person.value("Plaintext") == " grüße\n4111" and "grüße" not in person.text
    person.press("Settings")
    person.choose("Minimum decryption version", "2")
    site.root.write("team/transit/keys/orders/config", auto_rotate_period="5h")
    person.confirm("Save")
    person.await_text("Disabled")
    key = site.root.read("team/transit/keys/orders")
    assert (key["min_decryption_version"], key["auto_rotate_period"]) == (2, 5 * 3600)


@pytest.mark.long
def test_signs_verifies_trims_and_deletes(site, person):
    root = site.root
    root.write("sys/mounts/transit", type="transit")
    root.write("transit/keys/app", type="rsa-2048")
    root.write("transit/keys/app/rotate")
    root.write("transit/keys/app/config", min_decryption_version=2, min_encryption_version=2, deletion_allowed=True)
    person.log_in(to="/ui/tools/transit/transit/app")
    for tab, action, kind in [("Sign", "Sign", "Signature"), ("HMAC", "Compute", "HMAC")]:
        person.press(tab)
        person.choose("Hash algorithm", "sha2-512")
        operate(person, tab, {"Input": "release"}, action)
        proof = person.value(kind)
        assert root.write("transit/verify/app/sha2-512", input=encoded("release"), **{kind.lower(): proof})["valid"]
        person.press("Verify")
        person.choose("Kind", kind)
        person.choose("Hash algorithm", "sha2-512")
        operate(person, "Verify", {"Input": "release", "Signature or MAC": proof})
        person.await_text("It is valid")
        person.fill("Input", "another")
        assert "It is valid" not in person.text
        person.press("Verify")
        person.await_text("It is not valid")
    operate(person, "Data key", {}, "Generate")
    decrypted = root.write("transit/decrypt/app", ciphertext=person.value("Ciphertext"))
    assert decrypted["plaintext"] == person.value("Data key in base64")
    person.press("Delete versions below 2")
    person.fill("Type app to confirm", "app")
    person.confirm("Delete")
    person.wait("nothing was trimmed", lambda: root.read("transit/keys/app")["min_available_version"] == 2)
    person.press("Delete")
    person.fill("Type app to confirm", "app")
    person.confirm("Delete")
    person.await_text("This engine has no keys yet")


@pytest.mark.long
def test_offers_only_the_allowed_operations(site, person):
    root = site.root
    root.write("sys/mounts/transit", type="transit")
    root.write("transit/keys/app", derived=True)
    root.write("sys/policies/acl/app", policy='path "transit/encrypt/app" { capabilities = ["update"] }')
    person.log_in(root.login("auth/token/create", policies=["app"]).token, to="/ui/tools/transit")
    person.fill("Name", "app")
    person.press("Open")
    operate(person, "Encrypt", {"Plaintext": "card", "Context": "ann"})
    decrypted = root.write("transit/decrypt/app", ciphertext=person.value("Ciphertext"), context=encoded("ann"))
    assert decrypted["plaintext"] == encoded("card")
    assert not any(map(person.has, ["Decrypt", "Rotate"]))
    person.follow("/ui/tools/console")
    person.fill("Path", "transit/encrypt/app")
    person.await_text("Encrypt with a key")
    person.follow("/ui/setup/guides")
    person.await_text("Your policies allow no guide")
    assert root.answer("LIST", "sys/policies/explain").status == 404, "a request was refused"


def test_the_console_writes_reads_and_deletes(site, person):
    person.log_in(to="/ui/tools/console")
    person.choose("Method", "POST")
    person.fill("Path", "secret/data/a b")
    person.await_text("secret/data/{path}")
    person.fill("JSON body", """{"data": {"key": "it's $hidden", "n": 12345678901234567890}}""")
    person.press("Send")
    person.await_text("Status 200")
    person.press("Show as a command")
    run_pasted(site.root, person.value("Command"))
    person.confirm("Close")
    for version in (1, 2):
        assert site.root.read(f"secret/data/a%20b?version={version}")["data"] == {
            "key": "it's $hidden",
            "n": 12345678901234567890,
        }
    person.choose("Method", "GET")
    person.press("Send")
    person.await_text("GET secret/data/a b")
    assert "$hidden" not in person.text
    person.press("Show Response")
    person.await_text('"n": 12345678901234567890')
    person.choose("Method", "DELETE")
    person.press("Send")
    person.await_text("The console cannot undo this")
    assert site.root.read("secret/data/a%20b")["data"]
    person.confirm("Delete")
    person.await_text("Status 204")
    person.choose("Method", "GET")
    person.press("Send")
    person.await_text("Status 404")
