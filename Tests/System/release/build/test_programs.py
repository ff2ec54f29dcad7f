"""Small tasks need no root, no package manager and no server."""

import shutil
import subprocess

import pytest

from harness.paths import ROOT

from ..commands import output_of


@pytest.fixture
def other_system(tmp_path):
    """The environment of a machine without apt, dpkg, sudo and micromamba."""
    for program in ("bash", "cat", "dirname", "realpath"):
        (tmp_path / program).symlink_to(shutil.which(program))
    return {"PATH": str(tmp_path), "HOME": str(tmp_path)}


def install(environment, *groups):
    return subprocess.run([ROOT / "Scripts/test-programs", *groups], env=environment, capture_output=True, text=True)


def test_lint_and_unit_tests_need_no_package_manager(other_system):
    done = install(other_system, "lint", "unit")
    assert done.returncode == 0, done.stderr
    assert "gpg is not on PATH" in done.stderr


def test_a_program_on_the_path_is_not_installed(other_system, tmp_path):
    (tmp_path / "jq").touch(0o755)
    done = install(other_system, "publish")
    assert done.returncode == 1
    assert done.stderr.endswith("these Debian packages: skopeo\n")


@pytest.mark.parametrize("words", [["check"], ["lint"], ["format"], ["test", "FILTER=KVEngineTests"]], ids=" ".join)
def test_a_small_target_asks_for_no_server(words):
    commands = output_of("make", "--dry-run", "--no-print-directory", *words, cwd=ROOT).splitlines()
    groups = {group for line in commands if line.startswith("Scripts/test-programs") for group in line.split()[1:]}
    assert groups
    assert groups <= {"lint", "unit"}
