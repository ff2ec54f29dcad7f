"""Good and broken certificate chains from the PKI engine."""

import dataclasses
import functools
import subprocess
import tempfile
import time
from pathlib import Path

NAME = "web.shop.example"


@dataclasses.dataclass
class Chain:
    """Certificates in PEM, and what a verifier is asked about them."""

    root: str
    intermediates: str
    leaf: str
    name: str = NAME
    usage: str = "server"
    hours_from_now: int = 0

    @property
    def time(self):
        return int(time.time()) + 3600 * self.hours_from_now


class Authority:
    """A root, and an intermediate that issues certificates. `other` is an authority that has nothing to do with it."""

    def __init__(self, api, mount, kind, bits, **constraints):
        self.api, self.mount, self.other = api, mount, None
        key = {"key_type": kind, "key_bits": bits}
        for path in (f"{mount}-root", mount):
            api.write(f"sys/mounts/{path}", type="pki", config={"max_lease_ttl": "87600h"})
        root = api.write(
            f"{mount}-root/root/generate/internal",
            common_name=f"Root {kind} {bits}",
            ttl="87600h",
            **key,
            **constraints,
        )
        name = f"Shop {kind} {bits}"
        request = api.write(f"{mount}/intermediate/generate/internal", common_name=name, **key)
        signed = api.write(
            f"{mount}-root/root/sign-intermediate",
            csr=request["csr"],
            common_name=name,
            ttl="43800h",
            max_path_length=0,
        )
        self.root, self.intermediate = root["certificate"] + "\n", signed["certificate"] + "\n"
        api.write(f"{mount}/intermediate/set-signed", certificate=self.intermediate + self.root)
        role = {"allow_any_name": True, "enforce_hostnames": False, "allowed_uri_sans": "*", "max_ttl": "720h", **key}
        api.write(f"{mount}/roles/server", **role)
        # The default usage includes key encipherment, which RFC 5280 does not want for certificates of clients alone.
        api.write(f"{mount}/roles/client", **role, server_flag=False, key_usage=["DigitalSignature"])
        # Most chains share these, because large RSA keys take long to generate.
        self.leaf, self.leaf_key = self.issue(NAME)

    @functools.cached_property
    def leaf_with_names(self):
        return self.issue(
            "a.shop.example",
            alt_names="b.shop.example,xn--kche-0ra.example",
            ip_sans="10.0.0.1,::1",
            uri_sans="spiffe://shop.example/web",
        )[0]

    def issue(self, name, role="server", **fields):
        issued = self.api.write(f"{self.mount}/issue/{role}", common_name=name, **fields)
        return issued["certificate"] + "\n", issued["private_key"] + "\n"

    def chain(self, **changes):
        """A good chain for NAME, with these changes."""
        return dataclasses.replace(Chain(self.root, self.intermediate, self.leaf), **changes)


def with_changed_signature(certificate):
    lines = certificate.strip().split("\n")
    lines[-2] = ("A" if lines[-2][0] != "A" else "B") + lines[-2][1:]
    return "\n".join(lines) + "\n"


def signed_by_leaf(authority):
    with tempfile.TemporaryDirectory(prefix="coffer-pki-") as folder:
        Path(folder, "leaf.pem").write_text(authority.leaf)
        Path(folder, "leaf.key").write_text(authority.leaf_key)
        Path(folder, "names").write_text(f"subjectAltName=DNS:{NAME}\n")
        for command in (
            f"req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={NAME} -keyout key -out request",
            "x509 -req -in request -CA leaf.pem -CAkey leaf.key -extfile names -days 1 -out own.pem",
        ):
            subprocess.run(["openssl", *command.split()], cwd=folder, check=True, capture_output=True)
        return Path(folder, "own.pem").read_text()


# Each makes a chain from an authority.
GOOD = {
    "dns-name": lambda ca: ca.chain(),
    "wildcard": lambda ca: ca.chain(leaf=ca.issue("*.shop.example")[0], name="api.shop.example"),
    "several-names": lambda ca: ca.chain(leaf=ca.leaf_with_names, name="b.shop.example"),
    "internationalised-name": lambda ca: ca.chain(leaf=ca.leaf_with_names, name="xn--kche-0ra.example"),
    "client": lambda ca: ca.chain(leaf=ca.issue("billing", "client")[0], name="", usage="client"),
}
BROKEN = {
    "another-name": lambda ca: ca.chain(name="web.shop.test"),
    "another-root": lambda ca: ca.chain(root=ca.other.root),
    "no-intermediate": lambda ca: ca.chain(intermediates=""),
    "expired": lambda ca: ca.chain(hours_from_now=721),
    "client-as-server": lambda ca: ca.chain(leaf=ca.issue(NAME, "client")[0]),
    "changed-signature": lambda ca: ca.chain(leaf=with_changed_signature(ca.leaf)),
    "leaf-as-issuer": lambda ca: ca.chain(intermediates=ca.intermediate + ca.leaf, leaf=signed_by_leaf(ca)),
}
