"""Commands write to whatever a user's path leads to, and fail if their output is lost."""

import gzip
import os
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from data.command_line import CommandLine
from harness.http_mock import MockHandler, MockServer
from harness.waiting import HANG_LIMIT

SAVE = ("operator", "raft", "snapshot", "save")


@pytest.fixture(scope="module")
def cli(module_servers):
    return CommandLine(module_servers.start())


def run(cli, *words, stdout=subprocess.PIPE, **environment):
    settings = {"stdout": stdout, "stderr": subprocess.PIPE, "env": {**cli.environment, **environment}, "timeout": 60}
    return subprocess.run([cli.binary, *map(str, words)], **settings)


def is_snapshot(content):
    return b"SHA256SUMS.sealed" in gzip.decompress(content)


@pytest.fixture
def standard_output(tmp_path):
    """A link like /dev/stdout, which a faulty command must not replace for the whole machine."""
    (tmp_path / "stdout").symlink_to("/proc/self/fd/1")
    yield tmp_path / "stdout"
    assert (tmp_path / "stdout").is_symlink()


def test_standard_output_as_pipe_file_and_socket(cli, standard_output, tmp_path):
    result = run(cli, *SAVE, standard_output)
    assert result.returncode == 0 and is_snapshot(result.stdout)
    (tmp_path / "all").write_bytes(b"before")
    with (tmp_path / "all").open("ab") as file:
        assert run(cli, *SAVE, standard_output, stdout=file).returncode == 0
    assert is_snapshot((tmp_path / "all").read_bytes().removeprefix(b"before"))
    ours, theirs = socket.socketpair()
    with ours, theirs:
        assert run(cli, *SAVE, standard_output, stdout=theirs).returncode == 0
        theirs.close()
        assert is_snapshot(ours.makefile("rb").read())


def test_a_named_pipe_stays(cli, tmp_path):
    os.mkfifo(tmp_path / "pipe")
    with ThreadPoolExecutor(1) as pool:
        saved = pool.submit(run, cli, *SAVE, tmp_path / "pipe")
        content = subprocess.check_output(["cat", tmp_path / "pipe"], timeout=HANG_LIMIT)
    assert saved.result().returncode == 0 and is_snapshot(content) and (tmp_path / "pipe").is_fifo()


@pytest.mark.parametrize("exists", [True, False])
def test_the_target_of_a_link_is_replaced(cli, tmp_path, exists):
    (tmp_path / "nas").mkdir()
    target = tmp_path / "nas/latest.snap"
    if exists:
        target.write_text("old")
    (tmp_path / "latest.snap").symlink_to("nas/latest.snap")
    assert run(cli, *SAVE, tmp_path / "latest.snap").returncode == 0
    assert (tmp_path / "latest.snap").is_symlink() and is_snapshot(target.read_bytes())
    assert os.listdir(tmp_path / "nas") == ["latest.snap"] and target.stat().st_mode & 0o777 == 0o600


def test_other_commands_follow_links(cli, tmp_path):
    for name in (".vault-token", ".bashrc"):
        (tmp_path / f"real{name}").touch(0o640)
        (tmp_path / name).symlink_to(f"real{name}")
    token = cli.environment["VAULT_TOKEN"]
    assert run(cli, "login", token, HOME=tmp_path, VAULT_TOKEN="").returncode == 0
    assert run(cli, "-autocomplete-install", HOME=tmp_path).returncode == 0
    assert (tmp_path / "real.vault-token").read_text() == token
    assert "complete" in (tmp_path / "real.bashrc").read_text()
    assert [(tmp_path / name).stat().st_mode & 0o777 for name in ("real.vault-token", "real.bashrc")] == [0o600, 0o640]


def test_lost_output_is_a_failure(cli, standard_output):
    with open("/dev/full", "wb") as full:
        for words in ((*SAVE, standard_output), ("token", "create")):
            result = run(cli, *words, stdout=full)
            assert result.returncode != 0 and b"no space left" in result.stderr, result


class CuttingProxy(MockHandler):
    def do_GET(self):
        self.reply(200, self.server.snapshot[:-20])


def test_a_silent_server_ends_the_download(cli, tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        address = f"http://127.0.0.1:{silent.getsockname()[1]}"
        result = run(cli, *SAVE, tmp_path / "a.snap", VAULT_ADDR=address, VAULT_CLIENT_TIMEOUT="1s")
    assert result.returncode == 2 and os.listdir(tmp_path) == [], result


def test_a_cut_download_replaces_nothing(cli, standard_output, tmp_path):
    good = tmp_path / "backups/night.snap"
    good.parent.mkdir()
    assert run(cli, *SAVE, good).returncode == 0
    snapshot = good.read_bytes()
    (good.parent / "dangling").symlink_to("missing")
    with MockServer(CuttingProxy, snapshot=snapshot) as proxy:
        for path in (good, standard_output, good.parent / "dangling"):
            result = run(cli, *SAVE, path, VAULT_ADDR=proxy.url)
            assert result.returncode == 2 and b"incomplete snapshot" in result.stderr, result
    assert good.read_bytes() == snapshot and sorted(os.listdir(good.parent)) == ["dangling", "night.snap"]
