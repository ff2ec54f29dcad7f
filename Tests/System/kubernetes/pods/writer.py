"""A client that writes through the Service of an installation, while a test disturbs it."""

import contextlib
import http.client
import itertools
import json
import threading
import time

from harness.waiting import eventually


class Writer:
    """Writes twenty secrets a second to `kv/`, inside a `with` statement."""

    def __init__(self, coffer, after=0, timeout=2):
        """The names of the secrets are the numbers after `after`."""
        self.timeout = timeout
        self.host, self.token = coffer.field("service/coffer", ".spec.clusterIP"), coffer.token
        # The time of each confirmation, by the secret's name.
        self.confirmed, self.attempts = {}, after
        self.stop, self.thread = threading.Event(), threading.Thread(target=self.write)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.stop.set()
        self.thread.join()

    def call(self, method, path, body=None):
        with contextlib.closing(http.client.HTTPConnection(self.host, 8200, timeout=self.timeout)) as service:
            service.request(method, "/v1/" + path, body, {"X-Vault-Token": self.token})
            response = service.getresponse()
            return response.status, response.read()

    def write(self):
        while not self.stop.wait(0.05):
            self.attempts += 1
            with contextlib.suppress(OSError, http.client.HTTPException):
                if self.call("POST", f"kv/{self.attempts}", '{"a": "b"}')[0] == 204:
                    self.confirmed[str(self.attempts)] = time.monotonic()

    def await_writes(self):
        wanted = len(self.confirmed) + 30
        eventually(lambda: len(self.confirmed) >= wanted, "writes are confirmed")

    def lost(self):
        """The confirmed secrets that the server does not list."""
        return self.confirmed.keys() - json.loads(self.call("GET", "kv?list=true")[1])["data"]["keys"]

    def longest_gap(self, after=0):
        """In seconds, from the confirmation with this number on."""
        times = list(self.confirmed.values())[after:]
        return max(second - first for first, second in itertools.pairwise(times))
