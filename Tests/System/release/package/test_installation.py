"""Installs the Debian package and the release archive in a new Debian 13, and starts the server in it."""

import re
import shutil
import subprocess

import pytest

from harness import network, server_logs
from harness.waiting import eventually

from ..debian import new_debian

pytestmark = [pytest.mark.long, pytest.mark.timeout(1800), pytest.mark.xdist_group("package")]

INSTALLATIONS = {
    "package": "apt-get -q -y install /release/*.deb",
    "archive": """
        cd /tmp
        tar xf /release/*.tar.gz
        cd coffer-*
        # The first attempt names the missing packages.
        missing=$( (./install 2>&1 || true) | grep -o 'apt-get install .*')
        $missing -q -y
        ./install
    """,
}

# What the unit and docs/start/one-machine.md do.
FOLDERS = """
    install -d -o coffer -g coffer -m 0700 /var/lib/coffer
    install -d -o coffer -g coffer -m 0750 /var/log/coffer
"""
SERVER = "coffer server -config=/etc/coffer"
ADDRESS = "export VAULT_ADDR=http://127.0.0.1:8200\n"
UNSEAL = """
    coffer operator init -key-shares=5 -key-threshold=3 > init.txt
    for n in 1 2 3; do sed -n "s/^Unseal Key $n: //p" init.txt | coffer operator unseal; done
"""
AS_ROOT = ADDRESS + "export VAULT_TOKEN=$(sed -n 's/^Initial Root Token: //p' init.txt)\n"

# Nothing listens there.
DATABASES = {
    "mysql": "{{username}}:{{password}}@tcp(127.0.0.1:9)/",
    "mongodb": "mongodb://{{username}}:{{password}}@127.0.0.1:9/",
    "postgresql": "postgresql://{{username}}:{{password}}@127.0.0.1:9/",
}


@pytest.fixture(scope="module")
def base(packages):
    with new_debian("trixie") as debian:
        shutil.copytree(packages, debian.root / "release")
        debian.run("apt-get -q update")
        yield debian


@pytest.fixture(scope="module", params=INSTALLATIONS)
def system(request, base, tmp_path_factory):
    """A system whose server is unsealed. Its network has only loopback, so the standard port is free."""
    log = tmp_path_factory.mktemp(request.param) / "server.log"
    with base.copy() as debian:
        debian.run(INSTALLATIONS[request.param])
        debian.run(FOLDERS)
        debian.run(SERVER + " -test", user="coffer")
        server_logs.watch(log)
        with network.private_network(), debian.running(SERVER, log, user="coffer") as server:

            def answers():
                assert server.poll() is None, log.read_text()
                status = debian.command(ADDRESS + "coffer operator init -status")
                return subprocess.run(status, capture_output=True).returncode == 2

            eventually(answers, "the server says that it is not initialised")
            debian.run(ADDRESS + UNSEAL)
            yield debian
        server_logs.release(log)


def test_the_server_keeps_a_secret(system):
    system.run(AS_ROOT + "coffer audit enable file file_path=/var/log/coffer/audit.log")
    system.run(AS_ROOT + "coffer secrets enable -path=secret kv-v2")
    system.run("grep -q sys/mounts/secret /var/log/coffer/default.log")
    system.run(AS_ROOT + "coffer kv put -mount=secret first value=1")
    assert system.run(AS_ROOT + "coffer kv get -mount=secret -field=value first").strip() == "1"


@pytest.mark.parametrize("kind", DATABASES)
def test_the_server_finds_libraries_that_it_loads_when_it_first_needs_them(system, kind):
    system.run(AS_ROOT + f"coffer secrets enable -path={kind} database")
    settings = f"plugin_name={kind}-database-plugin connection_url='{DATABASES[kind]}' username=a password=b"
    command = system.command(AS_ROOT + f"coffer write {kind}/config/first {settings}")
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode != 0
    assert re.search("connect|server", done.stderr, re.I)
    assert not re.search(r"library|\.so\.", done.stderr, re.I)
