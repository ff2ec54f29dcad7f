"""A damaged record never lifts a restriction."""

import json
from contextlib import closing

import pytest


@pytest.mark.logs("stored data is damaged")
def test_an_approle_role_that_lacks_a_restriction_cannot_be_read(servers):
    with closing(servers.start(extra="raw_storage_endpoint = true").connection()) as connection:

        def send(method, path, **fields):
            return connection.request(method, "/v1/" + path, json.dumps(fields).encode() if fields else None)

        send("POST", "sys/auth/approle", type="approle")
        send("POST", "auth/approle/role/ci", secret_id_ttl="1h")
        key = f"sys/raw/auth/{send('GET', 'sys/auth/approle').json['data']['uuid']}/role/ci"
        stored = json.loads(send("GET", key).json["data"]["value"])
        for lost in ("bind_secret_id", "secret_id_bound_cidrs", "secret_id_num_uses", "secret_id_ttl"):
            send("POST", key, value=json.dumps({name: value for name, value in stored.items() if name != lost}))
            assert send("GET", "auth/approle/role/ci").status >= 500, lost
