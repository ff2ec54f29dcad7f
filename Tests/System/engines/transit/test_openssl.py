"""The transit engine as OpenSSL sees it: each accepts what the other makes."""

import base64
import hashlib
import itertools
import os
import re
import subprocess
from pathlib import Path

import pytest

from harness.programs import Missing, recent_openssl

from ..api import API

MESSAGE = b"a release, as it was built"
OTHER = b"a release, as somebody changed it"
# OpenSSL's name for each of the engine's.
HASHES = {"sha2-256": "sha256", "sha2-384": "sha384", "sha2-512": "sha512", "sha3-256": "sha3-256"}
OAEP = ["-pkeyopt", "rsa_padding_mode:oaep", "-pkeyopt", "rsa_oaep_md:sha256"]
PKCS1 = ["-pkeyopt", "rsa_padding_mode:pkcs1"]
# Larger keys are imported with Coffer's command, so both ways are tested.
MOST_WRAPPED = 200


def encode(data):
    return base64.b64encode(data).decode()


def from_engine(text):
    return base64.b64decode(text.rsplit(":", 1)[1])


def for_engine(data):
    return "vault:v1:" + encode(data)


def openssl(*arguments, data=b""):
    return subprocess.check_output([recent_openssl(), *arguments], input=data)


def openssl_accepts(*arguments):
    return subprocess.run([recent_openssl(), *arguments], stdin=subprocess.DEVNULL).returncode == 0


class Transit(API):
    """The mount `t`, and a folder for OpenSSL's files."""

    def __init__(self, server, folder):
        super().__init__(server)
        self.folder, self.signing_keys = folder, {}
        self.write("sys/mounts/t", type="transit", options={"extended_key_types": "true"})
        self.wrapping_key = self.file("wrapping", self.read("t/wrapping_key")["public_key"].encode())

    def file(self, name, data):
        (self.folder / name).write_bytes(data)
        return self.folder / name

    def public_key(self, name):
        text = self.read(f"t/keys/{name}")["keys"]["1"]["public_key"]
        if text.startswith("-----"):
            return self.file(name + ".pub", text.encode())
        # Ed25519 comes bare. This is what stands before it in its SubjectPublicKeyInfo.
        der = bytes.fromhex("302a300506032b6570032100") + base64.b64decode(text)
        return self.file(name + ".pub", openssl("pkey", "-pubin", "-inform", "DER", data=der))

    def import_key(self, name, key, **fields):
        if len(key) > MOST_WRAPPED:
            words = [f"t/keys/{name}", f"@{self.file('key', base64.b64encode(key))}"]
            words += [f"{field}={value}" for field, value in fields.items()]
            environment = {**os.environ, "VAULT_ADDR": self.server.url, "VAULT_TOKEN": self.server.root}
            subprocess.run([self.server.binary, "transit", "import", *words], env=environment, check=True)
            return
        ephemeral = os.urandom(32)
        first = openssl("pkeyutl", "-encrypt", "-pubin", "-inkey", self.wrapping_key, *OAEP, data=ephemeral)
        # AES-KWP, with the initial value of RFC 5649. Newer versions of openssl only wrap files.
        cipher = ["-id-aes256-wrap-pad", "-K", ephemeral.hex(), "-iv", "A65959A6"]
        second = openssl("enc", *cipher, "-in", self.file("key", key))
        self.write(f"t/keys/{name}/import", ciphertext=encode(first + second), **fields)

    def import_pair(self, name, algorithm, **fields):
        """OpenSSL generates the key. Returns the file with it."""
        pem = self.file(name + ".pem", openssl("genpkey", "-algorithm", *algorithm))
        self.import_key(name, openssl("pkcs8", "-topk8", "-nocrypt", "-in", pem, "-outform", "DER"), **fields)
        return pem

    def signing_pair(self, algorithm, **fields):
        """The names of a key that the engine generated and of an imported one, and the file of the latter."""
        kind = "-".join(fields.values())
        if kind not in self.signing_keys:
            self.write(f"t/keys/{kind}-generated", **fields)
            self.signing_keys[kind] = self.import_pair(f"{kind}-imported", algorithm, **fields)
        return f"{kind}-generated", f"{kind}-imported", self.signing_keys[kind]


@pytest.fixture(scope="module")
def transit(module_servers, tmp_path_factory):
    return Transit(module_servers.start(dev=True), tmp_path_factory.mktemp("transit"))


@pytest.fixture(scope="module")
def ml_dsa(transit):
    """Skips the test unless both sides have OpenSSL 3.5. A server without it must say so."""
    libraries = re.findall(r"/.*/libcrypto\.so.*", transit.server.private("maps").read_text())
    if b"ML-DSA-65" not in Path(libraries[0] if libraries else transit.server.binary).read_bytes():
        answer = transit.ask("POST", "t/keys/x", {"type": "ml-dsa", "parameter_set": "65"}, expected=[400])
        assert b"OpenSSL 3.5" in answer.body
        raise Missing("the server's OpenSSL has no ML-DSA")
    if b"ML-DSA-65" not in openssl("list", "-signature-algorithms"):
        raise Missing("the openssl command has no ML-DSA")


def check_signatures(transit, keys, flags=(), **options):
    """Each side signs, and the other verifies. `flags` tell OpenSSL what `options` tell the engine."""
    generated, imported, private_key = keys
    message, other = transit.file("message", MESSAGE), transit.file("other", OTHER)
    for name in (generated, imported):
        signature = from_engine(transit.write(f"t/sign/{name}", input=encode(MESSAGE), **options)["signature"])
        verify = ["pkeyutl", "-verify", "-pubin", "-inkey", transit.public_key(name), "-rawin", *flags]
        verify += ["-sigfile", transit.file("signature", signature), "-in"]
        assert openssl_accepts(*verify, message), name
        assert not openssl_accepts(*verify, other), name
    signature = for_engine(openssl("pkeyutl", "-sign", "-inkey", private_key, "-rawin", *flags, "-in", message))
    for text, is_valid in ((MESSAGE, True), (OTHER, False)):
        answer = transit.write(f"t/verify/{imported}", input=encode(text), signature=signature, **options)
        assert answer["valid"] is is_valid


def test_ed25519_signatures_verify_both_ways(transit):
    check_signatures(transit, transit.signing_pair(["ED25519"], type="ed25519"))


@pytest.mark.parametrize("digest", HASHES)
@pytest.mark.parametrize("bits", [256, 384, 521])
def test_ecdsa_signatures_verify_both_ways(transit, bits, digest):
    keys = transit.signing_pair(["EC", "-pkeyopt", f"ec_paramgen_curve:P-{bits}"], type=f"ecdsa-p{bits}")
    check_signatures(transit, keys, ["-digest", HASHES[digest]], hash_algorithm=digest)


@pytest.fixture
def rsa_keys(transit):
    return transit.signing_pair(["RSA", "-pkeyopt", "rsa_keygen_bits:2048"], type="rsa-2048")


@pytest.mark.parametrize("digest", HASHES)
@pytest.mark.parametrize(("salt", "length"), [("hash", "digest"), ("auto", "max"), ("20", "20")])
def test_rsa_pss_signatures_verify_both_ways(transit, rsa_keys, digest, salt, length):
    flags = ["-digest", HASHES[digest], "-pkeyopt", "rsa_padding_mode:pss", "-pkeyopt", f"rsa_pss_saltlen:{length}"]
    check_signatures(transit, rsa_keys, flags, hash_algorithm=digest, signature_algorithm="pss", salt_length=salt)


@pytest.mark.parametrize("digest", HASHES)
def test_rsa_pkcs1_signatures_verify_both_ways(transit, rsa_keys, digest):
    flags = ["-digest", HASHES[digest], *PKCS1]
    check_signatures(transit, rsa_keys, flags, hash_algorithm=digest, signature_algorithm="pkcs1v15")


@pytest.mark.parametrize("parameters", ["44", "65", "87"])
def test_ml_dsa_signatures_verify_both_ways(transit, ml_dsa, parameters):
    check_signatures(transit, transit.signing_pair([f"ML-DSA-{parameters}"], type="ml-dsa", parameter_set=parameters))


@pytest.fixture(scope="module")
def encryption_key(transit):
    return transit.import_pair("sealed", ["RSA", "-pkeyopt", "rsa_keygen_bits:3072"], type="rsa-3072")


@pytest.mark.parametrize("padding", ["oaep", "pkcs1v15"])
def test_rsa_ciphertexts_decrypt_both_ways(transit, encryption_key, padding):
    flags = ["-inkey", encryption_key, *(OAEP if padding == "oaep" else PKCS1)]
    sealed = transit.write("t/encrypt/sealed", plaintext=encode(MESSAGE), padding_scheme=padding)["ciphertext"]
    assert openssl("pkeyutl", "-decrypt", *flags, data=from_engine(sealed)) == MESSAGE
    sealed = for_engine(openssl("pkeyutl", "-encrypt", *flags, data=MESSAGE))
    assert transit.write("t/decrypt/sealed", ciphertext=sealed, padding_scheme=padding)["plaintext"] == encode(MESSAGE)


@pytest.mark.parametrize("bits", [128, 192, 256])
def test_both_compute_the_same_cmac(transit, bits):
    key = os.urandom(bits // 8)
    transit.import_key(f"cmac{bits}", key, type=f"aes{bits}-cmac")
    flags = ["-cipher", f"AES-{bits}-CBC", "-macopt", f"hexkey:{key.hex()}", "-binary"]
    code = for_engine(openssl("mac", *flags, "CMAC", data=MESSAGE))
    assert transit.write(f"t/cmac/cmac{bits}", input=encode(MESSAGE))["cmac"] == code
    assert transit.write(f"t/verify/cmac{bits}", input=encode(MESSAGE), cmac=code)["valid"]


@pytest.mark.parametrize("digest", HASHES)
def test_both_compute_the_same_hmac(transit, digest):
    key = os.urandom(48)
    transit.import_key(f"hmac-{digest}", key, type="hmac")
    code = openssl("mac", "-digest", HASHES[digest], "-macopt", f"hexkey:{key.hex()}", "-binary", "HMAC", data=MESSAGE)
    assert transit.write(f"t/hmac/hmac-{digest}/{digest}", input=encode(MESSAGE))["hmac"] == for_engine(code)


@pytest.mark.parametrize("kind", ["ecdsa-p384", "rsa-2048", "ed25519", "ml-dsa"])
def test_a_key_keeps_the_certificate_for_its_signing_request(transit, request, kind):
    fields = {"type": kind}
    if kind == "ml-dsa":
        request.getfixturevalue("ml_dsa")
        fields["parameter_set"] = "44"
    key = transit.file("ca.key", openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256"))
    authority = openssl("req", "-x509", "-new", "-key", key, "-subj", "/CN=Authority", "-days", "2")
    name = f"web-{kind}"
    transit.write(f"t/keys/{name}", **fields)
    csr = transit.file("request", transit.write(f"t/keys/{name}/csr")["csr"].encode())
    assert openssl_accepts("req", "-in", csr, "-noout", "-verify")
    signer = ["-CA", transit.file("ca.crt", authority), "-CAkey", key]
    chain = (openssl("x509", "-req", "-in", csr, *signer, "-days", "1", "-subj", "/CN=web") + authority).decode()
    transit.write(f"t/keys/{name}/set-certificate", certificate_chain=chain)
    assert transit.read(f"t/export/certificate-chain/{name}/1")["keys"]["1"].strip() == chain.strip()


def oaep_that_looks_like_pkcs1(message):
    """An encoding of RFC 8017, section 7.1.1, for a key of 2048 bits. Its seed is one in about 400."""

    def masked(data, seed):
        mask = b"".join(hashlib.sha256(seed + counter.to_bytes(4, "big")).digest() for counter in range(8))
        return bytes(a ^ b for a, b in zip(data, mask, strict=False))

    block = hashlib.sha256().digest() + (b"\x01" + message).rjust(256 - 1 - 2 * 32, b"\0")
    for number in itertools.count():
        seed = number.to_bytes(32, "big")
        rest = masked(block, seed)
        encoded = b"\0" + masked(seed, rest) + rest
        if encoded[1] == 2 and encoded.find(0, 2) >= 10:
            return encoded


def test_an_oaep_ciphertext_never_decrypts_to_other_bytes_with_the_wrong_padding(transit):
    transit.write("t/keys/twofold", type="rsa-2048")
    raw = ["-pubin", "-inkey", transit.public_key("twofold"), "-pkeyopt", "rsa_padding_mode:none"]
    ciphertext = for_engine(openssl("pkeyutl", "-encrypt", *raw, data=oaep_that_looks_like_pkcs1(MESSAGE)))
    assert transit.write("t/decrypt/twofold", ciphertext=ciphertext)["plaintext"] == encode(MESSAGE)
    for route, field in (("decrypt", "padding_scheme"), ("rewrap", "decrypt_padding_scheme")):
        answer = transit.ask("POST", f"t/{route}/twofold", {"ciphertext": ciphertext, field: "pkcs1v15"}, expected=None)
        assert answer.status in (400, 500) and b"decryption error" in answer.body, answer


@pytest.mark.parametrize("parameters", ["", "-pkeyopt rsa_pss_keygen_md:sha256 -pkeyopt rsa_pss_keygen_mgf1_md:sha256"])
def test_imported_pss_keys_sign(transit, parameters):
    name = f"pss-{len(parameters)}"
    pem = transit.import_pair(name, f"RSA-PSS -pkeyopt rsa_keygen_bits:2048 {parameters}".split(), type="rsa-2048")
    signature = transit.write(f"t/sign/{name}", input=encode(MESSAGE), salt_length="hash")["signature"]
    files = [transit.file("signature", from_engine(signature)), transit.file("message", MESSAGE)]
    assert openssl_accepts("dgst", "-sha256", "-sigopt", "rsa_pss_saltlen:32", "-prverify", pem, "-signature", *files)
