import pytest

from harness.client import Client


@pytest.fixture
def root(server):
    """With userpass, and the secrets and policies `payroll` and `small`. The policy `maker` creates tokens."""
    client = Client(server, server.root)
    client.write("sys/auth/userpass", type="userpass")
    for name in ("payroll", "small"):
        client.write(f"secret/data/{name}", data={"password": name})
        client.write(f"sys/policies/acl/{name}", policy=f'path "secret/data/{name}" {{ capabilities = ["read"] }}')
    client.write("sys/policies/acl/maker", policy='path "auth/token/create*" { capabilities = ["update"] }')
    return client
