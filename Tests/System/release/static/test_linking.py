"""What the linker made, and whether the lists in Scripts/Release/Static are still true."""

import filecmp
import re
from pathlib import Path

import pytest

from harness.other_checkout import other_checkout
from harness.paths import ROOT, cache

from ..commands import output_of, readelf
from ..hardening import assert_is_hardened

STATIC = ROOT / "Scripts/Release/Static"
LIBRARY = re.compile(r'"(lib[\w.+-]+\.so\.[\d.]*\d)"')


def test_each_library_that_coffer_loads_is_in_the_table_or_refused():
    loaders = {
        path: text for path in (ROOT / "Sources/CLibraries").glob("*/*.c") if "dlopen(" in (text := path.read_text())
    }
    linked = set(re.search(r"CLibraries/\{(.*?)\}", (STATIC / "link").read_text())[1].split(","))
    assert {path.parent.name for path in loaders} - linked == {"CPKCS11", "CRNP"}
    names = {name for path, text in loaders.items() if path.parent.name in linked for name in LIBRARY.findall(text)}
    assert names == set(LIBRARY.findall((STATIC / "dlopen.c").read_text()))


@pytest.mark.long
def test_the_file_needs_no_loader_and_names_no_folder_of_the_build(static):
    headers = readelf("--program-headers", "--dynamic", static)
    assert not re.search(r"INTERP|\((NEEDED|RPATH|RUNPATH)\)", headers)
    content = static.read_bytes()
    assert [folder for folder in (cache(), ROOT, static.parent) if bytes(folder) + b"/" in content] == []
    assert not re.search(r"\.swift_modhash|\.debug_|\.symtab", readelf("--sections", static))


@pytest.mark.long
def test_the_file_is_hardened(static):
    assert_is_hardened(static)


@pytest.mark.long
@pytest.mark.timeout(900)
def test_linking_in_another_checkout_gives_the_same_bytes(static, binary):
    with other_checkout() as (checkout, settings):
        output_of(
            Path(checkout, "Scripts/Release/Static/link"), Path(binary).parent, Path(checkout, "second"), **settings
        )
        assert filecmp.cmp(static, Path(checkout, "second"), shallow=False)


@pytest.mark.long
def test_the_stubs_are_those_that_the_archives_ask_for(static):
    """The linker fails if one is missing. This finds those that are left over, or that hide a real function."""
    stubs = set(re.findall(r"\b(?:ZERO|FAILS|UNAVAILABLE)\((\w+)\)", (STATIC / "absent.c").read_text())) - {"name"}
    archives = set(re.findall(r"(/\S+\.a)\(", Path(f"{static}.map").read_text()))
    symbols = re.findall(r" (?:GLOBAL|WEAK) +\w+ +(\w+) (\w+)$", readelf("--syms", *archives), re.M)
    assert stubs
    assert stubs - {name for section, name in symbols if section == "UND"} == set()
    assert stubs & {name for section, name in symbols if section != "UND"} == set()
