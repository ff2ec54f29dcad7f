"""What `make run` says where files of its folder are lost or wrong, and whether its advice works."""

import re
import subprocess

import pytest

from harness.waiting import HANG_LIMIT

pytestmark = pytest.mark.independent


@pytest.fixture(autouse=True)
def first_start(node):
    node.start()
    node.stop()


def test_the_printed_commands_replace_a_lost_root_token(node, binary):
    token = node.folder / "root-token"
    token.unlink()
    node.start(until="-otp=$OTP >")
    message = node.said.split("root token is not in")[1]
    advice = re.search(r"In another shell:\n\n(  export .*?-otp=\$OTP > [^\n]*)", message, re.S)[1]
    subprocess.run(["bash", "-ec", advice], cwd=node.home, env=node.environment, check=True)

    session = {"VAULT_ADDR": f"http://127.0.0.1:{node.port}", "VAULT_TOKEN": token.read_text().strip()}
    assert "[root]" in subprocess.check_output([binary, "token", "lookup"], env=node.environment | session, text=True)


def test_a_node_with_the_wrong_seal_key_is_called_sealed_and_names_the_file(node):
    (node.folder / "seal.key").write_text("00" * 32)
    node.start(until="SEALED")
    assert node.process.wait(HANG_LIMIT) == 1
    assert "seal.key" in node.said
    assert "Three commands" not in node.said


def test_a_signal_ends_a_start_that_waits_for_the_seal(node):
    """The script does not go on to ask a server that is gone."""
    (node.folder / "seal.key").write_text("00" * 32)
    node.start(until="auto-unseal failed")
    node.process.terminate()
    assert node.process.wait(HANG_LIMIT) == 1
