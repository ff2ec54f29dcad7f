"""The steps of the workflow and of the action that do not need a runner. `make lint` checks the workflow itself."""

import hashlib
import json
import os
import subprocess
import sys

import pytest

from harness.http_mock import MockHandler, MockServer
from harness.paths import ROOT

from ..commands import output_of


class Hosting(MockHandler):
    """The requests for releases that GitHub and Forgejo have in common."""

    def do_POST(self):
        body = self.read_body()
        is_json = self.headers["Content-Type"] == "application/json"
        self.server.requests.append((self.command, self.path, json.loads(body) if is_json else body))
        is_refused = self.headers["Authorization"] != "token secret" or body == b"too large"
        is_taken = self.path.endswith("/releases") and self.server.drafts
        self.send_response(409 if is_taken else 413 if is_refused else 201)
        if body == b"too large":
            self.server.drafts.append({"id": 7, "draft": True, "tag_name": "v1.2.3"})
        self.end_headers()
        uploads = f"http://{self.headers['Host']}/uploads{{?name,label}}"
        self.wfile.write(json.dumps({"id": 7, "upload_url": uploads, "html_url": "the page"}).encode())

    do_PATCH = do_POST

    def do_GET(self):
        self.reply(200, json.dumps(self.server.drafts).encode())

    def do_DELETE(self):
        self.server.drafts.clear()
        self.reply(204, b"")


@pytest.fixture
def upload(tmp_path):
    """Runs Scripts/Release/upload-release in a tree of version 1.2.3. Returns its result and its requests."""
    for name, text in {
        "Scripts/Release/upload-release": (ROOT / "Scripts/Release/upload-release").read_text(),
        "Sources/Program/Version.swift": 'static let number = "1.21.0+coffer.1.2.3"',
        "CHANGELOG.md": "## 1.2.30\n\nLater.\n\n## 1.2.3, today\n\n### New\n\n[All](a.md).\n\n## 1.2.2\n\nOld.\n",
    }.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)

    def run(tag, content):
        (tmp_path / "a+b.deb").write_bytes(content)
        variables = {"GITHUB_API_URL": server.url, "GITHUB_REPOSITORY": "team/coffer", "GITHUB_TOKEN": "secret"}
        command = [sys.executable, "Scripts/Release/upload-release", tag, "a+b.deb"]
        return subprocess.run(command, cwd=tmp_path, env=variables, capture_output=True, text=True), server.requests

    with MockServer(Hosting, requests=[], drafts=[]) as server:
        yield run


def test_a_release_becomes_public_when_it_has_its_files(upload):
    done, requests = upload("v1.2.3", b"package")
    assert done.stdout == "the page\n", done.stderr
    fields = {"tag_name": "v1.2.3", "name": "Coffer 1.2.3", "body": "### New\n\nAll (`a.md`).", "prerelease": False}
    assert requests == [
        ("POST", "/repos/team/coffer/releases", fields | {"draft": True}),
        ("POST", "/uploads?name=a%2Bb.deb", b"package"),
        ("PATCH", "/repos/team/coffer/releases/7", {"draft": False}),
    ]


def test_a_release_stays_a_draft_if_a_file_is_refused(upload):
    done, requests = upload("v1.2.3", b"too large")
    assert done.returncode == 1 and ": 413 " in done.stderr
    assert [method for method, _, _ in requests] == ["POST", "POST"]
    assert upload("v1.2.3", b"package")[0].stdout == "the page\n"


def test_the_tag_must_be_the_version(upload):
    done, requests = upload("v1.2.4", b"package")
    assert (done.returncode, requests) == (1, []) and "needs v1.2.3" in done.stderr


def test_this_tree_has_a_version_and_notes_for_a_tag(binary):
    version = output_of(binary, "version").partition("+coffer.")[2].split()[0]
    output_of(ROOT / "Scripts/Release/upload-release", "--check", f"v{version}")


@pytest.mark.parametrize("pin", ["none", "right", "wrong"])
def test_the_action_puts_a_checked_program_on_the_path(tmp_path, pin):
    program = b"#!/bin/sh\necho installed\n"
    checksum = hashlib.sha256(program).hexdigest()
    for name in ("coffer-1.2.3-linux-amd64", "coffer-1.2.3-linux-arm64"):
        (tmp_path / name).write_bytes(program)
        with (tmp_path / "SHA256SUMS").open("a") as sums:
            sums.write(f"{checksum}  {name}\n")
    path = tmp_path / "path"
    path.touch()
    variables = {"PATH": os.environ["PATH"], "RUNNER_TEMP": tmp_path, "GITHUB_PATH": path, "COFFER_FROM": tmp_path}
    variables["COFFER_SHA256"] = {"none": "", "right": checksum, "wrong": "0" * 64}[pin]
    done = subprocess.run(["sh", ROOT / ".github/actions/setup-coffer/install"], env=variables)
    if pin == "wrong":
        assert (done.returncode, path.read_text()) == (1, "")
    else:
        assert output_of(f"{path.read_text().strip()}/coffer") == "installed\n"
