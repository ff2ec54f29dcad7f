"""The program that is handed out has no trace of the machine that built it."""

import filecmp
import platform
import re
import shutil
import subprocess

import pytest

from harness.paths import ROOT, cache

from ..commands import output_of, readelf
from ..hardening import assert_is_hardened

STRIP = ROOT / "Scripts/Release/strip-program"
LOADER = {"x86_64": "/lib64/ld-linux-x86-64.so.2", "aarch64": "/lib/ld-linux-aarch64.so.1"}[platform.machine()]
SMALL_PACKAGE = """// swift-tools-version:6.0
import PackageDescription
let package = Package(name: "coffer", targets: [.executableTarget(name: "coffer", path: "Sources")])
"""


def assert_runs_anywhere(program):
    headers = readelf("--program-headers", "--dynamic", program)
    assert f"[Requesting program interpreter: {LOADER}]" in headers
    assert not re.search(r"\((RPATH|RUNPATH)\)", headers)
    assert program.read_bytes().count(bytes(cache())) == 0


@pytest.fixture(scope="module")
def stripped(binary, tmp_path_factory):
    path = tmp_path_factory.mktemp("stripped") / "coffer"
    output_of(STRIP, binary, path)
    yield path
    path.unlink()


def test_a_stripped_program_names_the_standard_loader_and_not_the_cache(stripped):
    assert_runs_anywhere(stripped)


def test_a_stripped_program_keeps_its_mitigations(stripped):
    assert_is_hardened(stripped)


def test_the_linker_is_that_of_the_toolchain(binary):
    assert "Linker: LLD 17" in readelf("--string-dump=.comment", binary)


def test_stripping_again_changes_nothing(stripped, tmp_path):
    """The image and the package strip what Scripts/Release/dynamic-program has stripped."""
    output_of(STRIP, stripped, tmp_path / "again")
    assert filecmp.cmp(stripped, tmp_path / "again", shallow=False)


def test_the_checksums_of_the_compiler_are_removed(binary, stripped, tmp_path):
    """They depend on the folder of the build."""
    section = re.search(r"\.swift_modhash +PROGBITS +[0-9a-f]+ ([0-9a-f]+)", readelf("--sections", binary))
    other = tmp_path / "other-build"
    shutil.copyfile(binary, other)
    # A program that is stripped already has none to change.
    if section:
        with other.open("r+b") as file:
            file.seek(int(section[1], 16) + 40)
            file.write(b"another checksum")
    output_of(STRIP, other, other)
    assert filecmp.cmp(stripped, other, shallow=False)


def test_a_file_that_is_no_program_is_refused(tmp_path):
    done = subprocess.run([STRIP, ROOT / "LICENSE", tmp_path / "output"], capture_output=True, text=True)
    assert done.returncode == 1
    assert "is not a program for amd64 or arm64" in done.stderr


def test_a_release_is_linked_without_the_path_of_the_cache(tmp_path):
    """Removing the path afterwards would leave a gap of its length. A small package stands for Coffer."""
    shutil.copytree(ROOT / "Scripts", tmp_path / "Scripts")
    (tmp_path / "Package.swift").write_text(SMALL_PACKAGE)
    (tmp_path / "Sources").mkdir()
    (tmp_path / "Sources/main.swift").write_text('print("hello")\n')
    program = tmp_path / output_of(tmp_path / "Scripts/Release/dynamic-program").strip()
    assert_runs_anywhere(program)
    room = re.search(r"INTERP +\S+ \S+ \S+ (\S+)", readelf("--program-headers", program))[1]
    assert int(room, 16) == len(LOADER) + 1
    # patchelf overwrites a search path with this letter.
    assert "XXXXXXX" not in readelf("--string-dump=.dynstr", program)
