"""When seals are checked, and what the owner learns."""

import pytest

from harness.client import Client
from harness.waiting import eventually

from .installation import Installation
from .key_systems import AWS, Google, Static, Transit

pytestmark = pytest.mark.independent


def test_a_key_that_only_encrypts_gets_no_root_key_and_the_owner_learns_why(servers, tmp_path):
    system = AWS(servers, tmp_path)
    site = Installation(servers, system)
    system.rotate_to_key_that_only_encrypts()
    assert site.rekey().status == 503
    output = site.cli.output("operator", "verify-seal")
    assert "awskms awskms yes The stored root key still needs an old key" in " ".join(output.split())
    assert "no right to decrypt" in output
    (cause,) = eventually(lambda: site.problems("keys"), "the old key is reported")
    assert "encrypts, but does not decrypt: keep the key" in cause
    site.restart()

    empty = servers.prepare(seal=system.stanza(), environment=system.environment)
    with pytest.raises(AssertionError, match="init: 503"):
        empty.start()


def test_the_check_after_unsealing_does_not_delay_the_start(servers, tmp_path):
    system = Google(servers, tmp_path)
    site = Installation(servers, system)
    system.rotate()
    system.service.encrypts.clear()
    site.restart()
    assert "a seal could not" not in site.server.log_tail(100)
    system.service.encrypts.set()
    site.await_new_snapshots()


def test_only_the_loss_of_all_seals_forbids_a_restart(servers, tmp_path):
    system = AWS(servers, tmp_path)
    site = Installation(servers, system, system.stanza(name="main") + system.stanza(name="spare", region="eu-west-1"))
    system.disable()
    site.check()
    assert 'the seal "main" cannot open' in site.warnings()
    assert "do not restart" not in site.warnings()
    system.go_down()
    site.check()
    assert site.warnings().count("do not restart") == 2


def test_saving_a_snapshot_fails_while_no_key_opens_it(servers, tmp_path):
    system = Transit(servers, tmp_path)
    site = Installation(servers, system)
    save = ("operator", "raft", "snapshot", "save", str(tmp_path / "saved.snap"))
    system.forbid_decryption()
    site.check()
    done = site.cli.run(*save)
    assert done.returncode == 2 and "no key opens it" in done.stderr
    system.allow("+")
    site.restore(save[-1])
    site.cli.output(*save)


@pytest.mark.long
def test_a_new_leader_checks_the_seals(servers, tmp_path):
    system = AWS(servers, tmp_path)
    nodes = servers.start_three(seal=system.stanza(), environment=system.environment)
    system.rotate()
    nodes[0].stop()
    eventually(
        lambda: any("wrapped the root key again" in node.log_tail(100) for node in nodes[1:]), "the leader follows"
    )


def test_a_standby_that_lacks_the_new_key_reports_that(servers, tmp_path):
    system = Static(servers, tmp_path)
    nodes = servers.start_three(seal=system.stanza())
    root, standby, others = Client(nodes[0], nodes[0].root), nodes[2], nodes[:2]
    system.rotate()
    for node in others:
        node.stop()
        node.seal = system.stanza()
        node.configure()
        node.start()

    def is_reported():
        if Client(standby).answer("GET", "sys/health").status == 200:
            root.answer("POST", "sys/step-down")
        listed = (root.answer("GET", "sys/problems").json or {}).get("data", {}).get("problems", [])
        return [each["node"] for each in listed if each["kind"] == "seal_failing"] == [standby.node]

    eventually(is_reported, "the standby reports its seal", every=1)


def test_a_forced_restore_keeps_the_data_if_the_key_of_the_snapshot_is_gone(servers, tmp_path):
    system = Static(servers, tmp_path)
    site, old = Installation(servers, system), tmp_path / "old.snap"
    site.cli.output("operator", "raft", "snapshot", "save", str(old))
    system.rotate()
    site.restart(system.stanza())
    # The server serves before it has wrapped the root key again, so the manual has this step.
    eventually(lambda: "no longer needs the key" in site.warnings(), "the old key may be removed")
    system.retire()
    site.restart(system.stanza())
    assert site.rekey().status == 200
    done = site.cli.run("operator", "raft", "snapshot", "restore", "-force", str(old))
    assert done.returncode == 2 and 'give the seal its key "one" again' in done.stderr
    site.restart()
