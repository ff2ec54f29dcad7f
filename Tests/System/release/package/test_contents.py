"""Compares what the Debian package and the release archive install. Nothing is installed on this machine."""

import contextlib
import filecmp
import gzip
import json
import shutil
import subprocess
from pathlib import Path

import pytest

from harness import server_logs
from harness.other_checkout import other_checkout
from harness.paths import ROOT
from harness.ports import free_port
from harness.program import Connection, Silence
from harness.programs import find
from harness.waiting import eventually

from ..commands import output_of
from ..hardening import assert_is_hardened

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("package")]


def files(folder):
    return sorted(path.relative_to(folder) for path in folder.rglob("*") if not path.is_dir())


def modes(folder):
    return {path.relative_to(folder): oct(path.lstat().st_mode) for path in folder.rglob("*")}


@pytest.fixture(scope="module")
def unpacked(packages, tmp_path_factory):
    """The files of the Debian package."""
    (package,) = packages.glob("*.deb")
    folder = tmp_path_factory.mktemp("debian")
    output_of("dpkg-deb", "-x", package, folder)
    return folder


@pytest.fixture(scope="module")
def installer(packages, tmp_path_factory):
    (archive,) = packages.glob("*.tar.gz")
    folder = tmp_path_factory.mktemp("archive")
    output_of("tar", "-xzf", archive, "-C", folder)
    (script,) = folder.glob("coffer-*/install")
    return script


@pytest.fixture
def installed(installer, tmp_path):
    """The files that the archive installs."""
    output_of(installer, "--root", tmp_path / "root", umask=0o077)
    return tmp_path / "root"


def test_the_programs_are_hardened(unpacked, installed):
    for folder in (unpacked, installed):
        assert_is_hardened(folder / "usr/bin/coffer")


def test_the_same_program_gives_the_same_bytes(packages, binary):
    with other_checkout() as (checkout, settings):
        output_of(Path(checkout, "Scripts/Release/package"), binary, Path(checkout, "second"), **settings)
        assert Path(checkout, "second/SHA256SUMS").read_text() == (packages / "SHA256SUMS").read_text()


def test_both_install_the_same_files(unpacked, installed):
    assert files(unpacked) == files(installed)
    _, different, missing = filecmp.cmpfiles(unpacked, installed, files(unpacked), shallow=False)
    assert different == missing == []
    assert modes(unpacked) == modes(installed)


def test_a_second_installation_keeps_the_configuration(installer, installed):
    configuration = installed / "etc/coffer/coffer.hcl"
    configuration.write_text(configuration.read_text() + "# mine\n")
    output_of(installer, "--root", installed)
    assert "# mine" in configuration.read_text()


def test_a_second_installation_replaces_a_program_that_runs(installer, installed, unpacked):
    # The packaged program needs Debian 13, so a shell stands for the earlier one. It waits for its input.
    program = installed / "usr/bin/coffer"
    shutil.copy("/bin/bash", program)
    with subprocess.Popen([program], stdin=subprocess.PIPE) as running:
        output_of(installer, "--root", installed)
        assert running.poll() is None
    assert filecmp.cmp(program, unpacked / "usr/bin/coffer", shallow=False)


def test_the_package_has_man_pages(unpacked):
    for name in ("coffer", "coffer-kv"):
        page = gzip.decompress((unpacked / f"usr/share/man/man1/{name}.1.gz").read_bytes())
        assert page.startswith(f".TH {name.upper()} 1 ".encode())


def test_the_sbom_names_openssl(unpacked):
    parts = json.loads((unpacked / "usr/share/doc/coffer/sbom.cdx.json").read_text())["components"]
    assert any(part["purl"].startswith("pkg:deb/debian/libssl3") for part in parts)


def test_systemd_knows_all_settings_of_the_unit(unpacked, tmp_path):
    text = (unpacked / "usr/lib/systemd/system/coffer.service").read_text()
    unit = tmp_path / "coffer.service"
    unit.write_text(text.replace("/usr/bin/coffer", str(unpacked / "usr/bin/coffer")))
    done = subprocess.run([find("systemd-analyze"), "verify", "--man=no", unit], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    assert "coffer.service" not in done.stderr


def test_the_configuration_gives_a_working_server(unpacked, tmp_path):
    port = free_port()
    text = (unpacked / "etc/coffer/coffer.hcl").read_text()
    configuration = tmp_path / "coffer.hcl"
    configuration.write_text(text.replace("8200", str(port)).replace("/var/lib/coffer", str(tmp_path / "data")))
    # This machine may not have the libraries of Debian 13.
    (loader,) = Path(output_of(ROOT / "Scripts/sysroot").strip()).glob("usr/lib/*-linux-gnu/ld-linux-*")
    server = [
        loader,
        "--library-path",
        loader.parent,
        unpacked / "usr/bin/coffer",
        "server",
        f"-config={configuration}",
    ]
    assert "warning" not in output_of(*server, "-test")

    def health():
        assert process.poll() is None, log.read_text()
        with contextlib.closing(Connection(port)) as connection:
            return connection.request("GET", "/v1/sys/health")

    log = tmp_path / "server.log"
    server_logs.watch(log)
    with log.open("wb") as file, subprocess.Popen(server, stdout=file, stderr=file) as process:
        try:
            assert eventually(health, "the server answers", tolerate=(OSError, Silence)).status == 501
        finally:
            process.terminate()
    server_logs.release(log)
