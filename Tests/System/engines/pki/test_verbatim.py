"""What a role enforces in `sign-verbatim`, and which end a certificate gets."""

import json
import subprocess

import pytest

from harness.client import Client
from harness.waiting import HANG_LIMIT

from .test_reissue import openssl

ROLES = {
    "lifetime": {"max_ttl": "1h"},
    "names": {"allowed_domains": "a.test", "allow_subdomains": True, "allow_ip_sans": False},
    "keys": {"key_type": "ec", "key_bits": 384},
    "usages": {"key_usage": "DigitalSignature,KeyAgreement", "server_flag": False},
}


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start(dev=True)
    root = Client(server, server.root)
    root.write("sys/mounts/pki", type="pki", config={"max_lease_ttl": "876000h"})
    root.write("pki/root/generate/internal", common_name="Root", key_type="ec", not_after="2100-01-01T00:00:00Z")
    for name, fields in ROLES.items():
        root.write(f"pki/roles/{name}", **fields)
    return root


def request(subject="/CN=x.a.test", *extensions, curve="P-256"):
    words = ["req", "-new", "-newkey", "ec", "-pkeyopt", f"ec_paramgen_curve:{curve}", "-nodes", "-keyout", "/dev/null"]
    return openssl(*words, "-subj", subject, *(word for each in extensions for word in ("-addext", each)))


def signed(root, role, csr, **fields):
    return openssl("x509", "-text", text=root.write(f"pki/sign-verbatim/{role}", csr=csr, **fields)["certificate"])


@pytest.mark.parametrize(
    ("role", "parts"),
    [
        ("names", ["/CN=b.test"]),
        ("names", ["/CN=b.test/CN=x.a.test"]),
        ("names", ["/CN=x.a.test/emailAddress=ann@b.test"]),
        ("names", ["/CN=x.a.test", "subjectAltName=DNS:b.test"]),
        ("names", ["/CN=x.a.test", "subjectAltName=IP:10.0.0.1"]),
        ("names", ["/CN=x.a.test", "subjectAltName=URI:spiffe://b.test/a"]),
        ("keys", []),
        ("usages", ["/CN=a", "keyUsage=digitalSignature,nonRepudiation"]),
        ("usages", ["/CN=a", "extendedKeyUsage=serverAuth"]),
    ],
)
def test_a_role_enforces_the_rules_that_were_chosen(root, role, parts):
    csr, before = request(*parts), root.read("pki/certs?list=true")
    root.is_refused("POST", f"pki/sign-verbatim/{role}", {"csr": csr}, 400, "role")
    assert root.read("pki/certs?list=true") == before
    for path in ("pki/sign-verbatim", "pki/sign-verbatim/lifetime"):
        root.write(path, csr=csr)


def test_a_request_within_the_rules_is_copied(root):
    assert "O = Shop" in signed(root, "names", request("/O=Shop", "subjectAltName=DNS:x.a.test")).replace("O=", "O = ")
    signed(root, "keys", request("/CN=b.test", curve="P-384"))
    assert " Digital Signature\n" in signed(root, "usages", request("/CN=a", "keyUsage=digitalSignature"))
    plain = signed(root, "usages", request())
    assert " Digital Signature, Key Agreement\n" in plain and " TLS Web Client Authentication\n" in plain


def test_usages_in_the_fields_count_or_are_refused(root):
    csr = request("/CN=a", "keyUsage=nonRepudiation", "extendedKeyUsage=codeSigning")
    text = signed(root, "lifetime", csr, key_usage="DigitalSignature", ext_key_usage="ClientAuth")
    assert " Digital Signature\n" in text and " TLS Web Client Authentication\n" in text
    for field in ("key_usage", "ext_key_usage"):
        root.is_refused("POST", "pki/sign-verbatim", {"csr": csr, field: "Client"}, 400, f"{field} has no effect")


def test_doctor_names_the_roles_with_rules(root):
    words, environment = ["doctor", "-format=json"], {"VAULT_ADDR": root.server.url, "VAULT_TOKEN": root.token}
    done = subprocess.run([root.server.binary, *words], env=environment, capture_output=True, timeout=HANG_LIMIT)
    (message,) = [each["message"] for each in json.loads(done.stdout)["findings"] if "verbatim/ROLE" in each["message"]]
    assert message.endswith(": keys, names, usages")


@pytest.mark.parametrize(("wanted", "year"), [("2090-01-01T00:00:00Z", 2090), ("2099-01-01T00:00:00Z", 2095)])
def test_the_earlier_end_counts(root, wanted, year):
    root.write("pki/roles/fixed", allow_any_name=True, key_type="ec", not_after="2095-01-01T00:00:00Z")
    certificate = root.write("pki/issue/fixed", common_name="a.test", not_after=wanted)["certificate"]
    root.request("DELETE", "pki/roles/fixed")
    assert f"00:00:00 {year}" in openssl("x509", "-enddate", text=certificate)
