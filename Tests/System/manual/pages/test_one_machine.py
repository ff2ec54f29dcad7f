"""What `test_page` does not run of one-machine.md.

It leaves out the blocks of numbered steps, which are indented. Other pages begin with the server as it is before them.
"""

import contextlib
import re
import textwrap

import pytest

from harness.console import Shell, commands, squeezed

from .first_steps import Package
from .settings import PAGES
from .test_pages import check, run_page

pytestmark = pytest.mark.independent


@pytest.fixture
def machine(binary):
    with Package(binary) as setting:
        setting.prepare()
        with contextlib.closing(Shell(setting.home, setting.environment)) as shell:
            yield setting, shell


def run(block, setting, shell):
    for command, wanted in commands(textwrap.dedent(block)):
        check(setting.command(command), squeezed(wanted), setting, shell)


def test_the_numbered_steps(machine):
    run_page("one-machine", *machine)
    steps = re.findall(r"^ +```console\n(.*?)^ +```$", PAGES["one-machine"].read_text(), re.S | re.M)
    assert steps
    for block in steps:
        run(block, *machine)


def test_keys_that_were_entered_can_be_discarded(machine):
    run_page("one-machine", *machine)
    block = """
        $ systemctl restart coffer
        $ unseal_key 1 | coffer operator unseal
        $ unseal_key 4 | coffer operator unseal | grep Progress
        Unseal Progress 2/3
        $ coffer operator unseal -reset | grep Progress
        Unseal Progress 0/3
        $ for n in 1 2 3; do unseal_key $n | coffer operator unseal > /dev/null; done
        $ coffer status | grep Sealed
        Sealed false
    """
    run(block, *machine)


def test_the_configuration_of_the_package_works_as_it_is(machine):
    block = """
        $ export VAULT_ADDR=http://127.0.0.1:8200
        $ systemctl enable --now coffer
        $ (umask 077; coffer operator init -key-shares=1 -key-threshold=1 > init.txt)
        $ sed -n 's/^Unseal Key 1: //p' init.txt | coffer operator unseal | grep Sealed
        Sealed false
        $ export VAULT_TOKEN=$(sed -n 's/^Initial Root Token: //p' init.txt)
        $ coffer secrets enable -path=secret kv-v2
        $ grep -q sys/mounts/secret /var/log/coffer/default.log
    """
    run(block, *machine)
