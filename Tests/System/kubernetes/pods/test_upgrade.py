"""`helm upgrade` replaces three nodes, while a client writes through the Service.

COFFER_EARLIER_PROGRAM names the program that runs before the upgrade. Without it, that is the program under test. With
`-s`, the test shows the longest time without a confirmed write.
"""

import base64
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import os
import threading
import time
from pathlib import Path

import pytest

from harness.paths import ROOT
from harness.waiting import eventually


@pytest.mark.long
@pytest.mark.timeout(1200)
def test_an_upgrade_loses_no_confirmed_write(cluster, image, namespace):
    earlier = os.environ.get("COFFER_EARLIER_PROGRAM")
    # Both images can have the same version, and so the same name.
    cluster.ctr("images", "tag", image, "localhost/coffer:current")
    cluster.ctr("images", "tag", cluster.load_image(earlier) if earlier else image, "localhost/coffer:earlier")
    coffer = namespace("upgrade")
    coffer.kubectl("create secret generic seal-key --from-literal=key=" + base64.b64encode(os.urandom(32)).decode())
    release = ["coffer", ROOT / "Deploy/Helm/coffer", f"--values={Path(__file__).with_name('rolling-update.yaml')}"]
    coffer.helm("install", *release, "--set=server.image.tag=earlier")
    coffer.await_server()
    coffer.token = json.loads(coffer.vault("operator init -format=json"))["root_token"]
    coffer.await_rollout("statefulset/coffer")
    coffer.await_three_voters()
    coffer.vault("secrets enable kv")
    host = coffer.field("service/coffer", ".spec.clusterIP")

    def of_pods(path):
        return set(coffer.field("pods -l component=server", ".items[*]" + path).split())

    def call(method, path, body=None):
        with contextlib.closing(http.client.HTTPConnection(host, 8200, timeout=2)) as service:
            service.request(method, "/v1/" + path, body, {"X-Vault-Token": coffer.token})
            response = service.getresponse()
            return response.status, response.read()

    confirmed, stop = {}, threading.Event()

    def write():
        for number in itertools.count(1):
            with contextlib.suppress(OSError, http.client.HTTPException):
                if call("POST", f"kv/{number}", '{"a": "b"}')[0] == 204:
                    confirmed[str(number)] = time.monotonic()
            if stop.wait(0.05):
                return number

    def await_writes():
        wanted = len(confirmed) + 30
        eventually(lambda: len(confirmed) >= wanted, "writes are confirmed")

    before = of_pods(".status.containerStatuses[0].imageID")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        writer = pool.submit(write)
        try:
            await_writes()
            coffer.helm("upgrade", *release, "--set=server.image.tag=current")
            coffer.await_rollout("statefulset/coffer")
            await_writes()
        finally:
            stop.set()

    after = of_pods(".status.containerStatuses[0].imageID")
    assert of_pods(".spec.containers[0].image") == {"localhost/coffer:current"}
    assert len(after) == 1
    assert not earlier or after != before, "the pods still have the earlier image"
    assert call("POST", "kv/last", '{"a": "b"}')[0] == 204
    stored = json.loads(call("GET", "kv?list=true")[1])["data"]["keys"]
    assert confirmed.keys() - stored == set()
    gap = max(second - first for first, second in itertools.pairwise(confirmed.values()))
    print(f"{len(confirmed)} of {writer.result()} writes were confirmed, none is lost; the longest gap was {gap:.1f} s")
