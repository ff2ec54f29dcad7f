"""Random and hostile requests over all routes of the server's own OpenAPI document."""

import collections
import contextlib
import os

import pytest

from harness.client import Client
from harness.program import Silence

from .generator import CANARY, Generator

# Random values must not lead the server to another machine.
pytestmark = pytest.mark.usefixtures("private_network")

REQUESTS = 4000
SEED = os.environ.get("COFFER_HOSTILE_SEED", "20")
# Bytes that the second, identical run may add.
GROWTH = 12 << 20
DEADLINE = 30.0


def prepare(admin):
    admin.write("sys/mounts/kv1", type="kv")
    admin.write("sys/mounts/ssh", type="ssh")
    admin.write("sys/mounts/pki", type="pki")
    admin.write("pki/root/generate/internal", common_name="Root", key_type="ec")
    admin.write("pki/roles/a", allow_any_name=True, key_type="ec", ttl="1h")
    admin.write("sys/audit/first", type="file", options={"file_path": os.path.join(admin.server.folder, "first.log")})


def restore(admin, generator):
    """What requests may have taken away: a token that may little, and the engine at secret/."""
    generator.limited = admin.login("auth/token/create", policies=["default"]).token
    admin.answer("POST", "sys/mounts/secret", {"type": "kv", "options": {"version": "2"}})
    admin.answer("DELETE", "sys/config/cors")


def is_json_object(answer):
    try:
        return isinstance(answer.json, dict)
    except ValueError:
        return False


def faults_of(request, answer):
    is_health = request.route == "/sys/health"
    # Clients ask for the status of health themselves, wait for the first text when they delete an issuer, and know the
    # second.
    texts = b"unable to find PKI issuer", b"raft backend not in use"
    is_expected = (is_health and "code=" in request.path) or any(text in answer.body for text in texts)
    if answer.status >= 500 and not is_expected:
        yield f"answered {answer}"
    if answer.status >= 400 and answer.body:
        if CANARY.encode() in answer.body:
            yield f"an error shows a secret: {answer}"
        if not is_health and "/ocsp" not in request.route and not is_json_object(answer):
            yield f"an error that is no JSON object: {answer}"


def send_all(admin, document):
    """Returns the faults in the answers. A server that falls silent ends the test."""
    server, faults, statuses = admin.server, [], collections.Counter()
    generator = Generator(document, int(SEED), server.folder)
    with (
        contextlib.closing(server.connection(timeout=DEADLINE)) as connection,
        contextlib.closing(server.connection(token=None, timeout=DEADLINE)) as health,
    ):
        for number in range(REQUESTS):
            if number % 100 == 0:
                restore(admin, generator)
            request = generator.next()
            try:
                answer = connection.request(request.method, request.path, request.body, request.headers, request.token)
                assert health.request("GET", "/v1/sys/health").status == 200, f"after {request}"
            except (OSError, Silence) as error:
                pytest.fail(f"no answer to {request}, or to health after it: {error}\n{server.log_tail(30)}")
            statuses[answer.status] += 1
            faults += [f"{request}\n    {fault}" for fault in faults_of(request, answer)]
    print(f"seed {SEED}, {len(document['paths'])} paths, statuses: {sorted(statuses.items())}")
    return faults


@pytest.mark.timeout(600)
def test_the_server_answers_without_errors_of_its_own_and_does_not_grow(server):
    admin = Client(server, server.root)
    prepare(admin)
    document = admin.request("GET", "sys/internal/specs/openapi")
    faults = send_all(admin, document)
    first = server.resident()
    faults += send_all(admin, document)
    second = server.resident()
    print(f"resident memory after the first run {first >> 20} MB, after the second {second >> 20} MB")
    assert not faults, "\n".join(faults[:40])
    assert second - first <= GROWTH
