"""Requests that could use up time, memory or threads."""

import contextlib
import os
import socket
from pathlib import Path

from harness.speed import speed_limit, takes_at_most
from harness.waiting import HANG_LIMIT


def processor_seconds(server):
    """Unlike the time of the clock, it does not depend on other processes."""
    fields = Path(f"/proc/{server.process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def test_json_limits(bench):
    """CVE-2025-6203, CVE-2025-12044, CVE-2025-59043: the parser stops at its limits."""
    bodies = {
        "deep arrays": b'{"data":{"a":' + b"[" * 100000 + b"]" * 100000 + b"}}",
        "deep objects": b'{"a":' * 50000 + b"1" + b"}" * 50000,
        "many entries": b'{"data":{' + b",".join(b'"k%d":1' % n for n in range(20000)) + b"}}",
        "many elements": b'{"data":{"a":[' + b",".join([b"1"] * 50000) + b"]}}",
        "long text": b'{"data":{"a":"' + b"a" * (2 << 20) + b'"}}',
        "open end": b'{"data":{"a":' + b"[" * 1000000,
        "a long number": b'{"data":{"a":' + b"9" * 3000000 + b"}}",
    }
    for name, body in bodies.items():
        for token in (None, bench.program.root):
            before = processor_seconds(bench.program)
            answer = bench.root.request("POST", "/v1/secret/data/x", body, token=token)
            assert answer.status in (400, 403, 413), f"{name}: {answer}"
            assert processor_seconds(bench.program) - before < 1, name


def test_body_size(bench):
    """CVE-2023-6337: a body above the limit is refused before it is in memory."""
    before = bench.program.resident()
    answer = bench.root.raw(
        b"POST /v1/secret/data/x HTTP/1.1\r\nHost: a\r\nX-Vault-Token: root\r\nContent-Length: 99999999999\r\n\r\n"
    )
    assert answer.status == 413, answer
    for length in (b"-1", b"1, 2", b"18446744073709551616", b"0x10", b"1 1", b"+5", b"\xb2"):
        answer = bench.program.connection().raw(
            b"POST /v1/secret/data/x HTTP/1.1\r\nHost: a\r\nContent-Length: " + length + b"\r\n\r\n"
        )
        assert answer.status in (400, 413), f"length {length}: {answer}"
    piece = b"100000\r\n" + b"a" * (1 << 20) + b"\r\n"
    with socket.create_connection(("127.0.0.1", bench.program.port), timeout=HANG_LIMIT) as stream:
        answer = b""
        try:
            stream.sendall(
                b"POST /v1/secret/data/x HTTP/1.1\r\nHost: a\r\nX-Vault-Token: root\r\n"
                b"Transfer-Encoding: chunked\r\n\r\n"
            )
            for _ in range(64):
                stream.sendall(piece)
        except OSError:
            pass
        with contextlib.suppress(ConnectionError):
            answer = stream.recv(1000)
        assert answer.startswith(b"HTTP/1.1 413") or answer == b"", answer
    assert bench.program.resident() - before < 48 << 20, "a body beyond the bound was held"
    assert bench.read("sys/health").status == 200


@speed_limit(3)
def test_half_open_clients(servers, limit):
    """CVE-2024-6468: silent and slow connections do not block other clients."""
    # The server never drops them, so a request that waited for them would hang.
    server = servers.start(listener='http_read_header_timeout = "1h"\nhttp_read_timeout = "1h"')
    streams = []
    threads = server.threads()
    try:
        for number in range(800):
            stream = socket.create_connection(("127.0.0.1", server.port), timeout=HANG_LIMIT)
            stream.sendall(
                [
                    b"",
                    b"G",
                    b"GET /v1/sys/health HTTP/1.1\r\nHost: a\r\n",
                    b"POST /v1/secret/data/x HTTP/1.1\r\nContent-Length: 1000\r\n\r\n{",
                    b"\x16\x03\x01\x02\x00\x01\x00",
                ][number % 5]
            )
            streams.append(stream)
        with takes_at_most(limit):
            for _ in range(50):
                assert server.connection().request("GET", "/v1/sys/health").status == 200
        assert server.threads() <= threads + 16, f"{server.threads()} threads for clients that wait"
    finally:
        for stream in streams:
            stream.close()


def test_memory_after_refused_requests(bench):
    """CVE-2023-5954: refused requests do not increase the memory use."""
    token = bench.token(
        'path "secret/data/{{identity.entity.id}}/*" { capabilities = ["read"] }\n'
        'path "a/+/b*" { capabilities = ["deny"] }'
    )

    def refused(count):
        for number in range(count):
            yield "GET", f"secret/data/{number}/x", token, None
            yield "GET", f"a/{number}/bc", token, None
            yield "GET", f"nowhere/{number}", f"hvs.{number:024d}", None
            yield "POST", "auth/token/lookup", bench.program.root, {"token": f"hvs.{number:024d}"}

    assert bench.statuses_of(refused(1500)) == {403}
    before = bench.program.resident()
    assert bench.statuses_of(refused(3000)) == {403}
    assert bench.program.resident() - before < 4 << 20


def test_many_tokens(bench):
    """Ten thousand tokens neither stop the server nor use much memory."""
    before = bench.program.resident()
    request = "POST", "auth/token/create", bench.program.root, {"policies": ["default"], "ttl": "10m"}
    assert bench.statuses_of([request] * 10_000) == {200}
    assert bench.program.resident() - before < 60 << 20
