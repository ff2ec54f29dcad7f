"""An installation of the chart loses the volume of each pod in turn, and then all of them.

With `-s`, the test shows the longest time without a confirmed write.
"""

import base64
import json
import os
import time
from pathlib import Path

import pytest

from harness.minio import KEY_ID, SECRET_KEY, running_minio
from harness.paths import ROOT

from .writer import Writer

PODS = ["coffer-0", "coffer-1", "coffer-2"]


@pytest.fixture
def minio(cluster, tmp_path):
    with running_minio(cluster.node, tmp_path) as address:
        yield address


def await_one_healthy_cluster(coffer):
    def is_healthy():
        words = f"exec coffer-0 -- env VAULT_TOKEN={coffer.token} vault operator raft autopilot state -format=json"
        done = coffer.attempt(words)
        state = json.loads(done.stdout) if done.returncode == 0 else {}
        return state.get("healthy") and sorted(state["voters"]) == PODS

    coffer.await_rollout("statefulset/coffer")
    coffer.eventually(is_healthy, "three healthy nodes vote")


def lose_volume(cluster, coffer, pod):
    """The node falls silent, as when its machine fails. So it neither hands over nor closes its connections."""
    old = coffer.field(f"pod/{pod}", ".metadata.uid")
    container = coffer.field(f"pod/{pod}", ".status.containerStatuses[0].containerID")
    cluster.ctr("tasks", "kill", "--all", "--signal=SIGSTOP", container.removeprefix("containerd://"))
    coffer.kubectl(f"delete pvc data-{pod} --wait=false")
    coffer.kubectl(f"delete pod {pod} --grace-period=1")

    def runs_again():
        found = coffer.attempt(f"get pod/{pod}", "-o=jsonpath={.metadata.uid} {.status.phase}").stdout.split()
        return found[1:] == ["Running"] and found[0] != old

    coffer.eventually(runs_again, f"{pod} runs with a new volume")
    coffer.await_ready(pod)
    await_one_healthy_cluster(coffer)


def store_snapshot(coffer, minio):
    """Returns its URL."""
    schedule = "sys/storage/raft/snapshot-auto/{}/minio"
    settings = f"""interval=24h storage_type=aws-s3 path_prefix=lab aws_s3_bucket=backups aws_s3_region=us-east-1
        aws_s3_endpoint={minio} aws_s3_force_path_style=true aws_access_key_id={KEY_ID}
        aws_secret_access_key={SECRET_KEY}"""
    coffer.vault(f"write {schedule.format('config')} {settings}")

    def url():
        status = json.loads(coffer.vault(f"read -format=json {schedule.format('status')}"))["data"]
        assert not status["last_snapshot_error"]
        return status["last_snapshot_url"]

    return coffer.eventually(url, "the snapshot is in the bucket")


@pytest.mark.long
@pytest.mark.timeout(1200)
def test_lost_volumes_lose_no_confirmed_write(cluster, image, namespace, minio):
    cluster.ctr("images", "tag", "--force", image, "localhost/coffer:volumes")
    coffer = namespace("volumes")
    coffer.kubectl("create secret generic seal-key --from-literal=key=" + base64.b64encode(os.urandom(32)).decode())
    values = Path(__file__).with_name("rolling-update.yaml")
    release = ["coffer", ROOT / "Deploy/Helm/coffer", f"--values={values}", "--set=server.image.tag=volumes"]
    release.append("--set=global.tlsDisable=true")
    coffer.helm("install", *release)
    coffer.await_server()
    coffer.token = json.loads(coffer.vault("operator init -format=json"))["root_token"]
    await_one_healthy_cluster(coffer)
    coffer.vault("secrets enable kv")

    with Writer(coffer) as writer:
        writer.await_writes()
        for pod in PODS:
            start = len(writer.confirmed) - 1
            lose_volume(cluster, coffer, pod)
            writer.await_writes()
            print(f"{pod} lost its volume: longest gap {writer.longest_gap(after=start):.1f} s")
    assert writer.lost() == set()

    snapshot = store_snapshot(coffer, minio)
    coffer.helm("uninstall", "coffer", "--wait")
    coffer.kubectl("delete pvc --all")
    keys = [f"--from-literal=AWS_ACCESS_KEY_ID={KEY_ID}", f"--from-literal=AWS_SECRET_ACCESS_KEY={SECRET_KEY}"]
    coffer.kubectl("create secret generic backup-keys", *keys)
    restore = {"url": snapshot, "s3.endpoint": minio, "s3.secretName": "backup-keys"}
    began = time.monotonic()
    coffer.helm("install", *release, *(f"--set=server.restore.{name}={value}" for name, value in restore.items()))
    with Writer(coffer, after=writer.attempts) as later:
        await_one_healthy_cluster(coffer)
        later.await_writes()
    print(f"restored from MinIO: first write {min(later.confirmed.values()) - began:.1f} s after `helm install`")
    later.confirmed |= writer.confirmed
    assert later.lost() == set()
