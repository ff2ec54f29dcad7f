"""The static file on machines that differ from Debian 13."""

import re
import shutil
from pathlib import Path

import pytest

from harness.paths import ROOT
from harness.programs import find

from ..commands import output_of
from ..hardening import assert_is_hardened
from .machine import DEBIAN_BUNDLE, Machine, busybox_root
from .smoke import smoke_test, trusting_clients

pytestmark = [pytest.mark.long, pytest.mark.timeout(1800)]

BUNDLES = [DEBIAN_BUNDLE, "etc/pki/tls/certs/ca-bundle.crt", "etc/ssl/ca-bundle.pem", "etc/ssl/cert.pem"]
# The modules come first, so that every lookup would load them.
FOREIGN_MODULES = """
passwd: systemd compat
group: systemd compat
hosts: myhostname mdns4_minimal [NOTFOUND=return] files dns
"""
FIPS = """
config_diagnostics = 1
openssl_conf = start
[start]
providers = providers
alg_section = algorithms
[providers]
fips = active
base = active
[active]
activate = 1
[algorithms]
default_properties = fips=yes
"""


@pytest.mark.parametrize("bundle", BUNDLES)
def test_busybox_with_each_place_of_the_bundle(static, bundle):
    with busybox_root() as root, Machine(root, static, bundle) as machine:
        smoke_test(machine)


def test_without_a_bundle_only_a_named_authority_is_trusted(static):
    with busybox_root() as root, Machine(root, static, bundle=None) as machine:
        machine.start_server()
        refused = machine.attempt("status")
        assert refused.returncode == 1
        assert "certificate" in refused.stderr
        assert trusting_clients(machine) == set()
        machine.variables["SSL_CERT_FILE"] = "/srv/ca.crt"
        machine.run("status")


def test_plain_debian_12(static, debian_12):
    with debian_12.copy() as debian, Machine(debian.root, static) as machine:
        smoke_test(machine)


def test_modules_for_name_services_are_not_loaded(static, debian_12):
    with debian_12.copy() as debian:
        debian.run("apt-get -q -y --no-install-recommends install libnss-myhostname libnss-systemd")
        with Machine(debian.root, static) as machine:
            machine.write("etc/nsswitch.conf", FOREIGN_MODULES)
            # Only the module knows this name, so the machine's own programs do load it.
            assert debian.run("getent -s myhostname hosts any.localhost")
            smoke_test(machine)


def test_a_configuration_of_openssl_for_fips_is_ignored(static):
    with busybox_root() as root, Machine(root, static) as machine:
        for name in ("etc/ssl/openssl.cnf", "usr/lib/ssl/openssl.cnf"):
            machine.write(name, FIPS)
        machine.variables["OPENSSL_CONF"] = "/etc/ssl/openssl.cnf"
        smoke_test(machine)


@pytest.mark.timeout(3 * 3600)
def test_arm64_under_emulation(tmp_path):
    """Emulation shows no faults of memory order, because it keeps the stricter order of this machine."""
    emulator = find("qemu-aarch64")
    program = ROOT / output_of(ROOT / "Scripts/Release/static-program", "arm64").strip()
    assert_is_hardened(program)
    launcher = tmp_path / "coffer"
    launcher.write_text(f'#!/bin/sh\nexec {emulator} /coffer-arm64 "$@"\n')
    with busybox_root() as root:
        # The emulator's libraries are of no use to a program for arm64.
        for file in [emulator, *re.findall(r"(/\S+) \(0x", output_of("sh", "-c", 'ldd "$0" || true', emulator))]:
            copy = root / Path(file).relative_to("/")
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, copy)
        shutil.copy(program, root / "coffer-arm64")
        with Machine(root, launcher) as machine:
            smoke_test(machine)
