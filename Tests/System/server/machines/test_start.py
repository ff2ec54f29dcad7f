"""Settings of a Vault's configuration, and what a started server does with them."""

import json
import subprocess
import time
from pathlib import Path

import pytest

from harness.client import Client
from harness.server_certificate import ServerCertificate
from harness.waiting import HANG_LIMIT


def test_a_server_starts_with_the_forms_of_vault(servers, tmp_path):
    suite = 'tls_cipher_suites = "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305"\ntls_max_version = "tls12"'
    settings = f'default_lease_ttl = "0h"\nmax_lease_ttl = 0\nui = false\nlog_file = "{tmp_path}/"'
    server = servers.start(tls=ServerCertificate(tmp_path, ["127.0.0.1"]), listener=suite, extra=settings)
    root = Client(server, server.root)
    token = root.request("POST", "auth/token/create", {"policies": ["default"]})["auth"]
    assert token["lease_duration"] == 768 * 3600
    connection = server.connection()
    assert [connection.request("GET", path).status for path in ("/ui/", "/ui", "/")] == [404, 404, 404]
    assert connection.socket.cipher()[0] == "ECDHE-ECDSA-CHACHA20-POLY1305"
    connection.close()
    assert (tmp_path / "vault.log").read_text()


def test_file_storage_without_clustering_stays_alone(servers):
    first = servers.start()
    server = servers.prepare(extra="disable_clustering = true")
    configuration = Path(server.folder, "server.hcl")
    configuration.write_text(configuration.read_text().replace('storage "raft"', 'storage "file"'))
    server.start(wait=False)
    server.await_health(time.monotonic(), 60, {501})
    answer = Client(server).answer("POST", "sys/storage/raft/join", {"leader_api_addr": first.url})
    assert answer.status >= 400 and b"disable_clustering" in answer.body, answer


@pytest.mark.optimised
def test_a_second_server_names_the_process_that_uses_the_data_folder(servers, binary):
    server = servers.start()
    command = [binary, "server", f"-config={server.folder}/server.hcl"]
    done = subprocess.run(command, cwd=server.folder, capture_output=True, text=True, timeout=HANG_LIMIT)
    assert done.returncode != 0
    assert f"in use by process {server.process.pid}:" in done.stderr


def test_doctor_raises_no_false_alarm_and_leaves_the_sockets_alone(servers, binary):
    server = servers.prepare()
    socket = Path(server.folder, "api.sock")
    server.configure(extra=f'listener "unix" {{ address = "{socket}" }}')
    server.start()
    root = Client(server, server.root)
    root.write("sys/mounts/pki", type="pki", config={"max_lease_ttl": "87600h"})
    root.write("pki/root/generate/internal", common_name="Shop Root", key_type="ec", ttl="87600h")
    done = subprocess.run(
        [binary, "doctor", "-format=json", f"-config={server.folder}/server.hcl"],
        env={"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root, "HOME": server.folder},
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "info" in [finding["result"] for finding in json.loads(done.stdout)["findings"] if finding["check"] == "pki"]
    assert socket.is_socket()
