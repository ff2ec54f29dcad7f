"""Other people's programs. Scripts/test-programs installs them."""

import os
import platform
import shutil
import subprocess
import sys

from gate import languages
from harness.paths import cache


class Missing(Exception):
    """This machine lacks something that a test needs. The test is skipped, with this as its reason."""


def search_path():
    """PATH for the tests.

    Scripts get the Python that runs the tests. The machine's own kubectl may not fit the API server. The servers of
    conda-forge come last, because they bring their own Python, and Valkey under the names of Redis. The toolchain has
    openssl and binutils for a machine without them.
    """
    first = (f"{cache()}/programs/{name}/bin" for name in ("kubernetes", "clients", "go", "node", "java"))
    own = [os.path.dirname(sys.executable), *os.environ["PATH"].split(":"), "/usr/sbin"]
    others = (
        f"{cache()}/programs/{name}/bin" for name in ("servers", "buckets", "databases", "docs", "forges", "proxies")
    )
    folders = [*first, *own, *others, _toolchain()]
    return ":".join(dict.fromkeys(folders))


def _toolchain():
    return f"{sysroot()}/usr/libexec/swift/bin"


def sysroot():
    architecture = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]
    return f"{cache()}/debian13-{architecture}"


def recent_openssl():
    """Debian 12's prints names and errors differently, and lacks some algorithms."""
    return find("openssl", first=f"{cache()}/programs/servers/bin:{_toolchain()}")


def find(program, first=None):
    """The program's path. The folder `first` is preferred."""
    if program in languages.PROGRAMS:
        try:
            first = languages.folder_of(program)
        except languages.MissingLanguage as error:
            raise Missing(str(error)) from None
    found = shutil.which(program, path=f"{first}:{search_path()}" if first else search_path())
    if found is None:
        raise Missing(f"{program} is missing")
    return found


def compile_library(source, library, *flags):
    subprocess.run([find("cc"), "-std=gnu23", "-shared", "-fPIC", *flags, "-o", library, source], check=True)
    return library


def require_root(purpose):
    if os.geteuid() != 0:
        raise Missing(f"{purpose} needs root")
