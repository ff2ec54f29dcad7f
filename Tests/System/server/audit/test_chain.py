"""A chained log through rotation, restart and kill, and what `audit verify` and `audit query` say about it."""

import json
import os
import shutil
from pathlib import Path

import pytest

from harness.client import Client

from .audited import Audited, stanza

SECRET = "value-that-nobody-may-see"


class Chain(Audited):
    """A log in three files: before a rotation, before an orderly restart, and around a crash that tore an entry."""

    def __init__(self, servers):
        super().__init__(servers)
        self.current, self.oldest, self.middle = (self.folder / f"audit.log{end}" for end in ("", ".1", ".2"))
        # The commands must find the order themselves.
        self.files = [self.middle, self.current, self.oldest]
        device = stanza("file", "main", file_path=self.current, chain="true")
        self.start(device)
        self.write("sys/mounts/secret", type="kv", options={"version": "2"})
        for number in range(20):
            self.write(f"secret/data/a/{number}", data={"password": SECRET})
        self.current.rename(self.oldest)
        self.reload(device)
        for number in range(20):
            self.read(f"secret/data/a/{number}")
        self.server.stop()
        self.current.rename(self.middle)
        self.server.start()
        for number in range(5):
            self.read(f"secret/data/a/{number}")
        self.server.kill()
        os.truncate(self.current, self.current.stat().st_size - 30)

    def resume(self):
        self.server.start()
        self.read("secret/data/a/1")

    def verify(self, *words, status=0):
        return self.command("audit", "verify", *words, status=status)

    def query(self, *flags, status=0):
        return json.loads(self.command("audit", "query", "-format=json", *flags, *self.files, status=status))


@pytest.fixture(scope="module")
def chain(module_servers):
    chain = Chain(module_servers)
    chain.resume()
    return chain


@pytest.fixture
def copy(chain, tmp_path):
    """Copies of the files, for a test to alter."""
    return Copy(chain, tmp_path)


class Copy:
    def __init__(self, chain, folder):
        self.chain = chain
        self.files = [Path(shutil.copy(file, folder)) for file in chain.files]
        self.middle, self.current, self.oldest = self.files
        head = json.loads(chain.verify("-format=json", *chain.files))["head"]
        self.anchor = f"-anchor={head['seq']}:{head['hash']}"

    def verify(self, *flags, status):
        return self.chain.verify(*flags, *(file for file in self.files if file.exists()), status=status)


def change_lines(file, change):
    file.write_bytes(b"".join(change(file.read_bytes().splitlines(keepends=True))))


def test_a_torn_end_has_its_own_status(servers):
    chain = Chain(servers)
    chain.verify(chain.current, chain.oldest, chain.middle, status=3)


def test_the_chain_is_whole_after_rotation_restart_and_crash(chain):
    said = chain.verify("-device=main", *chain.files)
    assert "was torn by a crash" in said
    assert "The log is intact" in said
    report = json.loads(chain.verify("-format=json", *chain.files))
    assert report["verdict"] == "whole"
    assert report["first"] == 1
    assert report["head"]["seq"] == report["entries"]
    assert [Path(file).name for file in report["files"]] == ["audit.log.1", "audit.log.2", "audit.log"]


def test_an_unaltered_copy_reaches_the_anchor(copy):
    copy.verify(copy.anchor, status=0)


def test_a_changed_entry_is_found(copy):
    change_lines(copy.oldest, lambda lines: [*lines[:6], lines[6].replace(b"secret/", b"sekret/", 1), *lines[7:]])
    assert f"{copy.oldest}:7: is not as it was written" in copy.verify(status=2)


def test_a_removed_entry_is_found(copy):
    change_lines(copy.oldest, lambda lines: lines[:6] + lines[7:])
    assert f"{copy.oldest}:7: is entry 8: entry 7 is missing" in copy.verify(status=2)


def test_swapped_entries_are_found(copy):
    change_lines(copy.oldest, lambda lines: [lines[0], lines[2], lines[1], *lines[3:]])
    assert "comes after entry" in copy.verify(status=2)


def test_a_missing_file_in_the_middle_is_found(copy):
    copy.middle.unlink()
    copy.verify(status=2)


def test_a_missing_beginning_passes_only_as_a_partial_log(copy):
    copy.oldest.unlink()
    copy.verify(status=2)
    copy.verify("-partial", status=0)


def test_only_an_anchor_shows_a_missing_last_entry(copy):
    change_lines(copy.current, lambda lines: lines[:-1])
    copy.verify(status=0)
    copy.verify(copy.anchor, status=2)


def test_queries_select_by_path_operation_and_type(chain):
    assert len(chain.query("-path=secret/data/a/7", "-operation=read")) == 2
    paths = {entry["request"]["path"] for entry in chain.query("-path=secret/**", "-type=request")}
    assert paths == {f"secret/data/a/{number}" for number in range(20)}
    assert chain.query("-path=secret/*", status=2) == []
    assert len(chain.query("-limit=3")) == 3


def test_queries_find_denied_requests(chain):
    assert chain.query("-denied", status=2) == []
    assert Client(chain.server, "hvs.nobody").answer("GET", "secret/data/a/1").status == 403
    denied = chain.query("-denied", "-remote-address=127.0.0.0/8")
    assert {entry["request"]["path"] for entry in denied} == {"secret/data/a/1"}


def test_queries_select_by_time(chain):
    assert chain.query("-since=2100-01-01T00:00:00Z", status=2) == []
    assert chain.query("-since=1h")
    assert chain.query("-until=2100-01-01T00:00:00Z")


def test_queries_find_a_value_only_by_the_hash_of_the_device(chain):
    assert chain.query("-value=" + SECRET, status=2) == []
    # Requests with the value, and answers with it.
    assert len(chain.query("-device=main", "-value=" + SECRET, "-operation=create")) >= 20
    flags = "-device=main", "-value=-", "-path=secret/data/a/3", "-type=request"
    said = chain.command("audit", "query", *flags, *chain.files, given=SECRET + "\n")
    assert said.count("secret/data/a/3") == 1
    assert SECRET not in said


def test_commands_read_a_log_from_a_pipe(chain):
    log = chain.oldest.read_text()
    said = chain.command("audit", "query", "-operation=create", "-type=request", "-", given=log)
    assert said.count("secret/data/a/") == 20
    # All requests are root's, about which policies decide nothing.
    simulated = json.loads(chain.command("policy", "simulate", "-format=json", "-audit=-", given=log, status=1))
    assert simulated["requests"] >= 20
    assert simulated["unreadable_lines"] == 0


def test_changes_while_the_server_is_down_are_followed_or_reported(servers):
    chain = Chain(servers)
    chain.resume()

    def rotate_after_a_crash(name):
        chain.server.kill()
        chain.files.append(chain.current.rename(chain.folder / name))
        chain.resume()
        return chain.verify("-device=main", *chain.files)

    # The server finds a rotated file only beside the log.
    assert "begins a new chain: after a crash" not in rotate_after_a_crash("audit.log.4")
    assert "begins a new chain: after a crash" in rotate_after_a_crash("elsewhere")

    # The next entry after a cut leaves a gap.
    chain.server.stop()
    change_lines(chain.current, lambda lines: lines[:-2])
    chain.resume()
    assert "missing" in chain.verify(*chain.files, status=2)
