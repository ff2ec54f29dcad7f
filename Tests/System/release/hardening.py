"""The mitigations that SECURITY.md promises for each program."""

import re

from .commands import readelf


def assert_is_hardened(program):
    __tracebackhide__ = True
    headers = readelf("--program-headers", "--dynamic", program)
    assert "Position-Independent Executable" in headers
    assert re.search(r"\(FLAGS_1\).*\bNOW\b", headers)
    assert re.search(r"GNU_STACK .* RW +0", headers)
    assert "RWE" not in headers
    relro = re.search(r"GNU_RELRO +\S+ (\S+) \S+ \S+ (\S+)", headers)
    assert relro, f"{program} has no RELRO"
    start, size = (int(number, 16) for number in relro.groups())
    # The loader protects whole pages only.
    end = (start + size) // 4096 * 4096
    tables = re.findall(r" \.got(?:\.plt)? +PROGBITS +(\S+) \S+ (\S+)", readelf("--sections", program))
    assert tables
    for address, length in tables:
        assert start <= int(address, 16) <= end - int(length, 16), "a table of addresses stays writable"
