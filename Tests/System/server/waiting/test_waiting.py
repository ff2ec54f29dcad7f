"""A request that waits never keeps others from being answered.

Each test does something that could stop the server, beside ordinary requests. The `large` variants run longer, and
`-s` shows how long the ordinary requests took.
"""

import contextlib
import shlex
import time

import pytest

from harness.waiting import HANG_LIMIT

from .load import Clients, Crowd, SilentDatabase

pytestmark = [
    pytest.mark.independent,
    pytest.mark.timeout(900),
    pytest.mark.usefixtures("many_descriptors"),
    pytest.mark.parametrize(
        "is_large", [False, pytest.param(True, marks=[pytest.mark.long, pytest.mark.bench])], ids=["small", "large"]
    ),
]

QUICK = [("health", "GET", "sys/health"), ("KV reads", "GET", "secret/data/k")]
NEW_TOKENS = [("new tokens", "POST", "auth/token/create", {"policies": ["default"], "ttl": "24h"})]


@pytest.fixture
def server(servers):
    server = servers.prepare()
    server.start()
    ask(server, "POST", "sys/mounts/secret", {"type": "kv", "options": {"version": "2"}})
    ask(server, "POST", "secret/data/k", {"data": {"a": "b"}})
    return server


def ask(server, method, path, body=None):
    with contextlib.closing(server.connection(timeout=HANG_LIMIT)) as connection:
        answer = connection.request(method, "/v1/" + path, body)
    assert answer.status in (200, 204), f"{method} {path}: {answer}"
    return answer


def assert_all_answered(clients, title, allowed=(200, 204)):
    print(f"\n{title}")
    clients.print_times()
    assert all(clients.answers)
    assert clients.statuses() <= set(allowed)


def assert_answers_and_stops(server):
    assert ask(server, "GET", "sys/health").status == 200
    assert server.stop() == 0, server.log_tail(100)


def create_tokens(server, count):
    body = '{"policies":["default"],"ttl":"24h"}'
    request = (
        f"POST /v1/auth/token/create HTTP/1.1\r\nHost: h\r\nX-Vault-Token: {server.root}\r\n"
        f"Content-Length: {len(body)}\r\n\r\n{body}"
    ).encode()
    with contextlib.closing(server.connection(timeout=HANG_LIMIT)) as connection:
        connection.open()
        for _ in range(count // 100):
            connection.socket.sendall(request * 100)
            for _ in range(100):
                assert connection.answer().status == 200


def test_browsers_are_answered_while_the_cross_origin_settings_change(server, is_large):
    """Browsers name their origin with each request, and the server looks it up in these settings."""
    settings = {"enabled": True, "allowed_origins": "*"}
    ask(server, "POST", "sys/config/cors", settings)
    origin = [("Origin", "http://ui.example")]
    writers = [
        [("writes", "POST", f"secret/data/k{n}", {"data": {"n": n}}, origin)] for n in range(32 if is_large else 8)
    ]
    changes = [("changes", "POST", "sys/config/cors", {**settings, "allowed_headers": f"X-{n}"}) for n in range(7)]
    with Clients(server, *writers, changes) as clients:
        time.sleep(30 if is_large else 4)
    assert_all_answered(clients, "requests of browsers beside changes of sys/config/cors")
    assert_answers_and_stops(server)


def test_others_are_answered_while_a_thousand_clients_wait_for_a_silent_database(server, is_large):
    with contextlib.closing(SilentDatabase()) as database:
        connection = {
            "plugin_name": "postgresql-database-plugin",
            "connection_url": "postgresql://{{username}}:{{password}}"
            + f"@127.0.0.1:{database.port}/d?sslmode=disable",
            "username": "u",
            "password": "p",
            "allowed_roles": "*",
            "verify_connection": False,
        }
        ask(server, "POST", "sys/mounts/database", {"type": "database"})
        for n in range(20):
            ask(server, "POST", f"database/config/c{n}", connection)
            role = {"db_name": f"c{n}", "creation_statements": ['CREATE ROLE "{{name}}"']}
            ask(server, "POST", f"database/roles/r{n}", role)
        crowd = Crowd(server, [f"database/creds/r{n % 20}" for n in range(1000)])
        with Clients(server, QUICK) as clients:
            crowd.run(20 if is_large else 5)
    assert_all_answered(clients, "health and KV reads beside a silent database (goal: p99 100 ms)")
    print(f"  answers about credentials, by status: {dict(crowd.statuses)}")
    assert crowd.unanswered == 0
    # Some are told to come later, and when.
    assert crowd.statuses[503] > 0
    assert crowd.without_retry_after == 0
    assert_answers_and_stops(server)


def test_requests_are_answered_while_a_new_limit_of_leases_counts_all_tokens(server, is_large):
    count = 50_000 if is_large else 3000
    create_tokens(server, count)
    if is_large:
        with Clients(server, QUICK, NEW_TOKENS) as clients:
            time.sleep(5)
        assert_all_answered(clients, "requests without changes of limits")
        count += len(clients.answers[1])
    with Clients(server, QUICK, NEW_TOKENS) as clients:
        for change in range(4):
            began = time.monotonic()
            ask(server, "POST", "sys/quotas/lease-count/q", {"max_leases": 10 * count + change})
            print(f"  a limit over {count} tokens was written in {time.monotonic() - began:.2f} s")
    assert_all_answered(clients, "requests beside changes of limits (goal: none takes 50 ms longer than without)")
    assert ask(server, "GET", "sys/quotas/lease-count/q").json["data"]["counter"] == count + len(clients.answers[1])
    assert_answers_and_stops(server)


@pytest.mark.limits_memory
def test_with_little_memory_large_writes_wait_or_are_refused(server, is_large, tmp_path):
    # The server was initialised without the limit, so only requests meet it.
    server.stop()
    limited = tmp_path / "limited"
    limited.write_text(f'#!/bin/sh\nulimit -v 2000000\nexec {shlex.quote(server.binary)} "$@"\n')
    limited.chmod(0o700)
    server.binary = str(limited)
    server.start()
    body = b'{"data":{"v":"' + b"x" * 960_000 + b'"}}'
    with Clients(server, *([("large writes", "POST", f"secret/data/large{n}", body)] for n in range(16))) as clients:
        time.sleep(15 if is_large else 5)
    assert_all_answered(clients, "large writes with little memory", allowed=(200, 503))
    assert_answers_and_stops(server)
