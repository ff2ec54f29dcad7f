"""What can happen to the key of each seal.

After an event and one check, either a restart and a restore of the newest snapshot work, or a failure says that they
would not.
"""

import pytest

from harness.waiting import eventually

from .installation import Installation
from .key_systems import SYSTEMS

pytestmark = pytest.mark.independent

WORKS, FAILS = "works", "fails"
CLOUDS = ["awskms", "gcpckms", "azurekeyvault"]
# At AWS, a rotation is a moved alias. Static keys are replaced with a restart.
EVENTS = {
    "rotation": (["rotate", "check"], WORKS, ["static", "transit", *CLOUDS]),
    "retired after a check": (["rotate", "check", "retire"], WORKS, ["static", "transit", *CLOUDS]),
    "retired after a restart": (["rotate", "restart", "retire"], WORKS, ["static", "transit", *CLOUDS]),
    "retired at once": (["rotate", "retire"], FAILS, ["static", "transit", *CLOUDS]),
    "new key only encrypts": (["rotate_to_key_that_only_encrypts"], WORKS, CLOUDS),
    "key only encrypts": (["forbid_decryption"], FAILS, ["transit", "pkcs11", *CLOUDS]),
    "disabled key": (["disable"], FAILS, list(SYSTEMS)),
    "expired credential": (["expire_credential"], FAILS, ["transit", "pkcs11", *CLOUDS]),
    "outage": (["go_down"], FAILS, list(SYSTEMS)),
}
QUICK = [
    ("retired after a restart", "transit"),
    ("retired at once", "gcpckms"),
    ("new key only encrypts", "awskms"),
    ("disabled key", "static"),
]
ROWS = [
    pytest.param(event, seal, marks=[] if (event, seal) in QUICK else [pytest.mark.long])
    for event, (_, _, seals) in EVENTS.items()
    for seal in seals
]


@pytest.mark.parametrize(("event", "seal"), ROWS)
def test_the_server_survives_or_tells_its_owner(servers, tmp_path, event, seal):
    steps, outcome, _ = EVENTS[event]
    system = SYSTEMS[seal](servers, tmp_path)
    site = Installation(servers, system)
    for step in steps:
        if step not in ("check", "restart"):
            getattr(system, step)()
            continue
        if step == "restart" or seal == "static":
            site.restart(system.stanza())
        else:
            site.check()
        site.await_new_snapshots()

    if outcome == FAILS:
        assert [each["usable"] for each in site.check()] == [False]
        (cause,) = eventually(lambda: site.problems("seal_failing"), "the seal is reported")
        assert "do not restart it" in cause
        assert "operator unseal-keys add" in cause
        assert site.cli.run("doctor").returncode != 0
        assert site.root.read("kv/app") == {"password": "s3cret"}
        return
    if seal == "static":
        site.restart(system.stanza())
    (result,) = site.check()
    site.restart()
    site.restore(site.newest_snapshot)
    assert result["usable"]
    assert result["needs_old_key"] == (event == "new key only encrypts")
