"""Makes the release a second time. This takes as long as a first build, with its downloads."""

import os
import pwd
import tempfile
from pathlib import Path

import pytest

from harness.paths import ROOT
from harness.programs import Missing, require_root

from ..commands import output_of
from ..debian import NETWORK_SETTINGS

pytestmark = [pytest.mark.long, pytest.mark.timeout(3 * 3600)]


def packages(checkout, **settings):
    return Path(output_of(checkout / "Scripts/sysroot", **settings).strip(), "var/lib/dpkg/status").read_text()


def test_a_clone_of_another_user_gives_the_same_bytes():
    """The other user has a cache, a umask and a time zone of their own."""
    require_root("another user")
    if output_of("git", "-C", ROOT, "status", "--porcelain", "--untracked-files=no"):
        raise Missing("the checkout has changes that a clone would lack")
    release = ("make", "release", "ARCH=" + output_of("dpkg", "--print-architecture").strip())
    user = pwd.getpwnam("nobody")
    with tempfile.TemporaryDirectory(prefix="another-user-", dir="/var/tmp") as home:
        clone = Path(home, "another-checkout")
        output_of("git", "clone", ROOT.as_uri(), clone)
        output_of("chown", "-R", f"{user.pw_uid}:{user.pw_gid}", home)
        variables = {name: os.environ[name] for name in NETWORK_SETTINGS if name in os.environ}
        variables |= {"HOME": home, "PATH": "/usr/local/bin:/usr/bin:/bin", "TZ": "Asia/Tokyo"}
        other = {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": [], "umask": 0o077, "env": variables}
        if packages(clone, cwd=clone, **other) != packages(ROOT):
            raise Missing("Debian has newer packages than the cache, which must be deleted first")
        output_of(*release, cwd=ROOT)
        output_of(*release, cwd=clone, **other)
        assert (clone / ".build/dist/SHA256SUMS").read_text() == (ROOT / ".build/dist/SHA256SUMS").read_text()
