"""The static file refuses PKCS #11, PGP and Kerberos, says where to get them, and goes on serving."""

import contextlib
import re
import subprocess
from pathlib import Path

import pytest

from engines.api import API
from engines.database.lab import connection
from harness.databases import MongoDB
from harness.paths import ROOT
from harness.programs import Missing
from harness.waiting import HANG_LIMIT

pytestmark = [pytest.mark.long, pytest.mark.timeout(900)]

SOFTHSM = Path("/usr/lib/softhsm/libsofthsm2.so")


def assert_advises(text):
    assert "static build of Coffer" in text
    assert "container image and the package coffer" in text


@pytest.fixture
def api(static_servers):
    api = API(static_servers.start(dev=True))
    api.write("sys/mounts/db", type="database")
    yield api
    api.ask("GET", "sys/health")


def refusal(api, path, body):
    return api.ask("POST", path, body, expected=(400,)).json["errors"][0]


@pytest.mark.parametrize("flags", [[], ["-test"]])
def test_a_server_with_a_pkcs11_seal_does_not_start(static_servers, flags):
    if not SOFTHSM.exists():
        raise Missing("SoftHSM is missing")
    seal = f'seal "pkcs11" {{\n lib = "{SOFTHSM}"\n token_label = "a"\n pin = "1234"\n key_label = "b"\n}}'
    server = static_servers.prepare(seal=seal)
    command = [server.binary, "server", f"-config={server.folder}/server.hcl", *flags]
    done = subprocess.run(command, capture_output=True, text=True, timeout=HANG_LIMIT)
    assert done.returncode == 1
    assert_advises(done.stdout + done.stderr)


def test_pgp_keys_are_refused_before_anything_changes(api):
    # A key with which Debian signs its packages, without the lines around it.
    armored = (ROOT / "Scripts/Debian/debian-13-keys.asc").read_text()
    key = "".join(re.search(r"\n\n([^-]*?)\n=", armored)[1].split())
    text = refusal(api, "sys/generate-root/attempt", {"pgp_key": key})
    assert_advises(text)
    assert "librnp0" not in text
    assert api.ask("GET", "sys/generate-root/attempt").json["started"] is False


def test_postgresql_with_encryption_by_kerberos(api, postgresql):
    assert_advises(refusal(api, "db/config/first", connection(postgresql.port, "?gssencmode=require")))


def test_postgresql_that_asks_for_kerberos(api, postgresql):
    rules = Path(postgresql.data, "pg_hba.conf")
    rules.write_text("host all ada 127.0.0.1/32 gss\n" + rules.read_text())
    postgresql.restart()
    assert_advises(refusal(api, "db/config/first", connection(postgresql.port, username="ada")))
    api.write("db/config/first", **connection(postgresql.port))


def test_mongodb_with_kerberos(api):
    with contextlib.ExitStack() as stack:
        database = MongoDB()
        stack.callback(database.remove)
        url = f"mongodb://{{{{username}}}}@127.0.0.1:{database.port}/?authMechanism=GSSAPI"
        settings = {**database.configuration(), "username": "admin", "password": "admin-pw"}
        assert_advises(refusal(api, "db/config/first", {**settings, "connection_url": url}))
        api.write("db/config/first", **settings)


def test_a_host_name_that_is_not_ascii_is_an_error(static, private_network):
    done = subprocess.run([static, "status", "-address=http://bücher.test:8200"], capture_output=True, text=True)
    assert done.returncode == 1
    assert "bücher" in done.stderr
