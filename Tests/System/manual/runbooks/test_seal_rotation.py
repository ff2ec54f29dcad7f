"""Follows "Rotate the seal's key" of docs/operate/seals-and-keys.md step by step."""

import re

import pytest

from data.seals.installation import Installation
from data.seals.key_systems import SYSTEMS

pytestmark = pytest.mark.independent


@pytest.mark.parametrize(
    "seal",
    ["transit", *(pytest.param(seal, marks=pytest.mark.long) for seal in SYSTEMS if seal != "transit")],
)
def test_the_key_of_a_seal_is_rotated_without_loss(servers, tmp_path, seal):
    system = SYSTEMS[seal](servers, tmp_path)
    site = Installation(servers, system)

    def assert_verified():
        said = site.cli.output("operator", "verify-seal")
        assert re.search(rf" {seal} +yes$", said, re.M) and "needs no old key" in said

    assert_verified()
    earlier = tmp_path / "earlier.snap"
    site.cli.output("operator", "raft", "snapshot", "save", str(earlier))

    if seal == "pkcs11":
        old = system.stanza(disabled="true")
        system.settings.update(name="new", key_label="new")
        site.migrate(old + system.stanza())
    else:
        system.rotate()
    if seal == "static":
        site.restart(system.stanza())
    assert_verified()
    site.await_new_snapshots()
    assert "Last Snapshot" in site.cli.output("status")
    if seal != "pkcs11":
        site.restore(str(earlier))
        system.retire()

    site.restart(system.stanza())
    assert_verified()
    site.restore(site.newest_snapshot)
    with pytest.raises(AssertionError, match="the server ended"):
        site.restore(str(earlier))
