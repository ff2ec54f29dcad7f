"""The build that checkouts share never gives a stale result. A small package stands for Coffer."""

import os
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.paths import ROOT

from ..commands import output_of

pytestmark = pytest.mark.long

MANIFEST = """// swift-tools-version:6.0
import PackageDescription
let package = Package(name: "coffer", targets: [
  .target(name: "CNumber", path: "Sources/CLibraries/CNumber"),
  .target(name: "Other"),
  .executableTarget(name: "coffer", dependencies: ["CNumber", "Other"],
    linkerSettings: [.unsafeFlags(["-static-stdlib"])]),
])
"""
MAIN, WORD = "Sources/coffer/main.swift", "Sources/coffer/Word.swift"
HEADER = "Sources/CLibraries/CNumber/include/CNumber.h"
FILES = {
    "Package.swift": MANIFEST,
    MAIN: 'import CNumber\n#if FLAG\nprint("flag")\n#endif\nprint(word, NUMBER)\n',
    WORD: 'let word = "one \\(#fileID)"\n',
    HEADER: "#define NUMBER 1\n",
    "Sources/CLibraries/CNumber/empty.c": "\n",
    "Sources/Other/Other.swift": "public typealias Other = Int\n",
}
FIRST = "one coffer/Word.swift 1\n"


class Clone:
    def __init__(self, folder, cache):
        self.folder, self.cache = folder, cache
        shutil.copytree(ROOT / "Scripts", folder / "Scripts")
        for name, text in FILES.items():
            self.write(name, text)

    def write(self, name, text):
        """All files have the same time, so that only their content tells."""
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        os.utime(path, (1e9, 1e9))

    def build(self, *options):
        command = [self.folder / "Scripts/quick-build", "--product", "coffer", *options]
        environment = os.environ | {"COFFER_BUILD_CACHE": str(self.cache)}
        return subprocess.run(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def result(self, *options):
        """What the program prints. `log` then has the output of the build."""
        done = self.build(*options)
        assert done.returncode == 0, done.stdout
        self.log = done.stdout
        return output_of(self.folder / ".build/quick/release/coffer")


@pytest.fixture(scope="module")
def cache(tmp_path_factory):
    """Each test finds it as the one before has left it."""
    folder = tmp_path_factory.mktemp("cache")
    assert Clone(tmp_path_factory.mktemp("first"), folder).result() == FIRST
    return folder


@pytest.fixture
def clone(cache, tmp_path):
    return Clone(tmp_path / "a clone", cache)


def test_another_clone_compiles_only_what_differs(clone):
    assert clone.result() == FIRST
    assert clone.log == "", "the package manager has run"
    clone.write(WORD, FILES[WORD].replace("one", "two"))
    assert clone.result() == "two coffer/Word.swift 1\n"
    assert "Compiling coffer" in clone.log and "Compiling Other" not in clone.log


def test_a_renamed_file_is_compiled_once_under_its_new_name(clone):
    (clone.folder / WORD).rename(clone.folder / "Sources/coffer/New name.swift")
    assert clone.result() == "one coffer/New name.swift 1\n"


def test_a_deleted_file_is_missed_and_the_error_names_the_clone(clone):
    (clone.folder / WORD).unlink()
    done = clone.build()
    assert done.returncode != 0
    assert f"{clone.folder / MAIN}:5:7: error: cannot find 'word'" in done.stdout
    assert not (clone.folder / ".build/quick/release/coffer").exists()


def test_a_flag_applies_as_long_as_it_is_given(clone):
    assert clone.result("-Xswiftc", "-DFLAG") == "flag\n" + FIRST
    assert clone.result() == FIRST


def test_a_header_that_only_swift_reads_takes_effect(clone):
    assert clone.result() == FIRST
    clone.write(HEADER, "#define NUMBER 2\n")
    assert clone.result() == "one coffer/Word.swift 2\n"


def test_two_clones_at_once_get_their_own_programs(cache, tmp_path):
    clones = [Clone(tmp_path / word, cache) for word in ("left", "right")]
    for each in clones:
        each.write(WORD, f'let word = "{each.folder.name}"\n')
    with ThreadPoolExecutor() as pool:
        assert list(pool.map(Clone.result, clones)) == ["left 1\n", "right 1\n"]


def test_a_removed_module_cannot_be_imported(clone):
    shutil.rmtree(clone.folder / "Sources/Other")
    clone.write("Package.swift", MANIFEST.replace('.target(name: "Other"),', "").replace(', "Other"', ""))
    clone.write(MAIN, "import Other\nprint(Other())\n")
    done = clone.build()
    assert done.returncode != 0
    assert "no such module 'Other'" in done.stdout


def test_another_compiler_gets_no_old_objects(clone, cache):
    (cache / "compiler").write_text("an earlier one\n")
    (cache / "coffer/.build/old").touch()
    assert clone.result() == FIRST
    assert not (cache / "coffer/.build/old").exists()


def test_the_optimised_build_is_shared_unless_that_is_turned_off(cache, tmp_path):
    def build(clone, setting):
        log = output_of("env", f"COFFER_BUILD_CACHE={setting}", clone.folder / "Scripts/optimised-build")
        return "Compiling Other" in log, output_of(clone.folder / ".build/release/coffer").split()[0]

    first, second = (Clone(tmp_path / name, cache) for name in ("first", "second"))
    second.write(WORD, 'let word = "two"\n')
    assert build(first, cache) == (True, "one")
    assert build(second, cache) == (False, "two")
    second.write(WORD, 'let word = "three"\n')
    assert build(second, "off") == (True, "three")


def test_a_mistyped_off_is_not_taken_for_a_folder(tmp_path):
    done = Clone(tmp_path, "OFF").build()
    assert done.returncode == 1 and "COFFER_BUILD_CACHE must be" in done.stdout
    assert not (tmp_path / "OFF").exists()


def test_it_can_be_turned_off(tmp_path):
    clone = Clone(tmp_path, "off")
    assert clone.result() == FIRST
    assert (tmp_path / ".build/quick/release/Other.build").is_dir()
    assert not (tmp_path / "off").exists()
