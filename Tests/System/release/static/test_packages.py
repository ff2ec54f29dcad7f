"""The files of a release, and their installation in new Debian systems."""

import filecmp
import hashlib
import json
import os
import re
import shutil
import subprocess
import tarfile

import pytest

from harness import network
from harness.paths import ROOT

from ..commands import output_of
from ..debian import new_debian
from .machine import Machine, busybox_root
from .smoke import smoke_test

pytestmark = [pytest.mark.long, pytest.mark.timeout(1800)]

APT = "apt-get -q -y --no-install-recommends"
STATIC = {
    "package": f"{APT} install /release/coffer-static_*.deb",
    "archive": "tar xf /release/*-linux-*.tar.gz; ./coffer-*-linux-*/install",
}
# A repository in which the static package is newer than any other.
REPOSITORY = r"""
    mkdir /repository; cd /repository
    dpkg-deb -R /release/coffer-static_*.deb /newer
    sed -i 's/^Version: .*/Version: 999/' /newer/DEBIAN/control
    dpkg-deb -Znone -b /newer newer.deb
    { dpkg-deb -f newer.deb; echo "Filename: ./newer.deb"; echo "Size: $(stat -c %s newer.deb)"; } > Packages
    echo 'deb [trusted=yes] file:/repository ./' > /etc/apt/sources.list
    apt-get -q update
"""


def only(folder, pattern):
    (path,) = folder.glob(pattern)
    return path


@pytest.fixture(scope="module")
def debian_13():
    with new_debian("trixie") as debian:
        debian.run("apt-get -q update")
        yield debian


@pytest.fixture(scope="module")
def parts(release):
    """The versions of the SBOM's packages, by the name of their source."""
    components = json.loads(only(release, "*.cdx.json").read_text())["components"]
    return {found[1]: part["version"] for part in components if (found := re.search(r"upstream=(.*)", part["purl"]))}


def test_the_checksums_cover_the_files_that_the_manual_lists(release, static):
    version = re.search(r"\+coffer\.(\S+)", output_of(static, "version"))[1]
    architecture = output_of("dpkg", "--print-architecture").strip()
    page = (ROOT / "docs/reference/subjects/packages.md").read_text()
    table = page.split("## The files of a release")[1].split("\n## ")[0]
    listed = re.findall(r"`(.*?)`", "".join(re.findall(r"^\|(.*?)\|", table, re.M)))
    names = {name.replace("VERSION", version).replace("ARCH", architecture) for name in listed}
    assert {path.name for path in release.iterdir()} == names
    checked = output_of("sha256sum", "--check", "SHA256SUMS", cwd=release)
    assert set(re.findall(r"(\S+): OK", checked)) == names - {"SHA256SUMS"}
    assert filecmp.cmp(static, release / f"coffer-{version}-linux-{architecture}", shallow=False)


def test_the_sbom_has_what_is_linked_and_nothing_else(parts, static):
    known = re.findall(r"^([a-z]\S+)", (ROOT / "Scripts/Release/Static/licences.txt").read_text(), re.M)
    assert set(parts) == set(known)
    assert f"OpenSSL {parts['openssl'].partition('-')[0]} ".encode() in static.read_bytes()


def test_the_notices_have_each_library_and_the_text_of_the_lgpl(release, parts):
    notices = only(release, "*.notices.txt").read_text(errors="replace")
    assert [name for name in parts if f"\n  {name} " not in notices] == []
    assert "Version 2.1, February 1999" in notices
    assert "This version of the GNU Lesser General Public License incorporates" in notices


def test_each_library_under_the_lgpl_has_its_exact_source(release, parts):
    licences = (ROOT / "Scripts/Release/Static/licences.txt").read_text()
    with tarfile.open(only(release, "*-sources.tar")) as archive:
        members = {member.name.partition("/")[2]: member for member in archive}
        assert "coffer/Scripts/Release/Static/link" in members
        assert "coffer/Package.swift" in members
        for name in re.findall(r"^(\S+) +LGPL", licences, re.M):
            (path,) = (path for path in members if re.fullmatch(rf"libraries/{name}_.*\.dsc", path))
            description = archive.extractfile(members[path]).read().decode()
            # A package that Debian only compiled again has such an ending.
            assert f"\nVersion: {re.sub(r'[+]b[0-9]+$', '', parts[name])}\n" in description
            files = re.findall(r"^ ([0-9a-f]{64}) \d+ (\S+)$", description, re.M)
            assert files
            for checksum, file in files:
                content = archive.extractfile(members[f"{path.rpartition('/')[0]}/{file}"]).read()
                assert hashlib.sha256(content).hexdigest() == checksum


@pytest.mark.parametrize("form", STATIC)
@pytest.mark.parametrize("system", ["debian_12", "debian_13"])
def test_the_installed_program_works(request, release, static, system, form):
    with request.getfixturevalue(system).copy() as debian:
        shutil.copytree(release, debian.root / "release")
        debian.run(STATIC[form])
        assert filecmp.cmp(static, debian.root / "usr/bin/coffer", shallow=False)
        assert (debian.root / "usr/share/doc/coffer/notices.txt").exists()
        debian.run("install -d -o coffer -g coffer -m 0700 /var/lib/coffer")
        with network.private_network():
            debian.run("coffer server -config=/etc/coffer -test", user="coffer")
        if system == "debian_13" and form == "package":
            with Machine(debian.root, static) as machine:
                smoke_test(machine)


def test_only_an_explicit_installation_changes_the_package(release, static, debian_13):
    with debian_13.copy() as debian:
        shutil.copytree(release, debian.root / "release")
        program = debian.root / "usr/bin/coffer"
        debian.run(f"{APT} install /release/coffer_*.deb ca-certificates; echo '# mine' >> /etc/coffer/coffer.hcl")
        dynamic = program.read_bytes()
        debian.run(REPOSITORY + f"apt-cache policy coffer-static | grep 'Candidate: 999'; {APT} dist-upgrade")
        refused = subprocess.run(debian.command("dpkg -i /release/coffer-static_*.deb"), capture_output=True, text=True)
        assert "conflicting packages" in refused.stderr
        assert program.read_bytes() == dynamic

        debian.run(f"{STATIC['package']}; {APT} purge coffer")
        assert filecmp.cmp(static, program, shallow=False)
        assert "# mine" in (debian.root / "etc/coffer/coffer.hcl").read_text()


@pytest.mark.parametrize(("first", "second"), [("debian13", "linux"), ("linux", "debian13")])
def test_only_an_explicit_option_changes_the_build_of_an_archive(release, tmp_path, first, second):
    for kind in (first, second):
        output_of("tar", "-xf", only(release, f"*-{kind}-*.tar.gz"), "-C", tmp_path)
    old, new = only(tmp_path, f"*-{first}-*"), only(tmp_path, f"*-{second}-*")
    root = tmp_path / "root"
    for _ in range(2):
        output_of(old / "install", "--root", root)
    refused = subprocess.run([new / "install", "--root", root], capture_output=True, text=True)
    assert refused.returncode == 1
    assert "--replace" in refused.stderr
    assert filecmp.cmp(old / "files/usr/bin/coffer", root / "usr/bin/coffer", shallow=False)
    output_of(new / "install", "--root", root, "--replace")
    assert filecmp.cmp(new / "files/usr/bin/coffer", root / "usr/bin/coffer", shallow=False)
    shutil.rmtree(tmp_path)


def test_the_installer_needs_only_busybox_and_no_root(release, static):
    with busybox_root() as root, Machine(root, "/dev/null") as machine:
        (root / "usr/bin/coffer").unlink()
        shutil.copytree(release, root / "release")
        (root / "home").mkdir()
        os.chown(root / "home", 65534, 65534)
        script = "HOME=/home sh /release/install.sh"
        printed = output_of(*machine.command("su", "-s", "/bin/sh", "-c", script, "nobody"))
        assert printed.endswith(" at /home/.local/bin/coffer\n")
        assert filecmp.cmp(static, root / "home/.local/bin/coffer", shallow=False)
