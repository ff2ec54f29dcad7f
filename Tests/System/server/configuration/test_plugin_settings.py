"""The settings for plugins keep them away from the files and the socket of the server."""

import json
import os
import signal
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from harness.client import Client
from harness.preloading import preload
from harness.waiting import HANG_LIMIT, eventually

SCHEDULE = "sys/storage/raft/snapshot-auto/config/nightly"


def prepare(servers, settings="", folder="plugins"):
    """`HERE` in the settings stands for the server's folder."""
    server = servers.prepare()
    Path(server.folder, "plugins").mkdir()
    server.configure(f'plugin_directory = "HERE/{folder}"\n{settings}'.replace("HERE", server.folder))
    return server


def warnings(server):
    """What `diagnose` says about plugins. The server must not be running."""
    words = [server.binary, "operator", "diagnose", "-format=json", f"-config={server.folder}/server.hcl"]
    done = subprocess.run(words, capture_output=True, text=True, env=os.environ | server.environment)
    return done.stdout + done.stderr


@pytest.mark.parametrize(
    ("folder", "settings", "expected"),
    [
        ("missing", "", "cannot use plugin_directory"),
        (".", "", "the data folder"),
        ("plugins", 'log_file = "HERE/plugins/"', "the server's log"),
        ("plugins", 'plugin_readable_paths = ["HERE/raft/raft"]', "would let plugins read the data folder"),
        ("plugins", 'plugin_readable_paths = ["HERE/seal.key"]', "the key or credentials of the seal"),
        ("plugins", 'plugin_readable_paths = ["HERE/server.hcl"]', "the server's configuration"),
        ("plugins", 'plugin_readable_paths = ["/var/run/secrets"]', "ServiceAccount token"),
        ("plugins", "plugin_file_uid = 4711", "but plugin_file_uid is 4711"),
        ("plugins", 'plugin_file_permissions = "0500"', "plugin_file_permissions allows only 0500"),
    ],
)
def test_diagnose_says_why_plugins_cannot_start(servers, folder, settings, expected):
    text = warnings(prepare(servers, settings, folder))
    assert "plugins cannot start" in text and expected in text


def test_a_setting_that_cannot_be_read_stops_the_start(servers):
    server = prepare(servers, 'plugin_file_permissions = "rwx"')
    server.start(wait=False)
    assert server.process.wait(HANG_LIMIT) == 1
    assert "must be an octal mode" in server.log_tail()


def test_good_settings_cause_no_warning(servers):
    settings = f"""plugin_allow_without_landlock = true
        plugin_file_uid = {os.geteuid()}
        plugin_file_permissions = 0777
        plugin_tmpdir = "HERE"
        plugin_readable_paths = ["/var/run/secrets/kubernetes.io/serviceaccount"]"""
    text = warnings(prepare(servers, settings))
    assert "cannot start" not in text and "plugin_file" not in text and "listeners" in text


@pytest.mark.parametrize(
    ("version", "settings", "expected"),
    [
        ("0", "", "plugins cannot start: Landlock is not available"),
        ("0", "plugin_allow_without_landlock = true", "plugins can read and change all files"),
        ("fatal", "", "to SystemCallFilter="),
        ("1", "plugin_file_uid = 4711", "plugins cannot start"),
    ],
)
def test_the_server_starts_with_a_warning(servers, version, settings, expected):
    server = prepare(servers, settings)
    preload(server.environment, "old_landlock")
    server.environment["OLD_LANDLOCK_VERSION"] = version
    server.start()
    assert expected in server.log_tail(1000)


def test_the_development_server_takes_a_folder(servers, tmp_path):
    server = servers.prepare(dev=True)
    server.start(flags=[f"-dev-plugin-dir={tmp_path}/missing"])
    assert "cannot use plugin_directory" in server.log_tail(1000)


def test_a_plugin_block_is_answered_with_its_command(servers):
    block = """plugin "secret" "nomad" {
      command = "nomad-plugin"
      version = "v1.2.3"
      sha256sum = "abc123"
      args = ["--name=a b"]
      env = ["TOKEN=hidden"]
    }"""
    text = warnings(prepare(servers, block))
    command = "coffer plugin register -sha256=abc123 -command=nomad-plugin -version=v1.2.3 '-args=--name=a b'"
    assert f"{command} -env=TOKEN=VALUE secret nomad" in text and "hidden" not in text


def test_audit_files_and_snapshots_stay_out_of_the_plugins_reach(servers):
    server = prepare(servers, 'plugin_readable_paths = ["HERE/shared"]')
    folder = Path(server.folder)
    (folder / "shared").mkdir()
    (folder / "link").symlink_to("plugins")
    server.start()
    root = Client(server, server.root)
    schedule = {"interval": "24h", "storage_type": "local"}
    for name, error in [("plugins", "plugin_directory"), ("link", "plugin_directory"), ("shared", "readable_paths")]:
        device = {"type": "file", "options": {"file_path": f"{folder}/{name}/audit.log"}}
        root.is_refused("PUT", "sys/audit/file", device, status=400, error=error)
        root.is_refused("PUT", SCHEDULE, schedule | {"path_prefix": f"{folder}/{name}/new"}, status=400, error=error)
        assert not list((folder / name).iterdir())
    root.write("sys/audit/file", type="file", options={"file_path": f"{folder}/plugins.log"})
    root.write(SCHEDULE, **schedule, path_prefix=f"{folder}/snapshots")


def test_what_is_already_written_in_the_folder_goes_on(servers):
    server = servers.start()
    folder, root = Path(server.folder, "plugins"), Client(server, server.root)
    folder.mkdir()
    root.write("sys/audit/file", type="file", options={"file_path": f"{folder}/audit.log"})
    root.write(SCHEDULE, interval="24h", storage_type="local", path_prefix=str(folder))
    server.stop()
    server.configure(f'plugin_directory = "{folder}"')
    server.start()
    root.write(SCHEDULE, retain=3)
    assert json.loads((folder / "audit.log").read_text().splitlines()[-1])["request"]["path"] == SCHEDULE


def test_the_operators_socket_refuses_a_process_that_has_ended(servers):
    server = prepare(servers)
    server.start()
    path = f"{server.store}/operator.sock"

    def response(connection):
        connection.settimeout(HANG_LIMIT)
        try:
            connection.sendall(b"GET /v1/sys/health HTTP/1.1\r\nHost: localhost\r\n\r\n")
            return connection.recv(12)
        except ConnectionError:
            return b""

    def is_stopped():
        threads = Path(f"/proc/{server.process.pid}/task").glob("*/stat")
        return all(each.read_text().rpartition(") ")[2].startswith("T") for each in threads)

    with socket.socket(socket.AF_UNIX) as orphaned, socket.socket(socket.AF_UNIX) as own:
        server.process.send_signal(signal.SIGSTOP)
        try:
            eventually(is_stopped, "the server accepts nothing", tolerate=(OSError,))
            connect = f"import socket; socket.socket(fileno={orphaned.fileno()}).connect({path!r})"
            subprocess.run([sys.executable, "-c", connect], pass_fds=[orphaned.fileno()], check=True)
        finally:
            server.process.send_signal(signal.SIGCONT)
        own.connect(path)
        assert (response(orphaned), response(own)) == (b"", b"HTTP/1.1 200")
