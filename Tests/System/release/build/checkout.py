"""What a clone would have if all changes were committed."""

import os
import shutil

from harness.paths import ROOT

from ..commands import output_of


def copy_checkout(folder):
    for name in output_of("git", "-C", ROOT, "ls-files", "-z").split("\0")[:-1]:
        if os.path.lexists(ROOT / name):
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, folder / name, follow_symlinks=False)
