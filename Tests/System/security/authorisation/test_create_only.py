"""A write with If-None-Match never replaces an object."""

import concurrent.futures

from harness.client import Client

from .test_holders import enable, rule

CREATE_ONLY = [("If-None-Match", "*")]
OBJECTS = {
    "sys/policies/acl/New": {"policy": rule("a", "read")},
    "auth/approle/role/new": {"token_ttl": 60},
    "identity/group": {"name": "new"},
    "identity/entity": {"name": "new"},
    "identity/mfa/method/totp": {"method_name": "new", "issuer": "Acme"},
    "cubbyhole/new": {"a": "1"},
}


def test_only_one_of_several_writes_creates_an_object(server):
    root = Client(server, server.root)
    enable(root, "approle")
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        for path, fields in OBJECTS.items():
            writes = [pool.submit(root.answer, "POST", path, fields, CREATE_ONLY) for _ in range(4)]
            first, *others = sorted(write.result().status for write in writes)
            assert first in (200, 204) and others == [412] * 3, path
    assert root.answer("POST", "sys/tools/random", {}, CREATE_ONLY).status == 400
    assert Client(server).answer("POST", "identity/group", {"name": "new"}, CREATE_ONLY).status == 403
