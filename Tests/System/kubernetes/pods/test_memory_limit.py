"""The chart's installation without TLS serves the loads of the benchmark within the memory that it requests.

With `-s`, the test shows the anonymous memory after each load.
"""

import http.client
import json
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest

from harness.paths import ROOT
from harness.programs import find
from harness.waiting import HANG_LIMIT

SCRIPT = """
wrk.method, wrk.body, wrk.headers["X-Vault-Token"] = "{method}", io.open("{body}"):read("*a"), "{token}"
local number = 0
request = function()
  number = number + 1
  return wrk.format(nil, (string.gsub("/v1/{path}", "#", number % 1000)))
end
"""


@pytest.mark.bench
@pytest.mark.timeout(900)
def test_the_server_stays_within_256_mebibytes(image, namespace, tmp_path):
    coffer = namespace("limit")
    repository, tag = image.rsplit(":", 1)
    values = f"server.image.repository={repository},server.image.tag={tag},server.resources.limits.memory=256Mi"
    values += ",global.tlsDisable=true,server.auditDevice=false"
    coffer.helm("install", "coffer", ROOT / "Deploy/Helm/coffer", f"--set={values}")
    coffer.await_server()
    coffer.initialize()
    host = coffer.field("pod/coffer-0", ".status.podIP")

    def call(method, path, body=None):
        with closing(http.client.HTTPConnection(host, 8200, timeout=HANG_LIMIT)) as connection:
            connection.request(method, "/v1/" + path, body and json.dumps(body), {"X-Vault-Token": coffer.token})
            response = connection.getresponse()
            assert response.status < 300, (path, response.read())
            return response.read()

    def in_pod(script):
        return coffer.kubectl("exec coffer-0 -- sh -c", script)

    def report(name):
        counters = in_pod("cat /sys/fs/cgroup/memory.stat || cat /sys/fs/cgroup/memory/memory.stat")
        anonymous = re.search(r"^(?:anon|rss) (\d+)", counters, re.MULTILINE)[1]
        print(f"{name}: {int(anonymous) >> 20} MB of anonymous memory")

    assert int(in_pod("cat /sys/fs/cgroup/memory.max || cat /sys/fs/cgroup/memory/memory.limit_in_bytes")) == 256 << 20
    call("POST", "sys/audit/file", {"type": "file", "options": {"file_path": "/vault/data/audit.log"}})
    call("POST", "sys/mounts/kv", {"type": "kv", "options": {"version": "2"}})
    call("POST", "sys/auth/approle", {"type": "approle"})
    call("POST", "sys/policies/acl/reader", {"policy": 'path "kv/*" { capabilities = ["read"] }'})
    call("POST", "auth/approle/role/a", {"token_policies": "reader"})
    login = json.loads(call("GET", "auth/approle/role/a/role-id"))["data"]
    login["secret_id"] = json.loads(call("POST", "auth/approle/role/a/secret-id"))["data"]["secret_id"]
    for number in range(1000):
        call("POST", f"kv/data/{number}", {"data": {}})
    loads = [
        ("writes", 32, "POST", "kv/data/#", {"data": {"value": "x" * 100}}),
        ("reads", 32, "GET", "kv/data/#", None),
        ("logins", 32, "POST", "auth/approle/login", login),
        ("new tokens", 32, "POST", "auth/token/create", {"policies": ["reader"]}),
        ("writes of 1 MiB", 8, "POST", "kv/data/large", {"data": {"value": "x" * 1_040_000}}),
        ("reads of 1 MiB", 8, "GET", "kv/data/large", None),
    ]
    for name, clients, method, path, body in loads:
        (tmp_path / "body").write_text(json.dumps(body) if body else "")
        script = SCRIPT.format(method=method, path=path, body=tmp_path / "body", token=coffer.token)
        (tmp_path / "load.lua").write_text(script)
        words = [find("wrk"), "-t1", f"-c{clients}", "-d10s", "--timeout=60s", "-s", tmp_path / "load.lua"]
        output = subprocess.check_output([*words, f"http://{host}:8200"], text=True)
        assert "Non-2xx" not in output and "Socket errors" not in output, output
        report(name + ", " + re.search(r"\d+ requests", output)[0])
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda _: call("GET", "sys/policies/who-can?path=kv/data/1"), range(4)))
    report("four who-can")
    assert coffer.field("pod/coffer-0", ".status.containerStatuses[0].restartCount") == "0"
