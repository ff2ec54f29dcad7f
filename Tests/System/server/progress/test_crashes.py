"""A crash leaves a report in the log."""

import ctypes
import json
import re
import signal
import subprocess
from datetime import UTC, datetime
from pathlib import Path

import pytest

from harness.client import Client
from harness.paths import ROOT
from harness.programs import find
from harness.waiting import HANG_LIMIT

pytestmark = [pytest.mark.independent, pytest.mark.optimised, pytest.mark.logs("the server has crashed")]


def crash(server, number):
    """Signals the main thread. With kill(2), the kernel may choose any thread, and so any stack."""
    assert ctypes.CDLL(None).tgkill(server.process.pid, server.process.pid, number) == 0
    assert server.process.wait(HANG_LIMIT) == -number


@pytest.mark.parametrize("number", [signal.SIGILL, signal.SIGSEGV, signal.SIGABRT])
def test_the_report_has_version_signal_and_addresses(servers, tmp_path, number):
    server = servers.start(extra=f'log_format = "json"\nlog_file = "{tmp_path}/coffer.log"')
    version = Client(server).request("GET", "sys/health")["version"]
    crash(server, number)
    lines = (tmp_path / "coffer.log").read_text().splitlines()[-2:]
    assert lines == server.log_tail(2).splitlines()
    first, second = map(json.loads, lines)
    assert first["version"].startswith(version) and first["signal"] == number.name
    written = datetime.strptime(first["@timestamp"], "%Y-%m-%dT%H:%M:%S.%f%z")
    assert abs((datetime.now(UTC) - written).total_seconds()) < 300
    assert re.fullmatch(r"0x[0-9a-f]+( 0x[0-9a-f]+){3,}", second["addresses"])


def test_the_addresses_name_the_programs_functions(servers):
    """The manual's recipe. Only the optimised program has line tables, but both have symbols."""
    server = servers.start()
    crash(server, signal.SIGILL)
    addresses = re.search(r'the stack of the crash: version="[^"]+" addresses="([^"]+)"', server.log_tail(1))[1]
    find("addr2line")
    page = Path(ROOT, "docs/reference/subjects/diagnostics.md").read_text()
    command = re.search(r"^ +(addr2line .*?) \S+\.debug ", page, re.M)[1]
    frames = subprocess.check_output([*command.split(), server.binary, *addresses.split()], text=True)
    assert "ServerProcess" in frames
