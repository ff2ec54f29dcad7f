"""Logins with certificates at an sshd that trusts the engine's authority."""

import time

import pytest

from .openssh import SSHD, USER, describe, write

EXTENSIONS = [
    "permit-X11-forwarding",
    "permit-agent-forwarding",
    "permit-port-forwarding",
    "permit-pty",
    "permit-user-rc",
]
HOST_AUTHORITY = ["-host-key-mount-point=hosts", "-host-key-hostnames=localhost,[localhost]:*"]


def create_authority(api, folder, **fields):
    """sshd reads the file at each login."""
    api.write("ssh/config/ca", **fields)
    return write(folder / "trusted", api.ask("GET", "ssh/public_key", token=None).body.decode())


@pytest.fixture
def sshd(api, tmp_path):
    """It trusts the mount `ssh`, has a certificate from `hosts`, and does not know `other`."""
    sshd = SSHD(tmp_path)
    for mount, kind in (("hosts", "ssh-ed25519"), ("other", "ed25519")):
        api.write(f"sys/mounts/{mount}", type="ssh")
        api.write(f"{mount}/config/ca", key_type=kind)
    api.write("other/roles/all", key_type="ca", allow_user_certificates=True, allowed_users="*")
    api.write(
        "hosts/roles/host",
        key_type="ca",
        allow_host_certificates=True,
        allowed_domains="localhost",
        allow_bare_domains=True,
    )
    signed = api.write(
        "hosts/sign/host", public_key=sshd.host_key.public, cert_type="host", valid_principals="localhost"
    )
    with sshd.serving(
        HostCertificate=write(tmp_path / "host-cert.pub", signed["signed_key"]),
        TrustedUserCAKeys=create_authority(api, tmp_path, key_type="ssh-ed25519"),
        AuthorizedKeysFile="none",
        StrictModes="no",
        UsePAM="no",
        KbdInteractiveAuthentication="no",
    ):
        yield sshd


@pytest.fixture
def sign(api, keys):
    def sign(key="ed", path="ssh/sign/all", **fields):
        return api.write(path, **{"public_key": keys[key].public, "valid_principals": USER, **fields})["signed_key"]

    return sign


@pytest.fixture
def log_in(sshd, keys, tmp_path):
    def log_in(certificate, key="ed"):
        file = write(tmp_path / "used-cert.pub", certificate)
        identity = [f"IdentityFile={keys[key].path}", f"CertificateFile={file}", "IdentitiesOnly=yes"]
        return sshd.log_in(*identity, "BatchMode=yes")

    return log_in


def test_a_certificate_lets_its_user_in_and_nobody_else(sign, log_in):
    assert log_in(sign()) == "here\n"
    assert log_in(sign(valid_principals=f"a,{USER}")) == "here\n"
    assert log_in(sign(valid_principals="somebody-else")) is None
    assert log_in(sign(path="other/sign/all")) is None
    assert log_in(sign(key="ed"), key="rsa") is None


def test_critical_options_bind_the_user(sign, log_in):
    assert log_in(sign(critical_options={"force-command": "echo forced"})) == "forced\n"
    assert log_in(sign(critical_options={"source-address": "192.0.2.0/24"})) is None
    assert log_in(sign(critical_options={"unheard-of": "x"})) is None


def test_the_certificate_of_a_host_lets_no_user_in(api, sign, log_in):
    api.write("ssh/roles/hosts", key_type="ca", allow_host_certificates=True, allowed_domains="*")
    assert log_in(sign(path="ssh/sign/hosts", cert_type="host")) is None


def test_a_certificate_without_principals_is_not_issued(api, keys):
    """Some versions of sshd accept it for anybody."""
    api.write("ssh/config/ca", key_type="ssh-ed25519")
    api.ask("POST", "ssh/sign/all", {"public_key": keys["ed"].public}, expected=[400])


def test_an_expired_certificate_is_refused(sign, log_in):
    brief = sign(ttl="1s")
    time.sleep(2.1)
    assert log_in(brief) is None


def test_sshd_logs_the_key_id(sshd, sign, log_in):
    log_in(sign(key_id="mona-1"))
    assert "ID mona-1" in sshd.log.read_text()


@pytest.mark.parametrize("algorithm", ["rsa-sha2-256", "rsa-sha2-512"])
def test_every_kind_of_key_logs_in_with_an_rsa_signature(api, keys, sign, log_in, tmp_path, algorithm):
    api.ask("DELETE", "ssh/config/ca")
    create_authority(api, tmp_path, key_type="ssh-rsa", key_bits=2048)
    api.write(
        "ssh/roles/rsa", key_type="ca", allow_user_certificates=True, allowed_users="*", algorithm_signer=algorithm
    )
    for key in keys:
        assert log_in(sign(key, "ssh/sign/rsa"), key) == "here\n", key


@pytest.fixture
def with_certificate(coffer_ssh, keys, sshd, tmp_path):
    """Runs `coffer ssh -mode=ca` with a command for sshd. No run may leave a file behind."""

    def run(*flags, command=("echo", "there")):
        key = [f"-public-key-path={keys['ed'].public_path}", f"-private-key-path={keys['ed'].path}"]
        for_ssh = ["-F", "none", "-o", "BatchMode=yes", "-p", str(sshd.port), *command] if command else []
        done = coffer_ssh("-mode=ca", "-role=all", "-mount-point=ssh", *key, *flags, f"{USER}@localhost", *for_ssh)
        assert list(tmp_path.glob("coffer-ssh-*")) == []
        return done

    return run


def test_coffer_ssh_runs_a_command_and_ends_with_its_status(with_certificate):
    done = with_certificate(*HOST_AUTHORITY)
    assert (done.returncode, done.stdout) == (0, "there\n"), done
    assert with_certificate(*HOST_AUTHORITY, command=["exit 7"]).returncode == 7


def test_coffer_ssh_can_leave_the_host_unchecked(with_certificate):
    done = with_certificate("-strict-host-key-checking=no", "-user-known-hosts-file=/dev/null")
    assert (done.returncode, done.stdout) == (0, "there\n"), done


def test_coffer_ssh_refuses_a_host_of_another_authority(with_certificate):
    done = with_certificate("-host-key-mount-point=other")
    assert done.returncode == 255
    assert "erification failed" in done.stderr


def test_coffer_ssh_asks_for_the_given_principals(with_certificate):
    done = with_certificate(*HOST_AUTHORITY, "-valid-principals=somebody-else")
    assert done.returncode == 255
    assert "Permission denied" in done.stderr


def test_coffer_ssh_works_with_a_role_that_lets_nobody_choose_extensions(api, with_certificate):
    api.write("ssh/roles/plain", key_type="ca", allow_user_certificates=True, allowed_users=USER)
    done = with_certificate("-role=plain", *HOST_AUTHORITY)
    assert (done.returncode, done.stdout) == (0, "there\n"), done


def test_coffer_ssh_prints_a_certificate_with_the_usual_extensions(with_certificate, tmp_path):
    done = with_certificate("-no-exec", "-field=signed_key", command=None)
    assert describe(done.stdout, tmp_path)["Extensions"] == EXTENSIONS
