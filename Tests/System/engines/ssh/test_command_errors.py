"""`coffer ssh` says what is wrong. In a private network, the hosts and names below reach no other machine."""

import pytest

from .openssh import USER

pytestmark = pytest.mark.usefixtures("private_network")

MISTAKES = {
    "no-mode": (["-role=all", "a@b"], "-mode"),
    "no-role": (["-mode=ca", "a@b"], "-role"),
    "dynamic-mode": (["-mode=dynamic", "-role=all", "a@b"], "dynamic"),
    "unknown-mode": (["-mode=x", "-role=all", "a@b"], "Unknown SSH mode"),
    "no-public-key": (["-mode=ca", "-role=all", "-public-key-path=/nowhere", "a@b"], "public key"),
    "option-as-target": (["-mode=ca", "-role=all", "--", "-oProxyCommand=true"], "USER@HOST"),
    "address-outside-the-role": (["-mode=otp", "-role=otp", f"{USER}@192.0.2.1"], "IP does not belong"),
    "unknown-host": (["-mode=otp", "-role=otp", "a@host.invalid"], "resolve"),
}


@pytest.mark.parametrize(("words", "text"), MISTAKES.values(), ids=MISTAKES)
def test_coffer_ssh_says_what_is_wrong(api, coffer_ssh, words, text):
    done = coffer_ssh(*words)
    assert done.returncode in (1, 2)
    assert text in done.stderr
    assert done.stdout == ""
