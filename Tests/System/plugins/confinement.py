"""A server without root, with keys and data for a plugin to try, and the same attempts outside the sandbox."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

from harness.preloading import preload
from harness.programs import Missing, find, sysroot
from harness.server_certificate import ServerCertificate
from harness.waiting import HANG_LIMIT

NOBODY = 65534
IS_ROOT = os.geteuid() == 0
TOKEN = "/var/run/secrets/kubernetes.io/serviceaccount/token"
# In mounts of its own, the server finds a ServiceAccount's token where a pod has it. It also reaches its libraries,
# although the cache may be below a folder that is closed to its user.
AS_NOBODY = f"""
folder=$1 program=$2 libraries=$3 closed=$4
shift 4
mount --bind "$program" "$folder/coffer"
if [ -n "$closed" ]; then
  cd "$libraries"
  mount -t tmpfs -o mode=755 tmpfs "$closed"
  mkdir -p "$libraries"
  mount --no-canonicalize --bind . "$libraries"
fi
cd "$folder"
mount -t tmpfs -o mode=755 tmpfs /var/run
mkdir -p {os.path.dirname(TOKEN)}
mount --bind account {os.path.dirname(TOKEN)}
exec setpriv --reuid={NOBODY} --regid={NOBODY} --clear-groups "$@"
"""
# Another process of the server's user. It lets anybody trace it, and keeps signals pending so that they can be seen.
# It changes its user itself, because Python may be in a folder that only root can read.
BYSTANDER = f"""
import ctypes, os, signal, sys
PR_SET_DUMPABLE, PR_SET_PTRACER = 4, 0x59616D61
if os.geteuid() == 0:
    os.setgroups([])
    os.setgid({NOBODY})
    os.setuid({NOBODY})
ctypes.CDLL(None).prctl(PR_SET_DUMPABLE, 1, 0, 0, 0)
ctypes.CDLL(None).prctl(PR_SET_PTRACER, ctypes.c_long(-1), 0, 0, 0)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGWINCH])
print(flush=True)
for _ in sys.stdin:
    print(signal.sigtimedwait([signal.SIGWINCH], 0) is not None, flush=True)
"""


def give_away(path):
    if IS_ROOT:
        for each in [path, *path.rglob("*")]:
            os.lchown(each, NOBODY, NOBODY)


class Bystander:
    def __init__(self):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True, "bufsize": 1}
        self.process = subprocess.Popen([sys.executable, "-ISc", BYSTANDER], cwd="/", env={}, **pipes)
        self.process.stdout.readline()
        self.pid = self.process.pid

    def has_got_signal(self):
        """Since the last call."""
        self.process.stdin.write("\n")
        return self.process.stdout.readline() == "True\n"

    def close(self):
        self.process.communicate()


class Confinement:
    """`landlock` is the version that the server finds: None for the kernel's, and 0 for none."""

    def __init__(self, site, landlock):
        self.site, self.readable = site, site.top / f"readable-{landlock}"
        self.readable.write_text("for plugins")
        self.server = server = site.servers.prepare()
        self.folder = folder = Path(server.folder)
        for name in ("tls", "account", "tmp"):
            (folder / name).mkdir()
        (folder / "account/token").write_text("of the pod")
        (folder / "inherited").write_text("open in the server")
        server.tls = ServerCertificate(folder / "tls", ["127.0.0.1"])
        settings = f'{site.settings}plugin_readable_paths = ["{self.readable}"]\n'
        server.configure(settings + ("plugin_allow_without_landlock = true" if landlock == 0 else ""))
        server.environment["OF_THE_SERVER"] = "private"
        if landlock is not None:
            preload(server.environment, "old_landlock")
            library = shutil.copy(server.environment["LD_PRELOAD"], folder)
            server.environment |= {"LD_PRELOAD": library, "OLD_LANDLOCK_VERSION": str(landlock)}
        server.prefix = ["sh", "-c", 'exec "$@" 9< inherited', "sh"]
        if IS_ROOT:
            self.drop_root()
        server.start()
        self.puppet = site.puppet(server).enable()
        self.socket = Path(server.store, "operator.sock")
        self.files = {
            "seal key": folder / "seal.key",
            "data": max((file for file in Path(server.store).rglob("*") if file.is_file()), key=os.path.getsize),
            "TLS key": Path(server.tls.key),
            "token": Path(TOKEN) if IS_ROOT else folder / "account/token",
        }

    def drop_root(self):
        server, unshare = self.server, [find("unshare"), "--mount"]
        if subprocess.run([*unshare, "true"], capture_output=True).returncode != 0:
            raise Missing("a mount namespace needs root with CAP_SYS_ADMIN")
        libraries = Path(sysroot())
        closed = next((each for each in reversed(libraries.parents) if not each.stat().st_mode & 1), "")
        (self.folder / "coffer").touch()
        paths = [self.folder, server.binary, libraries, closed]
        server.prefix = [*unshare, "sh", "-euc", AS_NOBODY, "sh", *paths, *server.prefix]
        server.binary = str(self.folder / "coffer")
        for path in (self.folder, self.readable, self.site.temporary, self.site.folder):
            give_away(path)

    def twin_of(self, name):
        """A file beside that one, with the same owner and mode, which a control may destroy."""
        twin = Path(shutil.copy(self.files[name], self.files[name].with_name("twin")))
        give_away(twin)
        return twin

    def inside(self, way, path="", **more):
        """The error that the plugin gets, or an empty text."""
        outcome = self.puppet.write("attempt", way=way, path=str(path), **more)["outcome"]
        assert "no such file" not in outcome, "the attempt has missed its target"
        return outcome

    def command(self, way, path="", **more):
        """Runs the same program as the same user, and with the same mounts."""
        entering = [find("nsenter"), "--mount", f"--target={self.server.process.pid}", f"-S{NOBODY}", f"-G{NOBODY}"]
        attempt = json.dumps({"way": way, "path": str(path), **more})
        program = ["/usr/bin/env", "-i", f"TMPDIR={self.folder}/tmp", self.site.folder / "puppet", "attempt", attempt]
        return [*entering, *program] if IS_ROOT else program

    def outside(self, way, path="", **more):
        return subprocess.check_output(self.command(way, path, **more), text=True, timeout=HANG_LIMIT)
