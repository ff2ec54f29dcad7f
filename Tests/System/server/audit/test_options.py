"""Options of audit devices that the API refuses."""

import pytest

from harness.client import Client

SOCKET = {"address": "/dev/null/socket", "socket_type": "unix", "skip_test": "true"}
HTTP = {"uri": "http://127.0.0.1:0/", "skip_test": "true"}


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start(dev=True)
    return Client(server, server.root)


@pytest.mark.parametrize(
    ("kind", "options", "error"),
    [
        ("socket", SOCKET | {"chain": "true"}, "chain has no effect unless type is file"),
        ("socket", SOCKET | {"mode": "0640"}, "mode has no effect"),
        ("socket", SOCKET | {"tls_ca_cert": "ca.pem"}, "tls_ca_cert has no effect"),
        ("http", HTTP | {"tls_client_key": "key.pem"}, "tls_client_key has no effect"),
        ("file", {"file_path": "discard", "log_raw": True, "hmac_accessor": True}, "with log_raw=true"),
        ("file", {"file_path": "discard", "chian": "true"}, "did you mean"),
        ("file", {"file_path": "discard", "Filter": 'operation == "read"'}, "did you mean"),
    ],
)
def test_an_option_without_effect_is_refused(root, kind, options, error):
    root.is_refused("POST", "sys/audit/refused", {"type": kind, "options": options}, 400, error)
    assert "refused/" not in root.read("sys/audit")


def test_options_that_restrict_nothing_pass(root):
    options = {"file_path": "discard", "log_raw": "true", "hmac_accessor": "false", "tls_ca_cert": "", "colour": "red"}
    root.write("sys/audit/plain", type="file", options=options)
