"""One-time passwords, from the engine to `coffer ssh` and to PAM."""

import os
import re
import subprocess

import pytest

from harness.programs import Missing, find, require_root

from .openssh import SSHD, USER, run, write

OTP_FLAGS = ["-mode=otp", "-role=otp", "-strict-host-key-checking=no", f"{USER}@localhost", "-v", "id"]


def new_password(api, ip="127.0.0.1"):
    return api.write("ssh/creds/otp", ip=ip)["key"]


def verify(api, password):
    return api.ask("PUT", "ssh/verify", {"otp": password}, expected=None, token=None)


def test_a_password_is_good_once(api):
    given = api.ask("POST", "ssh/creds/otp", {"ip": "127.0.0.1"}).json
    assert given["lease_id"].startswith("ssh/creds/otp/")
    assert given["renewable"] is False
    assert verify(api, given["data"]["key"]).json["data"] == {"ip": "127.0.0.1", "username": USER, "role_name": "otp"}
    assert verify(api, given["data"]["key"]).status == 400


def test_a_revoked_password_is_refused(api):
    given = api.ask("POST", "ssh/creds/otp", {"ip": "127.0.0.1"}).json
    api.revoke(given["lease_id"])
    assert verify(api, given["data"]["key"]).status == 400


def test_coffer_ssh_gives_the_password_to_sshpass(api, coffer_ssh, tmp_path):
    write(tmp_path / "sshpass", '#!/bin/sh\necho "$SSHPASS"; echo "$@"; exit 3\n', 0o755)
    done = coffer_ssh(*OTP_FLAGS, PATH=f"{tmp_path}:{os.environ['PATH']}")
    password, words = done.stdout.splitlines()
    assert done.returncode == 3
    assert words == f"-e ssh -o StrictHostKeyChecking=no -p 2222 {USER}@localhost -v id"
    assert verify(api, password).status == 200


def test_without_sshpass_coffer_ssh_shows_the_password(api, coffer_ssh, tmp_path):
    write(tmp_path / "ssh", '#!/bin/sh\necho "$@"\n', 0o755)
    done = coffer_ssh(*OTP_FLAGS, PATH=str(tmp_path))
    assert done.stdout == f"-o StrictHostKeyChecking=no -p 2222 {USER}@localhost -v id\n"
    shown = re.search(r"OTP for the session is: (\S+)", done.stderr)
    assert shown, done.stderr
    assert verify(api, shown[1]).status == 200


def test_verify_otp_answers_pam_with_its_status(api, server):
    def status(password, *flags, user=USER):
        # As pam_exec calls it: only PAM's variables, and the password on standard input.
        command = [server.binary, "ssh", "verify-otp", f"-address={server.url}", *flags]
        return subprocess.run(command, input=password.encode() + b"\0", env={"PAM_USER": user}).returncode

    once = new_password(api)
    assert (status(once), status(once)) == (0, 2)
    assert status(new_password(api), user="somebody-else") == 2
    assert status(new_password(api), "-allowed-roles=admin,other") == 2
    assert status(new_password(api), "-allowed-roles=admin,otp") == 0
    # The address is in the role's block, but no interface has it.
    assert status(new_password(api, "127.9.9.9")) == 2
    assert status(new_password(api, "127.9.9.9"), "-allowed-cidr-list=127.9.9.0/24") == 0
    assert status("verify-echo-request") == 2
    assert status("") == 1


@pytest.fixture
def sshd_with_pam(server, tmp_path):
    """It has a mount namespace with its own rules for PAM, so those of the machine stay as they are."""
    require_root("sshd with PAM")
    if run(find("unshare"), "--mount", "true").returncode != 0:
        raise Missing("this system does not allow a mount namespace")
    rules = tmp_path / "pam.d"
    rules.mkdir()
    (rules / "sshd").write_text(
        f"auth requisite pam_exec.so quiet expose_authtok {server.binary} ssh verify-otp -address={server.url}\n"
        "auth required pam_permit.so\naccount required pam_permit.so\nsession required pam_permit.so\n"
    )
    wrapper = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/pam.d && exec "$@"', rules]
    settings = {"UsePAM": "yes", "PubkeyAuthentication": "no", "KbdInteractiveAuthentication": "yes"}
    with SSHD(tmp_path).serving(wrapper, **settings) as sshd:
        yield sshd


def test_pam_lets_a_user_in_once(api, sshd_with_pam, tmp_path):
    askpass = write(tmp_path / "askpass", '#!/bin/sh\necho "$OTP"\n', 0o700)

    def log_in(password):
        options = ["NumberOfPasswordPrompts=1", "PreferredAuthentications=keyboard-interactive"]
        return sshd_with_pam.log_in(*options, OTP=password, SSH_ASKPASS=str(askpass), SSH_ASKPASS_REQUIRE="force")

    password = new_password(api)
    assert log_in("2f7e25a2-24c9-4b7b-0d35-27d5e5203a5c") is None
    assert log_in(password) == "here\n"
    assert log_in(password) is None
