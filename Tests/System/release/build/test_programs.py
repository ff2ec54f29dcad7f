"""What is installed for each task, and what happens on a machine where that is not possible."""

import os
import re
import shutil
import subprocess

import pytest

from harness.paths import ROOT

from ..commands import output_of


@pytest.fixture
def other_system(tmp_path):
    """The environment of a machine without apt, dpkg, sudo and micromamba."""
    for program in ("awk", "bash", "cat", "dirname", "env", "grep", "mkdir", "realpath", "rm", "sort", "xargs"):
        (tmp_path / program).symlink_to(shutil.which(program))
    return {"PATH": str(tmp_path), "HOME": str(tmp_path)}


def install(environment, *groups):
    return subprocess.run([ROOT / "Scripts/test-programs", *groups], env=environment, capture_output=True, text=True)


def add_program(folder, name, script):
    (folder / name).write_text(f"#!/bin/bash\n{script}\n")
    (folder / name).chmod(0o755)


def lacking(done):
    assert done.returncode == 0, done.stderr
    return set(re.search("these Debian packages: (.*)", done.stderr)[1].split())


def test_tests_need_no_package_manager(other_system):
    assert "gpg" in lacking(install(other_system, "lint", "core"))


def test_each_suite_asks_only_for_its_own_packages(other_system):
    core, extended = (lacking(install(other_system, group)) for group in ("core", "extended"))
    assert core < extended
    assert {"containerd", "mariadb-server", "rabbitmq-server"} <= extended - core


def test_a_user_without_root_is_told_what_is_missing(other_system, tmp_path):
    add_program(tmp_path, "id", "echo 1000")
    add_program(tmp_path, "sudo", "exit 1")
    add_program(tmp_path, "apt-get", "exit 100")
    done = install(other_system, "core")
    assert "postgresql" in lacking(done) and "needs root or sudo" in done.stderr


def test_an_unknown_package_does_not_keep_the_others_out(other_system, tmp_path):
    add_program(tmp_path, "id", "echo 0")
    add_program(tmp_path, "systemctl", "")
    add_program(tmp_path, "apt-cache", "echo promtool")
    add_program(tmp_path, "apt-get", '[[ $* != *chromium-headless-shell* ]] || exit 100; echo "$@" > ~/last')
    assert lacking(install(other_system, "core")) == {"chromium-headless-shell"}
    last = (tmp_path / "last").read_text().split()
    assert {"install", "postgresql", "softhsm2"} <= set(last) and "--simulate" not in last


LANGUAGES = [
    ("go", "go1.26.8", "go1.27.0", "Go 1.27"),
    ("node", "v24.11.0", "v100.0.1", "Node.js 26"),
    ("java", "openjdk 17.0.16 2025-07-15", "openjdk 25 2025-09-16", "Java 25"),
    ("mvn", "Apache Maven 3.9.16", "Apache Maven 3.10.3 (4234abdc)", "Maven 3.10"),
]


@pytest.mark.parametrize(("program", "old", "recent", "wanted"), LANGUAGES, ids=[each[0] for each in LANGUAGES])
def test_an_old_language_counts_as_missing(other_system, tmp_path, program, old, recent, wanted):
    def look_up(version):
        add_program(tmp_path, program, f"echo '{version}'")
        done = subprocess.run([ROOT / "Scripts/language", program], env=other_system, capture_output=True, text=True)
        return done.returncode, done.stdout + done.stderr

    assert look_up(old) == (1, f"{wanted} is missing\n")
    assert look_up(recent) == (0, f"{tmp_path}\n")


def test_an_old_language_comes_from_conda_forge_or_is_named(other_system, tmp_path):
    add_program(tmp_path, "go", "echo go1.26.8")
    assert "Go 1.27 is missing. Install it" in install(other_system, "core").stderr

    add_program(tmp_path, "recent-go", "echo go1.27.1")
    (tmp_path / "cp").symlink_to(shutil.which("cp"))
    add_program(tmp_path, "micromamba", 'mkdir -p "$6/bin"; [[ $* != *go-nocgo=1.27 ]] || cp ~/recent-go "$6/bin/go"')
    assert "Go" not in install(other_system, "core").stderr
    assert output_of(ROOT / "Scripts/language", "go", env=other_system) == f"{tmp_path}/.cache/coffer/programs/go/bin\n"


def test_a_missing_python_is_one_line(other_system, tmp_path):
    shutil.copytree(ROOT / "Scripts", tmp_path / "checkout/Scripts")
    shutil.copy(ROOT / ".python-version", tmp_path / "checkout")
    (tmp_path / "cmp").symlink_to(shutil.which("cmp"))
    script = tmp_path / "checkout/Scripts/test-programs"
    done = subprocess.run([script, "python"], env=other_system, capture_output=True, text=True)
    assert done.returncode == 1 and re.fullmatch(r"Python 3\.\d+ is missing\. Install it.*\n", done.stderr)


def test_an_installed_swift_is_used_only_on_request(tmp_path):
    add_program(tmp_path, "swift", "echo Swift version 6.3.1")

    def version(choice):
        settings = [f"PATH={tmp_path}:{os.environ['PATH']}", f"COFFER_TOOLCHAIN={choice}"]
        return output_of("env", *settings, ROOT / "Scripts/toolchain", "swift", "--version")

    assert "version 6.0.3" in version("")
    assert "version 6.3.1" in version("own")


def test_a_program_on_the_path_is_not_installed(other_system, tmp_path):
    (tmp_path / "jq").touch(0o755)
    done = install(other_system, "publish")
    assert done.returncode == 1
    assert done.stderr.endswith("these Debian packages: skopeo\n")


@pytest.mark.parametrize("words", [["check"], ["lint"], ["format"], ["test", "FILTER=KVEngineTests"]], ids=" ".join)
def test_a_small_target_asks_for_no_server(words):
    commands = output_of("make", "--dry-run", "--no-print-directory", *words, cwd=ROOT).splitlines()
    groups = {group for line in commands if line.startswith("Scripts/test-programs") for group in line.split()[1:]}
    assert groups == ({"python"} if "test" in words else {"python", "lint"})


@pytest.mark.parametrize("target", ["run", "build"])
def test_the_program_needs_none_of_the_languages_of_the_tests(target):
    assert "test-programs" not in output_of("make", "--dry-run", target, cwd=ROOT)
