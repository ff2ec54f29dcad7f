"""Verifies the signatures of JSON Web Tokens with the openssl command."""

import base64
import json
import subprocess


def decoded(text):
    return base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))


def header_of(token):
    return json.loads(decoded(token.split(".")[0]))


def der(signature):
    """An ECDSA signature as openssl reads it, from the two numbers side by side."""
    half = len(signature) // 2
    numbers = b""
    for raw in (signature[:half], signature[half:]):
        raw = raw.lstrip(b"\0") or b"\0"
        raw = b"\0" * (raw[0] >> 7) + raw
        numbers += bytes([2, len(raw)]) + raw
    return b"\x30" + (bytes([len(numbers)]) if len(numbers) < 128 else bytes([0x81, len(numbers)])) + numbers


def verify(token, public_key, folder):
    """The signature must fit the token, and no other message. The key is in PEM."""
    signed, _, signature = token.rpartition(".")
    algorithm = header_of(token)["alg"]
    (folder / "key").write_bytes(public_key)
    (folder / "signature").write_bytes(der(decoded(signature)) if algorithm.startswith("ES") else decoded(signature))
    if algorithm == "EdDSA":
        command = ["pkeyutl", "-verify", "-pubin", "-inkey", "key", "-rawin", "-in", "message", "-sigfile", "signature"]
    else:
        command = ["dgst", "-sha" + algorithm[2:], "-verify", "key", "-signature", "signature", "message"]
    for message, status in ((signed, 0), (signed + "x", 1)):
        (folder / "message").write_text(message)
        done = subprocess.run(["openssl", *command], cwd=folder, capture_output=True, text=True)
        assert done.returncode == status, done
