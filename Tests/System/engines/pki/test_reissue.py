"""`pki reissue` gives a successor no more names than its template has."""

import subprocess

import pytest

from harness.client import Client
from harness.programs import find

CONSTRAINTS = {
    "permitted_dns_domains": "a.example,.b.example",
    "excluded_dns_domains": "x.a.example",
    "permitted_ip_ranges": "10.1.0.0/17,fd00::/8",
    "excluded_ip_ranges": "10.1.2.3/32",
    "permitted_email_addresses": "a.example",
    "excluded_uri_domains": "c.example",
}


@pytest.fixture
def root(server):
    client = Client(server, server.root)
    for mount in ("root", "team"):
        client.write(f"sys/mounts/{mount}", type="pki")
    client.write("root/root/generate/internal", common_name="Root", key_type="ec", ttl="100h")
    return client


def pki(root, *words):
    environment = {"VAULT_ADDR": root.server.url, "VAULT_TOKEN": root.token}
    return subprocess.run([root.server.binary, "pki", *words], env=environment, capture_output=True, text=True)


def openssl(*words, text=None):
    return subprocess.run([find("openssl"), *words], input=text, capture_output=True, text=True, check=True).stdout


def test_the_successor_has_the_same_constraints(root):
    fields = [f"{name}={value}" for name, value in CONSTRAINTS.items()]
    first = pki(root, "issue", "-field=certificate", "root/issuer/default", "team", "common_name=Team CA", *fields)
    second = pki(root, "reissue", "-field=certificate", "root/issuer/default", "team/issuer/default", "team")
    old, new = (openssl("x509", "-noout", "-ext", "nameConstraints", text=done.stdout) for done in (first, second))
    assert "10.1.0.0/255.255.128.0" in old and new == old


@pytest.mark.parametrize("constraint", ["RID:1.2.3", "IP:10.0.0.0/255.0.255.0"])
def test_a_constraint_without_a_field_is_refused(root, tmp_path, constraint):
    key = ["-newkey", "ed25519", "-nodes", "-keyout", tmp_path / "key"]
    extensions = ["-addext", f"nameConstraints=permitted;{constraint}", "-addext", "keyUsage=keyCertSign"]
    root.write("team/issuers/import/cert", pem_bundle=openssl("req", "-x509", "-subj", "/CN=Old", *key, *extensions))
    (template,) = root.request("LIST", "team/issuers")["data"]["keys"]
    done = pki(root, "reissue", "root/issuer/default", f"team/issuer/{template}", "team")
    assert done.returncode == 2 and "cannot be copied" in done.stderr
