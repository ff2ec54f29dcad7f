"""Causes the failures of docs/operate/runbooks.md. The diagnosis must show the cause, and the way out must end it.

The tests in ../pages run the page's commands as they are printed, on a healthy server.
"""

import contextlib
import json
import os
import shutil
import subprocess
import time
from pathlib import Path

import pytest

from harness.kms import KMS
from harness.program import Program
from harness.waiting import eventually

pytestmark = pytest.mark.independent

# Generous, because a busy machine is no failure.
SECONDS = 90


class Node(Program):
    """A server, and the command line of its operator."""

    def coffer(self, command, status=0, token=None, input=None):
        """All output of the command, which must end with this status. `None` accepts any."""
        environment = {
            "VAULT_ADDR": self.url,
            "VAULT_TOKEN": token or self.root or "",
            "VAULT_MAX_RETRIES": "0",
            "HOME": self.folder,
        }
        result = subprocess.run(
            [self.binary, *command.split()],
            env=environment,
            cwd=self.folder,
            input=input or "",
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=SECONDS,
        )
        assert status in (None, result.returncode), f"{command} ended with {result.returncode}: {result.stdout}"
        return result.stdout

    def shows(self, command, text, **options):
        output = self.coffer(command, **options)
        assert text in output, f"{command} does not show {text!r}: {output}"

    def soon_shows(self, command, text):
        outputs = []

        def is_shown():
            outputs.append(self.coffer(command, status=None))
            return text in outputs[-1]

        eventually(is_shown, lambda: f"{command} shows {text!r}: {outputs[-1]}", within=SECONDS, every=0.5)

    def launch(self, *flags):
        """Starts the process again, without waiting for it to be unsealed."""
        self.stop()
        self.start(wait=False, flags=flags)
        self.await_health(time.monotonic(), SECONDS, {200, 429, 501, 503})

    def store_secret(self):
        self.coffer("secrets enable kv")
        self.coffer("kv put kv/app password=s3cret")

    def serves_secret(self):
        self.soon_shows("kv get -field=password kv/app", "s3cret")


class Lab(contextlib.ExitStack):
    def __init__(self, binary):
        super().__init__()
        self.binary = binary

    def node(self, **options):
        node = Node(self.binary, **options)
        self.callback(node.remove)
        return node

    def server(self, **options):
        """One that runs and has a secret."""
        node = self.node(**options)
        node.start(bound=SECONDS)
        node.store_secret()
        return node

    def cluster(self):
        nodes = [self.server()]
        for name in ("two", "three"):
            nodes.append(self.node(node=name, joins=nodes[0]))
            nodes[-1].start(bound=SECONDS)
        nodes[0].soon_shows("read -field=failure_tolerance sys/storage/raft/autopilot/state", "1")
        return nodes


@pytest.fixture
def lab(binary):
    with Lab(binary) as made:
        yield made


def test_a_sealed_server_serves_again_with_the_unseal_keys(lab):
    server = lab.node(seal="# Unseal keys.")
    server.launch()
    keys = json.loads(server.coffer("operator init -format=json"))
    server.root = keys["root_token"]

    def unseal():
        for key in keys["unseal_keys_b64"][:3]:
            server.coffer("operator unseal " + key)
        server.await_health(time.monotonic(), SECONDS, {200})

    unseal()
    server.store_secret()
    server.launch()
    server.shows("status -format=json", '"sealed": true', status=2)
    server.shows("doctor", "coffer operator unseal, with 3 keys", status=2)
    unseal()
    server.serves_secret()


def server_without_key(lab):
    """A running server whose KMS has begun to refuse everything, and the file that makes it do so."""
    kms = KMS()
    lab.callback(kms.close)
    server = lab.server(seal=kms.stanza)
    failure = os.path.join(kms.folder.name, "kms.fail")
    with open(failure, "w") as file:
        file.write("DisabledException the key is disabled")
    server.shows("operator verify-seal", "the key is disabled", status=2)
    server.soon_shows("doctor", "do not restart it")
    server.serves_secret()
    return server, failure


def test_a_server_unseals_itself_when_its_kms_key_is_enabled_again(lab):
    server, failure = server_without_key(lab)
    server.launch()
    server.shows("doctor", "it is sealed, although it unseals itself", status=2)
    os.remove(failure)
    server.serves_secret()


def test_rescue_keys_replace_a_lost_kms_key(lab):
    server, _ = server_without_key(lab)
    add = "operator unseal-keys add -format=json"
    nonce = json.loads(server.coffer(f"{add} -key-shares=1 -key-threshold=1 rescue"))["nonce"]
    key = json.loads(server.coffer(f"{add} -nonce={nonce} rescue -", input=server.recovery_key))["keys"][0]
    server.shows("operator verify-seal -", "The key is valid", input=key, status=2)
    snapshot = os.path.join(server.folder, "rescue.snap")
    server.coffer("operator raft snapshot save " + snapshot)

    lost, server.seal = server.seal, None
    server.configure(extra=lost.replace("{", '{\n  disabled = "true"', 1))
    server.launch()
    server.coffer("operator unseal -migrate " + key)
    server.configure()
    server.launch()
    server.serves_secret()
    server.shows("operator verify-seal -", 'It belongs to "recovery"', input=key)
    server.shows("operator raft snapshot restore -force " + snapshot, "server -restore", status=2)

    copy = lab.node()
    copy.root = server.root
    copy.launch("-restore=" + snapshot)
    copy.coffer("operator unseal -migrate " + key)
    copy.serves_secret()


def test_a_snapshot_brings_lost_data_back(lab):
    server = lab.server()
    server.coffer("operator raft snapshot save backup.snap")
    server.coffer("secrets disable kv")
    Path(server.folder, "damaged.snap").write_bytes(Path(server.folder, "backup.snap").read_bytes()[:-100])
    server.shows("operator raft snapshot inspect damaged.snap", "Error", status=1)
    server.coffer("operator raft snapshot inspect backup.snap")
    server.coffer("operator raft snapshot restore backup.snap")
    server.serves_secret()


def test_a_cluster_without_a_majority_continues_with_a_second_node_or_alone(lab):
    survivor, *others = lab.cluster()
    for node in others:
        node.kill()
    survivor.soon_shows("status", "<none>")
    survivor.soon_shows("doctor", "it has no leader")
    others[0].launch()
    survivor.serves_secret()
    survivor.soon_shows("doctor", "sealed, silent or behind: three")

    others[0].kill()
    survivor.stop()
    survivor.coffer(f"operator recover -alone {survivor.store}")
    survivor.launch()
    survivor.serves_secret()


def test_a_denied_request_is_explained(lab):
    server = lab.server()
    server.coffer("policy write app -", input='path "kv/other" { capabilities = ["read"] }')
    token = server.coffer("token create -policy=app -field=token").strip()
    answer = server.connection(token=token).request("GET", "/v1/kv/app")
    assert answer.status == 403, answer
    server.shows("list -detailed sys/policies/explain", "kv/app")
    server.shows("policy explain -request=" + answer.headers["x-vault-request-id"], 'path "kv/app"', status=None)
    server.coffer("policy write app -", input='path "kv/app" { capabilities = ["read"] }')
    server.shows("read kv/app", "s3cret", token=token)


def test_a_blocked_audit_device_is_named_and_recovers(lab):
    server = lab.server()
    volumes = {name: os.path.join(server.folder, name) for name in ("first", "second")}
    for name, volume in volumes.items():
        os.mkdir(volume)
        server.coffer(f"audit enable -path={name} file file_path={volume}/audit.log")

    def lose(volume, health):
        """A file in place of the folder keeps the server from creating it again."""
        server.stop()
        shutil.rmtree(volume)
        Path(volume).touch()
        server.start(wait=False)
        # A node that is still sealed has status 503, too.
        server.await_health(time.monotonic(), SECONDS, {health})
        server.soon_shows("status -format=json", '"sealed": false')

    lose(volumes["first"], 200)
    server.serves_secret()
    server.shows("doctor", "the audit device first/ cannot write", status=2)
    lose(volumes["second"], 503)
    server.shows("read kv/app", "Code: 500", status=2)
    server.shows("doctor", "no audit device can write", status=2)
    assert "path=second/" in server.log_tail(50), server.log_tail(50)
    for volume in volumes.values():
        os.remove(volume)
        os.mkdir(volume)
    server.serves_secret()
    server.soon_shows("doctor -all", "[ok] audit: first/, second/")


def test_a_full_lease_quota_is_named_and_revoking_frees_it(lab):
    server = lab.server()
    server.coffer("auth enable userpass")
    server.coffer("write auth/userpass/users/ci password=pipeline")
    login = "write auth/userpass/login/ci password=pipeline"
    for _ in range(10):
        server.coffer(login)
    total = "read -format=json sys/internal/counters/tokens"
    server.shows(total, '"total": 11')
    server.coffer("write sys/quotas/lease-count/pipelines path=auth/userpass/ max_leases=10")
    server.soon_shows("doctor", "the quota pipelines has 10 of 10 leases, so it refuses new ones")
    server.shows(login, "Code: 429", status=2)
    server.coffer("lease revoke -prefix auth/userpass/login/")
    server.soon_shows(total, '"total": 1\n')
    server.soon_shows(login, "token_accessor")


def test_a_snapshot_undoes_a_failed_upgrade(lab):
    """The way back on a single node: an empty folder, and the snapshot from before."""
    server = lab.server()
    server.coffer("operator raft snapshot save before-upgrade.snap")
    server.coffer("kv put kv/app password=later")
    server.stop()
    os.rename(server.store, server.store + ".upgraded")
    server.launch("-restore=" + os.path.join(server.folder, "before-upgrade.snap"))
    server.serves_secret()


def test_a_failing_snapshot_schedule_is_named_and_recovers(lab):
    server = lab.server()
    server.shows("doctor", "the server takes no regular snapshots")
    volume = os.path.join(server.folder, "backups")
    Path(volume).touch()
    schedule = "write sys/storage/raft/snapshot-auto/config/nightly interval=24h storage_type=local path_prefix="
    server.coffer(schedule + volume)
    server.soon_shows("doctor", "the schedule nightly fails")
    server.shows("read -field=last_snapshot_error sys/storage/raft/snapshot-auto/status/nightly", volume)
    server.coffer(schedule + volume + "-2")
    server.soon_shows("doctor -all", "[ok] snapshots: the last good one is 0 hours old")
