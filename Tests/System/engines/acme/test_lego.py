"""Gets certificates with the ACME client lego, by all three challenges.

http-01 and tls-alpn-01 need the ports 80 and 443, so everything runs in a private network.
"""

import os
import subprocess

import pytest

from harness.programs import find

pytestmark = pytest.mark.usefixtures("private_network")

# lego calls it with `present` or `cleanup`, the name and the value.
HOOK = """#!/bin/sh
record=$(dirname "$0")/records/$(echo "${2%.}" | tr A-Z a-z)
case $1 in
  present) echo "$3" >> "$record" ;;
  cleanup) rm -f "$record" ;;
esac
"""


class Lego:
    def __init__(self, folder, url, resolver):
        self.program, self.folder, self.url = find("lego"), folder, url
        self.dns = ["--dns", "exec", "--dns.resolvers", resolver, "--dns.disable-cp"]
        (folder / "hook").write_text(HOOK)
        (folder / "hook").chmod(0o700)

    def run(self, name, *words, account=None):
        """The finished process. Its `stdout` has all output."""
        binding = ["--eab", "--kid", account["id"], "--hmac", account["key"]] if account else []
        command = [self.program, "--server", self.url + "/acme/directory", "--path", self.folder]
        command += ["--email", "ops@example.com", "--accept-tos", "--domains", name, *binding, *words]
        environment = {**os.environ, "EXEC_PATH": str(self.folder / "hook"), "EXEC_POLLING_INTERVAL": "1"}
        return subprocess.run(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def obtain(self, name, *words, account):
        """The serial number of the certificate, which the root must have issued."""
        done = self.run(name, *words, account=account)
        assert done.returncode == 0, done.stdout
        path = self.folder / "certificates" / f"{name}.crt"
        verify = ["openssl", "verify", "-x509_strict", "-purpose", "sslserver", "-verify_hostname", name]
        subprocess.run([*verify, "-CAfile", self.folder / "ca.pem", path], check=True)
        return subprocess.check_output(["openssl", "x509", "-noout", "-serial", "-in", path], text=True)


@pytest.fixture
def lego(api, name_server, tmp_path):
    return Lego(tmp_path, api.server.url + "/v1/pki", name_server.address)


def test_an_account_needs_an_external_one(lego):
    done = lego.run("dns.example.com", *lego.dns, "run")
    assert done.returncode != 0
    assert "External Account Binding" in done.stdout


def test_a_certificate_by_dns_is_issued_renewed_and_revoked(api, lego, account):
    name = "dns.example.com"
    first = lego.obtain(name, *lego.dns, "run", account=account)
    assert lego.obtain(name, *lego.dns, "renew", "--days", "99", "--no-random-sleep", account=account) != first
    done = lego.run(name, *lego.dns, "revoke", "--reason", "0", account=account)
    assert done.returncode == 0, done.stdout
    assert len(api.ask("LIST", "pki/certs/revoked").json["data"]["keys"]) == 1


@pytest.mark.parametrize("challenge", ["http", "tls"])
def test_a_server_that_answers_the_challenge_gets_a_certificate(lego, account, challenge):
    assert lego.obtain(f"{challenge}.example.com", f"--{challenge}", "run", account=account)


def test_the_role_decides_about_names(lego, account):
    done = lego.run("web.example.org", "--http", "run", account=account)
    assert done.returncode != 0, done.stdout


def test_the_server_does_not_connect_to_its_own_machine(api, lego, account):
    api.write("pki/config/acme", challenge_permitted_ip_ranges="")
    done = lego.run("other.example.com", "--http", "run", account=account)
    assert done.returncode != 0
    assert "does not connect" in done.stdout
