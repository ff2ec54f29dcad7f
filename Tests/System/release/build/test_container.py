"""The stages of the Containerfile. Debian's buildah runs it, on a base from debootstrap with our Python."""

import json
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

import pytest

from harness.paths import ROOT
from harness.programs import find

from ..commands import output_of, readelf
from ..debian import new_debian
from .checkout import copy_checkout

# The first test waits for the downloads and the compiler.
pytestmark = [pytest.mark.long, pytest.mark.timeout(2 * 3600)]

BASE = "localhost/python:trixie"


class Buildah:
    """With a storage of its own. It needs no container runtime, and uses this machine's network."""

    def __init__(self, folder):
        self.folder = folder

    def __call__(self, *words):
        storage = [f"--root={self.folder}/storage", f"--runroot={self.folder}/run", "--storage-driver=overlay"]
        environment = os.environ | {"BUILDAH_ISOLATION": "chroot"}
        return output_of(find("buildah"), *storage, *words, env=environment).strip()

    def build(self, *options):
        self("build", "--layers", "--pull-never", f"--build-arg=BASE={BASE}", *options, self.folder / "coffer")


@pytest.fixture(scope="module")
def buildah():
    with tempfile.TemporaryDirectory(prefix="coffer-buildah-", dir="/var/tmp") as folder:
        run = Buildah(Path(folder))
        with new_debian("trixie") as debian:
            shutil.copytree(sys.base_prefix, debian.root / "usr/local", symlinks=True, dirs_exist_ok=True)
            base = run("from", "scratch")
            run("copy", base, debian.root, "/")
            run("commit", "--rm", base, BASE)
        output_of("git", "clone", "--no-checkout", ROOT.as_uri(), run.folder / "coffer")
        copy_checkout(run.folder / "coffer")
        output_of("git", "-C", run.folder / "coffer", "reset")
        try:
            yield run
        finally:
            run("rm", "--all")
            # The overlay driver leaves its folder mounted on itself.
            if f"{folder}/storage/overlay " in Path("/proc/mounts").read_text():
                output_of("umount", run.folder / "storage/overlay")


@pytest.fixture(scope="module")
def image(buildah):
    """The stage for contributors does not need the optimised build, so its tests do not wait for this."""
    buildah.build("--tag=localhost/coffer")
    return "localhost/coffer"


def test_the_image_has_the_settings_of_make_image(buildah, image):
    settings = json.loads(buildah("inspect", "--type=image", image))["OCIv1"]["config"]
    settings["Labels"].pop("io.buildah.version", None)
    assert settings == json.loads((ROOT / "Deploy/Image/config.json").read_text())


def test_the_image_runs_the_program_as_its_user(buildah, image):
    container = buildah("from", "--pull-never", image)
    assert "(Coffer)" in buildah("run", container, "--", "dumb-init", "docker-entrypoint.sh", "version")
    owners = buildah("run", container, "--", "stat", "-c", "%u:%g", "/vault/data", "/vault/file", "/home/vault")
    assert owners.split() == ["100:1000"] * 3
    assert buildah("run", container, "--", "stat", "-c", "%a", "/tmp") == "1777"


def test_the_static_file_is_exported_and_names_its_commit(buildah, tmp_path):
    buildah.build("--target=binary", f"--output={tmp_path}")
    assert [path.name for path in tmp_path.iterdir()] == ["coffer"]
    assert "INTERP" not in readelf("--program-headers", tmp_path / "coffer")
    commit = output_of(buildah.folder / "coffer/Scripts/commit").strip()
    assert output_of(tmp_path / "coffer", "version").endswith(f", commit {commit}\n" if commit else "(Coffer)\n")


@pytest.mark.parametrize("selected", ["KVEngineTests", "kv2/"])
def test_the_stage_for_contributors_runs_tests(buildah, selected):
    buildah.build("--target=dev", "--tag=localhost/coffer-dev")
    container = buildah("from", "--pull-never", "localhost/coffer-dev")
    cache = buildah.folder / "quick-build"
    cache.mkdir(exist_ok=True)
    volumes = [f"--volume={buildah.folder}/coffer:/coffer", f"--volume={cache}:/root/.cache/coffer/quick-build"]
    printed = buildah("run", *volumes, container, "--", "make", "test", f"FILTER={selected}")
    assert "Installing from Debian" not in printed
    assert re.search(r"^[1-9]\d* passed, 0 failed, 0 skipped$", printed, re.M)
