"""Gets a certificate with Certbot, whose requests have no common name. It needs port 80, and so a private network."""

import subprocess

import pytest

from harness.programs import find

pytestmark = pytest.mark.usefixtures("private_network")

NAME = "shop.example.com"


def test_certbot_gets_and_revokes_a_certificate(api, account, tmp_path):
    def certbot(*words):
        command = [find("certbot"), *words, "--non-interactive", "--server", api.server.url + "/v1/pki/acme/directory"]
        command += [f"--{kind}-dir={tmp_path / kind}" for kind in ("config", "work", "logs")]
        return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    binding = [f"--eab-kid={account['id']}", f"--eab-hmac-key={account['key']}"]
    done = certbot("certonly", "--standalone", "-d", NAME, "--agree-tos", "-m", "ops@example.com", *binding)
    assert done.returncode == 0, done.stdout
    leaf = tmp_path / "config" / "live" / NAME / "cert.pem"
    verify = ["openssl", "verify", "-x509_strict", "-purpose", "sslserver", "-verify_hostname", NAME]
    subprocess.run([*verify, "-CAfile", tmp_path / "ca.pem", leaf], check=True)
    subject = ["openssl", "x509", "-noout", "-subject", "-nameopt", "RFC2253", "-in", leaf]
    assert subprocess.check_output(subject, text=True) == f"subject=CN={NAME}\n"

    revoke = ["revoke", "--cert-path", leaf, "--no-delete-after-revoke"]
    done = certbot(*revoke)
    assert done.returncode == 0, done.stdout
    assert certbot(*revoke).returncode != 0
    assert "urn:ietf:params:acme:error:alreadyRevoked" in (tmp_path / "logs" / "letsencrypt.log").read_text()
