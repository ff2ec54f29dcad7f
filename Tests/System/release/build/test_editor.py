"""After `make editor`, which is a plain `swift build`, sourcekit-lsp finds definitions in other modules."""

import itertools
import json
import subprocess

import pytest

from harness.paths import ROOT
from harness.waiting import eventually

from ..commands import output_of

# The first test waits for the compiler.
pytestmark = [pytest.mark.long, pytest.mark.timeout(3600)]


class LanguageServer:
    def __init__(self, process):
        self.process, self.numbers = process, itertools.count()

    def send(self, method, **fields):
        body = json.dumps({"jsonrpc": "2.0", "method": method, **fields}).encode()
        self.process.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.process.stdin.flush()

    def receive(self):
        header = self.process.stdout.readline()
        assert header.startswith(b"Content-Length: "), header
        self.process.stdout.readline()
        return json.loads(self.process.stdout.read(int(header.split()[1])))

    def ask(self, method, **params):
        number = next(self.numbers)
        self.send(method, id=number, params=params)
        return next(m for m in iter(self.receive, None) if m.get("id") == number and "method" not in m).get("result")


@pytest.fixture(scope="module")
def built():
    output_of("make", "editor", cwd=ROOT)


@pytest.fixture(scope="module")
def editor(built):
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
    with subprocess.Popen([ROOT / "Scripts/toolchain", "sourcekit-lsp"], cwd=ROOT, **pipes) as process:
        try:
            server = LanguageServer(process)
            server.ask("initialize", rootUri=ROOT.as_uri(), capabilities={})
            server.send("initialized", params={})
            yield server
        finally:
            process.kill()


def test_the_program_of_the_debug_build_runs(built):
    assert "(Coffer)" in output_of(ROOT / ".build/debug/coffer", "version")


@pytest.mark.parametrize(
    ("user", "name", "home"),
    [
        ("Sources/Program/RunProgram.swift", "runCommand(", "Sources/CLI/CommandFramework/Invocation/RunCommand.swift"),
        ("Sources/Core/Tokens/Roles/RolePolicies.swift", "Glob.matches", "Sources/Base/Primitives/Strings/Glob.swift"),
    ],
)
def test_a_definition_in_another_module_is_found(editor, user, name, home):
    text, uri = (ROOT / user).read_text(), (ROOT / user).as_uri()
    document = {"uri": uri, "languageId": "swift", "version": 1, "text": text}
    editor.send("textDocument/didOpen", params={"textDocument": document})
    *above, start = text[: text.index(name)].split("\n")
    place = {"textDocument": {"uri": uri}, "position": {"line": len(above), "character": len(start)}}
    # The server answers before it has read the package.
    found = eventually(lambda: editor.ask("textDocument/definition", **place), "it is found", within=300, every=2)
    assert [location["uri"] for location in found] == [(ROOT / home).as_uri()]
