"""The programs of OpenSSH."""

import contextlib
import getpass
import os
import socket
import subprocess

from harness.ports import free_port
from harness.programs import find
from harness.waiting import HANG_LIMIT, eventually

USER = getpass.getuser()
KEYS = {
    "rsa": ["-t", "rsa", "-b", "2048"],
    "ec256": ["-t", "ecdsa", "-b", "256"],
    "ec384": ["-t", "ecdsa", "-b", "384"],
    "ec521": ["-t", "ecdsa", "-b", "521"],
    "ed": ["-t", "ed25519"],
}


def run(*command, **variables):
    environment = {**os.environ, **variables}
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, env=environment)


def keygen(*arguments):
    done = run(find("ssh-keygen"), *arguments)
    assert done.returncode == 0, done.stderr
    return done.stdout


def write(path, text, mode=0o600):
    path.touch(mode)
    path.write_text(text)
    return path


class Key:
    """A new pair of files."""

    def __init__(self, path, *options):
        keygen("-q", "-N", "", "-C", path.name, "-f", path, *options)
        self.path, self.public_path = path, path.with_suffix(".pub")
        self.public = self.public_path.read_text()


def fingerprint(path):
    return keygen("-l", "-f", path).split()[1]


def describe(certificate, folder):
    """What ssh-keygen says of a certificate: values by name, and lists where they are lists."""
    described, last = {}, None
    for line in keygen("-L", "-f", write(folder / "described-cert.pub", certificate)).splitlines()[1:]:
        if line.startswith(" " * 16):
            described[last].append(line.strip())
        else:
            last, _, value = line.strip().partition(":")
            described[last] = value.strip() if value.strip() not in ("", "(none)") else []
    return described


class SSHD:
    """It serves on loopback while a `with` block lasts."""

    def __init__(self, folder):
        self.program, self.folder, self.port = find("sshd"), folder, free_port()
        self.host_key, self.log = Key(folder / "host", "-t", "ed25519"), folder / "sshd.log"

    @contextlib.contextmanager
    def serving(self, wrapper=(), **settings):
        """`wrapper` is a command that starts sshd."""
        if os.getuid() == 0:
            os.makedirs("/run/sshd", mode=0o755, exist_ok=True)
        settings |= {
            "ListenAddress": f"127.0.0.1:{self.port}",
            "HostKey": self.host_key.path,
            "PidFile": "none",
            "PermitRootLogin": "yes",
            "PasswordAuthentication": "no",
            "LogLevel": "VERBOSE",
        }
        # Intended refusals must not keep later logins out. Older versions have no penalties.
        probe = ["-T", "-o", "PerSourcePenalties=no", "-f", "/dev/null", "-h", self.host_key.path]
        if run(self.program, *probe).returncode == 0:
            settings["PerSourcePenalties"] = "no"
        configuration = write(self.folder / "sshd_config", "".join(f"{k} {v}\n" for k, v in settings.items()))
        with self.log.open("wb") as log:
            command = [*wrapper, self.program, "-D", "-e", "-f", configuration]
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

        def serves():
            assert process.poll() is None, "sshd ended"
            socket.create_connection(("127.0.0.1", self.port), timeout=HANG_LIMIT).close()
            return True

        try:
            eventually(serves, "sshd serves", tolerate=OSError)
            yield self
        finally:
            process.kill()
            process.wait()
            # pytest shows this if the test failed.
            print(self.log.read_text())

    def log_in(self, *options, **variables):
        """The output of `echo here`, or None if the login was refused. The options are those of ssh_config."""
        options = ["StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "IdentityAgent=none", *options]
        flags = ["-F", "none", "-p", str(self.port), *(f"-o{option}" for option in options)]
        done = run(find("ssh"), *flags, f"{USER}@127.0.0.1", "echo here", **variables)
        if done.returncode != 255:
            return done.stdout
        assert "Permission denied" in done.stderr, done.stderr
        return None
