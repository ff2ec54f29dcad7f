"""The image for arm64 under emulation: its files, and the story without pods with its program and libraries.

Emulation shows no faults of memory order, because it keeps the stricter order of this machine.
"""

import json
import os
import shlex
import subprocess
import sys

import pytest

from harness.paths import ROOT
from harness.programs import find
from harness.waiting import HANG_LIMIT

from ..commands import output_of
from ..hardening import assert_is_hardened
from .image import SIZE_LIMIT, Image

# The first test waits for the compiler.
pytestmark = [pytest.mark.long, pytest.mark.timeout(2 * 3600)]

AARCH64 = 183  # e_machine in the ELF header
# What the entrypoint and Helm charts use of BusyBox.
COMMANDS = {
    "awk",
    "cat",
    "chown",
    "cp",
    "env",
    "grep",
    "head",
    "id",
    "ip",
    "kill",
    "pidof",
    "sed",
    "sh",
    "sleep",
    "stat",
}


@pytest.fixture(scope="module")
def image():
    find("qemu-aarch64")
    output_of("make", "-C", ROOT, "image", "ARCH=arm64")
    return Image(ROOT / ".build/image-arm64")


@pytest.fixture(scope="module")
def root(image, tmp_path_factory):
    folder = tmp_path_factory.mktemp("arm64")
    subprocess.run(["tar", "-xz", "-C", folder], input=image.packed_layer, check=True)
    return folder


@pytest.fixture(scope="module")
def elf_headers(root):
    headers = {}
    for path in sorted(root.rglob("*")):
        if path.is_file() and not path.is_symlink():
            with path.open("rb") as file:
                headers[path] = file.read(20)
    return {path: header for path, header in headers.items() if header.startswith(b"\x7fELF")}


def emulated(root, program):
    """The command for a program of the image. It finds no libraries for arm64 but those of the image."""
    return ["qemu-aarch64", "-L", str(root), str(root / program)]


def run(root, program, *arguments):
    return output_of(*emulated(root, program), *arguments, timeout=HANG_LIMIT)


def test_the_image_is_small(image):
    assert image.archive.stat().st_size < SIZE_LIMIT


def test_everything_is_for_arm64(image, root, elf_headers):
    assert image.config["architecture"] == "arm64"
    assert root / "usr/bin/coffer" in elf_headers
    for path, header in elf_headers.items():
        assert int.from_bytes(header[18:], "little") == AARCH64, path


def test_the_program_is_hardened(root):
    assert_is_hardened(root / "usr/bin/coffer")


def test_the_libraries_are_complete(root, elf_headers):
    for path in elf_headers:
        if ".so" in path.name and not path.name.startswith("ld-linux"):
            assert "not found" not in run(root, "lib/ld-linux-aarch64.so.1", "--list", path), path


def test_the_sbom_names_openssl_for_arm64(root):
    parts = json.loads((root / "usr/share/doc/coffer/sbom.cdx.json").read_text())["components"]
    assert any("/libssl3" in part["purl"] and "arch=arm64" in part["purl"] for part in parts)


def test_the_entrypoint_has_its_programs(root):
    run(root, "usr/bin/dumb-init", "--version")
    run(root, "usr/bin/setpriv", "--version")
    run(root, "usr/bin/sh", "-n", root / "usr/local/bin/docker-entrypoint.sh")
    links = {path.name for path in (root / "usr/bin").iterdir() if path.is_symlink() and os.readlink(path) == "busybox"}
    assert links & set(run(root, "usr/bin/busybox", "--list").split()) >= COMMANDS


def test_the_story_holds_without_pods(root, tmp_path):
    """Pods cannot run an image for arm64 here."""
    program = tmp_path / "coffer"
    program.write_text(f'#!/bin/sh\nexec {shlex.join(emulated(root, "usr/bin/coffer"))} "$@"\n')
    program.chmod(0o755)
    story = ROOT / "Tests/System/kubernetes/story"
    output_of(sys.executable, "-m", "pytest", story, "--bin", program, "-k", "not cluster")
