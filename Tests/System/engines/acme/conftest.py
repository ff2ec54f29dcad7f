import contextlib

import pytest

from harness.name_server import NameServer


@pytest.fixture
def name_server(api, tmp_path):
    """Of a mount that is set up as in docs/secrets/acme.md. Its root is in `ca.pem`."""
    headers = ["Location", "Replay-Nonce", "Link"]
    api.write("sys/mounts/pki", type="pki", config={"max_lease_ttl": "8760h", "allowed_response_headers": headers})
    root = api.write("pki/root/generate/internal", common_name="Shop Root", key_type="ec", ttl="8760h")
    (tmp_path / "ca.pem").write_text(root["certificate"])
    api.write("pki/config/cluster", path=api.server.url + "/v1/pki")
    api.write("pki/roles/web", allowed_domains="example.com", allow_subdomains=True, key_type="any")
    (tmp_path / "records").mkdir()
    with contextlib.closing(NameServer(tmp_path / "records")) as names:
        api.write(
            "pki/config/acme",
            enabled=True,
            allowed_roles="web",
            default_directory_policy="role:web",
            dns_resolver=names.address,
            challenge_permitted_ip_ranges="127.0.0.1",
        )
        yield names


@pytest.fixture
def account(api, name_server):
    """An external account."""
    return api.write("pki/acme/new-eab")
