"""The defences of the program itself, which SECURITY.md names."""

import base64
import contextlib
import json
import re
import subprocess
from pathlib import Path

import pytest

from harness.client import Client
from harness.paths import ROOT
from harness.programs import compile_library, find, require_root
from harness.server_certificate import ServerCertificate
from harness.waiting import eventually

pytestmark = [pytest.mark.independent, pytest.mark.optimised]


def mappings(server):
    for line in Path(f"/proc/{server.process.pid}/maps").read_text().splitlines():
        start, end, permissions = re.match(r"(\w+)-(\w+) (\S+)", line).groups()
        yield int(start, 16), int(end, 16), permissions


def test_relocations_are_read_only_and_c_code_has_stack_protectors(binary):
    def tool(*words):
        return subprocess.check_output([ROOT / "Scripts/toolchain", *words, binary], text=True)

    assert "GNU_RELRO" in tool("readelf", "-lW")
    assert re.search(r"\bNOW\b", tool("readelf", "-dW"))
    assert "__stack_chk_fail" in tool("objdump", "--disassemble=coffer_may_lock_all_memory")


def test_every_stack_has_a_large_guard(servers):
    require_root("reading the mappings of a process that forbids debuggers")
    server = servers.start()
    inaccessible = [end - start for start, end, permissions in mappings(server) if permissions == "---p"]
    # Each thread but the first has a guard, and so has each fiber.
    assert inaccessible.count(256 << 10) >= server.threads() - 1


def test_the_machines_libraft_plays_no_part(servers, tmp_path):
    """Coffer writes into the library's private memory, which is safe only with the version that is linked in."""
    (tmp_path / "raft.c").write_text("int raft_init(void) { __builtin_trap(); }")
    library = tmp_path / "libraft.so.0"
    compile_library(tmp_path / "raft.c", library, "-Wl,-soname,libraft.so.0")
    first = servers.prepare()
    first.environment["LD_PRELOAD"] = str(library)
    first.start()
    servers.start(node="two", joins=first)
    Client(first, first.root).write("cubbyhole/a", a="b")


def writable_memory(server):
    with open(f"/proc/{server.process.pid}/mem", "rb", buffering=0) as memory:
        for start, end, permissions in mappings(server):
            with contextlib.suppress(OSError):
                if permissions == "rw-p":
                    memory.seek(start)
                    yield memory.read(end - start)


@pytest.mark.parametrize("protocol", ["http", "--http1.1", "--http2"])
def test_unseal_keys_do_not_stay_in_memory(servers, tmp_path, protocol):
    require_root("reading the memory of a process that forbids debuggers")
    tls = None if protocol == "http" else ServerCertificate(tmp_path, ["127.0.0.1"])
    server = servers.prepare(seal="# Shamir", tls=tls)
    server.start(wait=False)
    eventually(lambda: Client(server).request("GET", "sys/init"), "the server responds", tolerate=(OSError,))

    def put(path, body):
        options = [protocol, "--cacert", tls.authority] if tls else []
        command = [find("curl"), "-sf", *options, "-XPUT", "--data-binary", "@-", f"{server.url}/v1/{path}"]
        return json.loads(subprocess.check_output(command, input=json.dumps(body), text=True))

    result = put("sys/init", {"secret_shares": 5, "secret_threshold": 3})
    for key in (*result["keys_base64"][:2], result["keys"][2]):
        status = put("sys/unseal", {"key": key})
    assert not status["sealed"]
    Client(server, result["root_token"]).write("sys/seal")
    forms = [key.encode() for key in result["keys_base64"] + result["keys"]]
    forms += [base64.b64decode(key) for key in result["keys_base64"]]
    # The allocator overwrites the first bytes of a freed block, so the end of a key is what would stay.
    ends = [form[-16:] for form in forms]
    marker = server.store.encode()

    def found():
        regions = list(writable_memory(server))
        assert any(marker in region for region in regions), "the memory is readable"
        return [end for end in ends if any(end in region for region in regions)]

    eventually(lambda: not found(), lambda: f"no key is left: {found()}", within=10, every=1)
