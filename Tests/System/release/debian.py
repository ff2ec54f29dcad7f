"""A new Debian system in a folder. It needs root and the mirror that apt uses, and leaves this machine alone."""

import contextlib
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from harness.programs import Missing, find, require_root

from .commands import output_of

# The mounts and all processes end with the command. Of the machine's /dev, only single devices are shared, so that
# /dev/shm belongs to the new system. Its folder covers the old root, or tests could make no namespaces in there.
ENTER = r"""
set -e
mount --bind "$1" "$1"
cd "$1"
shift
mkdir -p sys dev/pts
mount -t proc proc proc
mount -t sysfs -o ro sysfs sys
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
for device in null zero full random urandom; do mount --bind "/dev/$device" "dev/$device"; done
mount --move . /
exec chroot . "$@"
"""
LOCAL_AUTHORITIES = "/usr/local/share/ca-certificates"
NETWORK_SETTINGS = (
    *("http_proxy", "https_proxy", "no_proxy", "SSL_CERT_FILE", "CURL_CA_BUNDLE"),
    *("COFFER_DEBIAN_MIRROR", "COFFER_DEBIAN_SECURITY_MIRROR"),
)


class Debian:
    def __init__(self, root):
        self.root = root

    def command(self, script, user="root"):
        """The command that runs a Bash script in the system, in the user's home folder."""
        settings = [f"{name}={os.environ[name]}" for name in NETWORK_SETTINGS if name in os.environ]
        if user == "root":
            settings += ["HOME=/root", "PATH=/usr/sbin:/usr/bin", "DEBIAN_FRONTEND=noninteractive"]
        else:
            settings += [f"HOME=/home/{user}", "PATH=/usr/bin"]
        return [
            *("unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c", ENTER, "sh", self.root),
            # A change of the user would clear the signal that --kill-child has asked for.
            *("setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups", "--pdeathsig=keep"),
            *("env", "-i", *settings),
            *("bash", "-euo", "pipefail", "-c", f'[ ! -d "$HOME" ] || cd\n{script}'),
        ]

    def run(self, script, user="root"):
        __tracebackhide__ = True
        return output_of(*self.command(script, user), stdin=subprocess.DEVNULL)

    @contextlib.contextmanager
    def running(self, script, log, user="root"):
        """Yields the process, which leads a process group."""
        with open(log, "wb") as file:
            process = subprocess.Popen(
                self.command(script, user), stdin=subprocess.DEVNULL, stdout=file, stderr=file, start_new_session=True
            )
        try:
            yield process
        finally:
            process.kill()
            process.wait()

    @contextlib.contextmanager
    def copy(self):
        with _new_root() as root:
            output_of("cp", "-a", self.root, root)
            yield Debian(root)


@contextlib.contextmanager
def new_debian(codename, packages=()):
    """The smallest system of this release, and these packages."""
    require_root("a new Debian system")
    debootstrap = find("debootstrap")
    mirrors = output_of(find("apt-get"), "indextargets", "--format", "$(REPO_URI)", "Origin: Debian", "Label: Debian")
    mirror = os.environ.get("COFFER_DEBIAN_MIRROR") or mirrors.partition("\n")[0]
    if not mirror:
        raise Missing("apt knows no mirror of Debian")
    with _new_root() as root:
        included = [f"--include={','.join(packages)}"] if packages else []
        output_of(debootstrap, "--variant=minbase", *included, codename, root, mirror, umask=0o022)
        for name in ("resolv.conf", "hosts"):
            shutil.copy(Path("/etc", name), root / "etc")
        # Go fetches modules by TLS, and a proxy on the way can have an authority that only this machine knows.
        if os.path.isdir(LOCAL_AUTHORITIES):
            shutil.copytree(LOCAL_AUTHORITIES, root / LOCAL_AUTHORITIES.lstrip("/"), dirs_exist_ok=True)
        settings = output_of("apt-config", "dump").splitlines(keepends=True)
        network = [line for line in settings if line.lower().startswith(("acquire::http::", "acquire::https::"))]
        (root / "etc/apt/apt.conf.d/network").write_text("".join(network))
        yield Debian(root)


@contextlib.contextmanager
def _new_root():
    # /tmp is often in memory, and allows no devices.
    with tempfile.TemporaryDirectory(prefix="coffer-debian-", dir="/var/tmp") as folder:
        yield Path(folder, "root")
