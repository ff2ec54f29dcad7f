"""The README names Debian 13, which has other linkers and a later PostgreSQL than Debian 12.

This one has no Python and no compiler, so micromamba must bring them.
"""

import re
import shutil

import pytest

from harness.programs import find

from ..debian import new_debian
from .checkout import copy_checkout

# The test waits for the downloads, the compiler and a whole suite.
pytestmark = [pytest.mark.long, pytest.mark.timeout(2 * 3600)]

PREPARE = """
# The system shares this machine's network, so the servers that `make test` installs must not start.
printf '#!/bin/sh\\nexit 101\\n' > /usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
update-ca-certificates
cd coffer
git init -q
git add -A
git -c user.name=test -c user.email=test@example.com commit -qm 'A copy'
"""


def test_make_test_passes(tmp_path, capsys):
    log = tmp_path / "make-test.log"
    with new_debian("trixie", ["ca-certificates", "git", "make"]) as debian:
        shutil.copy(find("micromamba"), debian.root / "usr/bin")
        copy_checkout(debian.root / "root/coffer")
        debian.run(PREPARE)
        with debian.running("cd coffer; make test", log) as make:
            status = make.wait()
    printed = log.read_text(errors="replace")
    assert status == 0, printed[-20000:]
    assert re.search(r"^\d{4,} passed, 0 failed", printed, re.M)
    with capsys.disabled():
        print("", *re.findall(r"^(?:SKIPPED |\d+ passed, ).*", printed, re.M), sep="\n")
