"""A revocation says "Success" only if it has ended something."""

import pytest

from data.command_line import CommandLine

from .people import reads


@pytest.fixture
def cli(root):
    return CommandLine(root.server)


@pytest.fixture
def lease(root):
    root.write("sys/mounts/ssh", type="ssh")
    root.write("ssh/roles/door", key_type="otp", default_user="admin", cidr_list="192.0.2.0/24")
    return root.request("POST", "ssh/creds/door", {"ip": "192.0.2.7"})["lease_id"]


def test_a_wrong_form_is_refused(root, cli, lease):
    token = root.login("auth/token/create", policies=["small"])
    accessor = token.read("auth/token/lookup-self")["accessor"]
    for words, advice in [
        (["token", "revoke", accessor], "-accessor"),
        (["token", "revoke", "-accessor", token.token], "without -accessor"),
        (["lease", "revoke", "ssh/creds/door"], "-prefix"),
        (["lease", "revoke", "-sync", "ssh/creds/door/"], "-prefix"),
        (["lease", "revoke", "auth/token/create"], "-prefix"),
        (["lease", "revoke", token.token], '"token revoke"'),
    ]:
        done = cli.run(*words)
        assert (done.returncode, done.stdout) == (2, "") and advice in done.stderr and token.token not in done.stderr
    assert reads(token) == {"small"} and root.write("sys/leases/lookup", lease_id=lease)["id"] == lease


def test_what_matches_nothing_keeps_its_status_and_says_so(root, cli, lease):
    for words in [
        ["lease", "revoke", "-sync", lease[:-1]],
        ["lease", "revoke", f'"{lease}"'],
        ["lease", "revoke", "-prefix", "ssh/roles/door"],
        ["lease", "revoke", "-sync", "-prefix", "ssh/creds/do"],
        ["lease", "revoke", "-prefix", "-force", "nowhere"],
        ["token", "revoke", "hvs.unknown"],
        ["token", "revoke", "-accessor", "a" * 24],
        ["token", "revoke", "-mode=path", "auth/userpass"],
    ]:
        assert cli.output(*words) == "Nothing was revoked.\n", words
    assert cli.output("policy", "delete", "unknown") == "Nothing was deleted.\n"
    assert cli.output("delete", "sys/policies/acl/unknown") == "Nothing was changed.\n"
    assert cli.output("delete", "auth/userpass/users/typo") == "Nothing was changed.\n"
    assert cli.output("write", "sys/leases/revoke", "lease_id=unknown") == "Nothing was changed.\n"
    assert root.write("sys/leases/lookup", lease_id=lease)["id"] == lease


@pytest.mark.parametrize("flags", [["-sync"], ["-sync", "-prefix"], ["-prefix", "-force"]], ids=" ".join)
def test_only_the_first_revocation_is_a_success(cli, lease, flags):
    assert cli.output("lease", "revoke", *flags, lease).startswith("Success!")
    assert cli.output("lease", "revoke", *flags, lease) == "Nothing was revoked.\n"
