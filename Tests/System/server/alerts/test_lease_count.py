"""The gauge of leases follows tokens at once."""

from harness.client import Client


def test_tokens_count_from_their_creation_to_their_end(server):
    root = Client(server, server.root)

    def count():
        gauges = root.request("GET", "sys/metrics")["Gauges"]
        return sum(gauge["Value"] for gauge in gauges if gauge["Name"].endswith("expire.num_leases"))

    before = count()
    token = root.login("auth/token/create", policies=["default"], ttl="1h")
    token.write("auth/token/renew-self", increment="3h")
    root.login("auth/token/create", policies=["default"], type="batch")
    wrapped = root.request("POST", "sys/wrapping/wrap", {"a": "b"}, [("X-Vault-Wrap-TTL", "1h")])["wrap_info"]
    assert count() == before + 2
    wrapped = root.request("POST", "sys/wrapping/rewrap", {"token": wrapped["token"]})["wrap_info"]
    root.write("sys/wrapping/unwrap", token=wrapped["token"])
    token.write("auth/token/revoke-self")
    assert count() == before
