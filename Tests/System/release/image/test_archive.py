"""The image's archive, and the files in it."""

import filecmp
import gzip
import json
import re
from pathlib import Path

import pytest

from harness.other_checkout import other_checkout
from harness.paths import QUICK_BUILD, cache

from ..commands import readelf
from ..hardening import assert_is_hardened
from .image import SIZE_LIMIT, Image, blob_path, sha256

pytestmark = pytest.mark.xdist_group("image")

VAULT = (100, 1000)


def test_the_archive_is_complete(image):
    assert json.loads(image.files["oci-layout"]) == {"imageLayoutVersion": "1.0.0"}
    assert [sha256(gzip.decompress(image.packed_layer))] == image.config["rootfs"]["diff_ids"]


def test_the_manifest_for_docker_names_the_same_image(image):
    (docker,) = json.loads(image.files["manifest.json"])
    assert docker["Config"] == blob_path(image.manifest["config"])
    assert docker["Layers"] == [blob_path(layer) for layer in image.manifest["layers"]]
    assert docker["RepoTags"] == [image.descriptor["annotations"]["io.containerd.image.name"]]


def test_files_have_their_owners(image):
    with image.layer() as tar:
        for entry in tar:
            is_vaults = entry.name.split("/")[0] in ("vault", "openbao") or entry.name.startswith("home/vault")
            assert (entry.uid, entry.gid) == (VAULT if is_vaults else (0, 0)), entry.name
            assert not entry.mode & 0o6000, f"{entry.name} runs with its owner's rights"
            if entry.name != "tmp" and not entry.issym():
                assert not entry.mode & 0o022, f"{entry.name} can be changed by others"


def test_busybox_needs_no_library(image):
    """The chart runs it in the images of plugins, which have none."""
    headers = readelf("--program-headers", image.root / "usr/bin/busybox")
    assert "LOAD" in headers and "INTERP" not in headers


def test_the_same_program_gives_the_same_bytes(image, binary):
    with other_checkout() as (checkout, settings):
        other = Image.make(binary, checkout + "/image", checkout, **settings)
        assert filecmp.cmp(image.archive, other.archive, shallow=False)


def test_the_sbom_names_all_parts(image):
    packages = {}
    with image.layer() as tar:
        for entry in tar:
            if entry.name == "usr/share/doc/coffer/sbom.cdx.json":
                sbom = tar.extractfile(entry).read()
            elif entry.name.startswith("var/lib/dpkg/status.d/"):
                status = tar.extractfile(entry).read().decode()
                name, version = re.search(r"^Package: (\S+).*?^Version: (\S+)", status, re.S | re.M).groups()
                packages[name] = version
    assert sbom == (image.folder / "sbom.cdx.json").read_bytes()
    parts = {part["name"]: part["version"] for part in json.loads(sbom)["components"]}
    assert re.fullmatch(r"[0-9.]+", parts.pop("swift"))
    assert parts == packages
    for name in ("libc6", "libssl3", "libcurl4", "busybox", "dumb-init", "ca-certificates"):
        assert any(part.startswith(name) for part in parts), f"the SBOM lacks {name}"


@pytest.mark.optimised
def test_the_image_is_small(image, binary):
    """The limit is that of a release. The unoptimised program is 4.68 MB larger, when both are compressed."""
    for_tests = 4_680_000 if Path(binary).resolve().parent == QUICK_BUILD.resolve() else 0
    assert image.archive.stat().st_size - for_tests < SIZE_LIMIT


def test_the_program_is_hardened(image):
    assert_is_hardened(image.root / "usr/bin/coffer")


def test_the_image_is_debian_13_on_any_machine(image):
    assert 'VERSION_ID="13"' in (image.root / "etc/os-release").read_text()


def test_no_file_names_the_cache(image):
    files = [path for path in image.root.rglob("*") if path.is_file() and not path.is_symlink()]
    assert [path for path in files if bytes(cache()) in path.read_bytes()] == []
