"""What the guides on access state without showing the commands.

Each file of access_sequels has the form of a `console` block, and continues the page of its name in the same shell.
"""

import contextlib
from pathlib import Path

import pytest

from harness.console import Shell, commands, squeezed

from .access import SETTINGS
from .test_pages import check, run_page

pytestmark = pytest.mark.independent

SEQUELS = sorted(Path(__file__).with_name("access_sequels").iterdir())


@pytest.mark.parametrize("sequel", SEQUELS, ids=lambda path: path.stem)
def test_sequel(sequel, binary):
    with SETTINGS[sequel.stem](binary) as setting:
        setting.prepare()
        with contextlib.closing(Shell(setting.home, setting.environment)) as shell:
            run_page(sequel.stem, setting, shell)
            for command, wanted in commands(sequel.read_text()):
                check(setting.command(command), squeezed(map(setting.placed, wanted)), setting, shell)
