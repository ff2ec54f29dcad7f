"""A check of `doctor` or `pki health-check` that gives up never looks like one that has passed."""

import json

import pytest

from .test_command_line import holder


@pytest.fixture(scope="module")
def authority(root):
    """Has a certificate that nobody has renewed, and more than a page of others."""
    root.write("sys/mounts/busy", type="pki")
    root.write("busy/root/generate/internal", common_name="Root", key_type="ec", not_before_duration="200h")
    root.write("busy/roles/old", allow_any_name=True, key_type="ec", not_before_duration="100h")
    root.write("busy/roles/new", allow_any_name=True, key_type="ec")
    root.write("busy/issue/old", common_name="forgotten.example.com", ttl="1h")
    for _ in range(1000):
        root.write("busy/issue/new", common_name="busy.example.com", ttl="100h")


def test_any_number_of_certificates_is_checked(terminal, authority):
    report = json.loads(terminal.run("pki", "health-check", "-format=json", "busy", status=4).stdout)
    assert [finding["status"] for finding in report["leaves_are_renewed"]] == ["warning"]


def test_doctor_names_what_the_token_may_not_check(terminal, root, authority):
    root.write("sys/mounts/logins", type="database")
    rules = """
        path "busy/*" { capabilities = ["read", "list"] }
        path "busy/certs/detailed*" { capabilities = ["deny"] }
        path "sys/mounts/busy/tune" { capabilities = ["read"] }
        path "logins/creds/*" { capabilities = ["read"] }
    """
    output, _ = terminal.start("doctor", who=holder(root, rules)).communicate()
    skipped = "\n".join(line for line in output.splitlines() if line.startswith("[skipped]"))
    names = [
        "leaves_are_renewed",
        "root_issued_leaves",
        "policy_allows_sign_verbatim",
        "logins/config",
        "sys/namespaces",
    ]
    assert [name for name in names if name not in skipped] == []
