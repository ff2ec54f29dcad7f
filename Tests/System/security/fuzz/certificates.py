"""Damaged certificates, keys and revocation lists, for logins with certificates and for certificate authorities.

None of them names a URL, so no damage can lead the server to another machine.
"""

import base64
import re


def damaged_pem(hostile, text):
    """As a text, or inside of one of its blocks."""
    if hostile.random.random() < 0.3:
        return hostile.damaged(text)
    block = hostile.random.choice(list(re.finditer(rb"-----\n([^-]+)\n-----END", text)))
    inside = base64.b64encode(hostile.damaged(base64.b64decode(block[1])))
    return text[: block.start(1)] + inside + text[block.end(1) :]


class Certificates:
    def __init__(self, exchange):
        """`exchange` sends a request, and fails if the server answers with an error of its own."""
        self.exchange = exchange
        for path, kind in ("sys/mounts/pki", "pki"), ("sys/mounts/pki-import", "pki"), ("sys/auth/cert", "cert"):
            self.write(path, type=kind)
        root = self.write(
            "pki/root/generate/exported", common_name="Root", key_type="ec", permitted_dns_domains="example.com"
        )
        self.write("pki/roles/any", allow_any_name=True, key_type="ec", ttl="12h")
        leaf = self.write(
            "pki/issue/any", common_name="web.example.com", alt_names="a@example.com", ip_sans="192.0.2.1"
        )
        revoked = self.write("pki/issue/any", common_name="old.example.com")
        self.write("pki/revoke", serial_number=revoked["serial_number"])
        self.request = self.write(
            "pki-import/intermediate/generate/internal", common_name="ca.example.com", key_type="ec"
        )["csr"]
        self.intermediate = self.write("pki/root/sign-intermediate", csr=self.request, format="pem_bundle")[
            "certificate"
        ]
        self.root, self.key, self.leaf = root["certificate"], root["private_key"], leaf["certificate"]
        self.list = exchange("GET", "/v1/pki/cert/crl", None).json["data"]["certificate"]
        self.write("auth/cert/certs/good", certificate=self.root)

    def write(self, path, **fields):
        answer = self.exchange("POST", "/v1/" + path, fields)
        if answer.status not in (200, 204):
            raise AssertionError(f"{path}: {answer}")
        return (answer.json or {}).get("data")

    def send_damaged(self, hostile, choices):
        path, field, text = hostile.random.choice(choices)
        text = damaged_pem(hostile, text.encode())
        yield path.encode() + b"\n" + text
        self.exchange("POST", "/v1/" + path, {field: text.decode("utf-8", "replace")})

    def certificate_login(self, hostile):
        """What a role trusts, what it refuses, and what a client shows."""
        yield from self.send_damaged(
            hostile,
            [
                ("auth/cert/certs/fuzz", "certificate", self.root),
                ("auth/cert/crls/fuzz", "crl", self.list),
                ("auth/cert/config/check", "certificate", self.leaf + "\n" + self.root),
            ],
        )
        self.exchange("POST", "/v1/auth/cert/config/check", {"certificate": self.leaf})

    def authority_import(self, hostile):
        yield from self.send_damaged(
            hostile,
            [
                ("pki-import/issuers/import/bundle", "pem_bundle", self.key + "\n" + self.root),
                ("pki-import/keys/import", "pem_bundle", self.key),
                ("pki-import/intermediate/set-signed", "certificate", self.intermediate),
                ("pki/sign/any", "csr", self.request),
            ],
        )
        self.exchange("GET", "/v1/pki-import/crl/rotate", None)
        # Otherwise the mount would grow with each input that it accepts.
        self.exchange("DELETE", "/v1/pki-import/root", None)
