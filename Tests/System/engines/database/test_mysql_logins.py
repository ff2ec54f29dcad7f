"""The ways to log in that libmariadb loads from disk."""

import os
import re
from pathlib import Path

import pytest

from harness.databases import MariaDB
from harness.programs import Missing

from ..api import API

pytestmark = pytest.mark.long


def test_they_come_from_the_release_of_the_library(servers, request):
    if os.geteuid() != 0:
        raise Missing("only root can see which files a server has loaded")
    database = MariaDB()
    request.addfinalizer(database.remove)
    database.run("sql", "INSTALL SONAME 'auth_ed25519'")
    database.run("sql", "CREATE USER ada@'%' IDENTIFIED VIA ed25519 USING PASSWORD('right')")
    server = servers.start(dev=True)
    api = API(server)
    api.write("sys/mounts/db", type="database")
    api.write("db/config/first", **database.configuration(), username="ada", password="right")

    loaded = {Path(file) for file in re.findall(r"/.*", Path(f"/proc/{server.process.pid}/maps").read_text())}
    (library,) = (file for file in loaded if file.name.startswith("libmariadb.so"))
    assert library.parent / "libmariadb3/plugin/client_ed25519.so" in loaded
