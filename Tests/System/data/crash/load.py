"""Clients that write to a server until it is killed, and remember what it has acknowledged."""

import concurrent.futures
import contextlib
import dataclasses
import random
import time

from harness.client import Client
from harness.program import Silence

WRITERS = 6
KEYS_OF_A_WRITER = 12


def value(key, number):
    """What is written to a key as its number-th value; so a value that was never written cannot pass."""
    generator = random.Random(f"{key}/{number}")
    size = generator.choice([0, 20, 200, 2000, 2000, 20000 if number % 40 == 0 else 100])
    return {"n": number, "of": key, "fill": f"{generator.getrandbits(4 * size + 4):x}"}


@dataclasses.dataclass
class Expected:
    """What is known of one key: the last acknowledged write, and one that got no answer."""

    acknowledged: int = 0  # The number of the last acknowledged value; none is 0.
    version: int = 0
    unanswered: int | None = None
    touched: bool = False


def check(connection, key, expected, slack=0):
    """Compares a key with what is known of it; `slack` acknowledged values may be missing."""
    answer = connection.request("GET", f"/v1/kv/data/{key}")
    least = max(0, expected.acknowledged - slack)
    if answer.status == 404:
        assert least == 0, f"{key} is gone: {expected}"
        return
    assert answer.status == 200, key
    data = answer.json["data"]
    number = data["data"].get("n")
    assert least <= number <= expected.acknowledged or number == expected.unanswered, f"{key}: {expected}"
    assert data["data"] == value(key, number), key
    if not slack:
        version = data["metadata"]["version"]
        if number == expected.acknowledged:
            assert version == expected.version, key
        expected.acknowledged, expected.version, expected.unanswered = number, version, None


class Load:
    """Writes secrets and creates tokens on a durable server."""

    def __init__(self, server, seed):
        self.server, self.random = server, random.Random(seed)
        self.expected, self.tokens = {}, []
        Client(server, server.root).write("sys/mounts/kv", type="kv", options={"version": "2"})

    def write_and_kill(self, seconds):
        """Writes for a while and kills the server in the middle of it."""
        with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
            writers = [pool.submit(self._writer, f"w{n}", random.Random(self.random.random())) for n in range(WRITERS)]
            try:
                time.sleep(seconds)
            finally:
                self.server.kill()
        for writer in writers:
            writer.result()

    def check(self, everything=False):
        """Asks for what was written since the last time, and for a sample of the rest."""
        with contextlib.closing(self.server.connection()) as connection:
            for key, expected in self.expected.items():
                if everything or expected.touched or self.random.random() < 0.1:
                    expected.touched = False
                    check(connection, key, expected)
            for token in self.tokens if everything else self.tokens[-4:]:
                answer = connection.request("GET", "/v1/auth/token/lookup-self", token=token)
                assert answer.status == 200, "an acknowledged token is gone"

    def _writer(self, name, generator):
        with contextlib.closing(self.server.connection()) as connection, contextlib.suppress(OSError, Silence):
            serves = True
            while serves:
                if generator.random() < 0.04:
                    serves = self._create_token(connection)
                else:
                    serves = self._write(connection, f"{name}/{generator.randrange(KEYS_OF_A_WRITER)}")

    def _create_token(self, connection):
        answer = connection.request("POST", "/v1/auth/token/create", {"ttl": "5h", "policies": ["default"]})
        if answer.status == 200:
            self.tokens.append(answer.json["auth"]["client_token"])
        return answer.status == 200

    def _write(self, connection, key):
        expected = self.expected.setdefault(key, Expected())
        number = max(expected.acknowledged, expected.unanswered or 0) + 1
        expected.unanswered, expected.touched = number, True
        answer = connection.request("POST", f"/v1/kv/data/{key}", {"data": value(key, number)})
        if answer.status == 503:
            return False  # Under way to its end.
        assert answer.status == 200, key
        version = answer.json["data"]["version"]
        assert version > expected.version, key
        expected.acknowledged, expected.version, expected.unanswered = number, version, None
        return True
