"""The check with which the program starts notices whether the empty normalisation tables are in effect."""

import subprocess

import pytest

from harness.paths import ROOT
from harness.programs import find

from ..commands import output_of

TOOLCHAIN = ROOT / "Scripts/toolchain"
CHECK = ROOT / "Sources/Base/Primitives/Strings/StringRuntime.swift"
FORMS = ROOT / "Tests/Unit/Base/Primitives/Strings/ComparisonForms.swift"
TABLES = ROOT / "Sources/CLibraries/CEmptyNormalization/EmptyNormalization.c"
STARTS = 'StringRuntime.requireByteComparison()\nprint("runs")\n'
COUNTS = """
StringRuntime.requireByteComparison()
let forms = StringRuntime.equivalentPairs.flatMap { ComparisonForms.thatCallEqual($0, $1) }
let scalars = (0...0x10FFFF as ClosedRange<UInt32>).compactMap(Unicode.Scalar.init).map(String.init)
print(forms, Set(scalars).count == scalars.count, zip(scalars, scalars.dropFirst()).allSatisfy(<))
"""


def build(folder, main, *options, target=(), has_tables=True):
    (folder / "main.swift").write_text(main)
    inputs = [folder / "main.swift", CHECK]
    if has_tables:
        output_of(TOOLCHAIN, "clang", *target, "-std=gnu2x", "-ffreestanding", "-c", TABLES, "-o", folder / "tables.o")
        inputs.append(folder / "tables.o")
    output_of(TOOLCHAIN, "swiftc", "-package-name", "coffer", *target, *options, *inputs, "-o", folder / "small")
    return folder / "small"


def test_a_program_with_the_tables_runs(tmp_path):
    assert output_of(build(tmp_path, STARTS, "-O", "-static-stdlib")) == "runs\n"


@pytest.mark.parametrize(
    ("options", "has_tables"), [(["-static-stdlib"], False), ([], True)], ids=["no tables", "shared runtime"]
)
def test_a_program_that_normalises_refuses_to_run(tmp_path, options, has_tables):
    program = build(tmp_path, STARTS, "-O", *options, has_tables=has_tables)
    done = subprocess.run([program], capture_output=True, text=True)
    assert (done.returncode, done.stdout) == (1, "")
    assert "takes different names for the same one" in done.stderr


@pytest.mark.long
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("optimisation", ["-O", "-Onone"])
def test_names_compare_as_bytes_on_arm64(tmp_path, optimisation):
    emulator = find("qemu-aarch64")
    system = output_of(ROOT / "Scripts/sysroot", "arm64").strip()
    options = ["-sdk", system, "-resource-dir", f"{system}/usr/libexec/swift/lib/swift_static", "-static-stdlib"]
    options += ["-Xclang-linker", "--no-default-config", optimisation, FORMS]
    program = build(tmp_path, COUNTS, *options, target=("-target", "aarch64-unknown-linux-gnu"))
    assert output_of(emulator, "-L", system, program) == "[] true true\n"
