"""Clients that keep a server busy, and a database that keeps it waiting."""

import collections
import contextlib
import itertools
import multiprocessing
import selectors
import socket
import threading
import time

from harness.program import Silence
from harness.waiting import HANG_LIMIT

# Nobody waits so long for an answer, not even from a program with a sanitizer on a busy machine.

forking = multiprocessing.get_context("fork")


class SilentDatabase:
    """Accepts connections and never says a word."""

    def __init__(self):
        self.socket = socket.create_server(("127.0.0.1", 0), backlog=1024)
        self.port = self.socket.getsockname()[1]
        self.taken = []
        self.thread = threading.Thread(target=self.accept, daemon=True)
        self.thread.start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                self.taken.append(self.socket.accept()[0])

    def close(self):
        self.socket.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        for each in self.socket, *self.taken:
            each.close()


class Clients:
    """Clients that go on asking while the body of a `with` runs.

    Each has one connection, and makes the requests of its list in turn: (name, method, path, ...). Afterwards `answers`
    has a list of (name, status, seconds) for each. They are processes, so that they do not wait for one another here.
    """

    def __init__(self, server, *lists):
        self.server, self.lists = server, lists
        self.started, self.end = forking.Semaphore(0), forking.Event()
        self.answers, self.pipes, self.processes = [], [], []

    def __enter__(self):
        for requests in self.lists:
            ours, theirs = forking.Pipe(duplex=False)
            process = forking.Process(target=self.work, args=(requests, theirs), daemon=True)
            process.start()
            theirs.close()
            self.pipes.append(ours)
            self.processes.append(process)
        # A short body could otherwise be over before a client has begun.
        for _ in self.lists:
            assert self.started.acquire(timeout=HANG_LIMIT), "a client does not start"
        return self

    def __exit__(self, *_):
        self.end.set()
        try:
            for pipe in self.pipes:
                assert pipe.poll(2 * HANG_LIMIT), "a client hangs"
                self.answers.append(pipe.recv())
        finally:
            for pipe, process in zip(self.pipes, self.processes, strict=True):
                pipe.close()
                process.kill()
                process.join()

    def work(self, requests, pipe):
        connection, answers = self.server.connection(timeout=HANG_LIMIT), []
        self.started.release()
        for name, method, path, *rest in itertools.cycle(requests):
            began = time.monotonic()
            try:
                status = connection.request(method, "/v1/" + path, *rest).status
            except (OSError, Silence) as silence:
                status = f"no answer: {silence}"
            answers.append((name, status, time.monotonic() - began))
            if isinstance(status, str) or self.end.is_set():
                break
            time.sleep(0.001)
        pipe.send(answers)

    def statuses(self):
        return {status for answers in self.answers for _, status, _ in answers}

    def print_times(self):
        by_name = collections.defaultdict(list)
        for name, _, seconds in itertools.chain(*self.answers):
            by_name[name].append(seconds * 1000)
        for name, times in sorted(by_name.items()):
            times.sort()
            print(
                f"  {name}: {len(times)} requests, median {times[len(times) // 2]:.1f} ms, "
                f"p99 {times[len(times) * 99 // 100]:.1f} ms, worst {times[-1]:.1f} ms"
            )


class Crowd:
    """A client for each path, with a connection of its own. Each comes again a second after its answer."""

    def __init__(self, server, paths):
        self.server, self.paths = server, paths
        self.statuses = collections.Counter()
        self.unanswered = self.without_retry_after = 0

    def run(self, seconds):
        later, end = [(0.0, path) for path in self.paths], time.monotonic() + seconds
        with selectors.DefaultSelector() as waiting:
            while (later or waiting.get_map()) and (now := time.monotonic()) < end + HANG_LIMIT:
                for due, path in later:
                    if due <= now:
                        waiting.register(self.send(path), selectors.EVENT_READ, (path, bytearray()))
                later = [(due, path) for due, path in later if now < due < end]
                for key, _ in waiting.select(0.05):
                    path, answer = key.data
                    if self.receive(key.fileobj, answer):
                        continue
                    waiting.unregister(key.fileobj)
                    key.fileobj.close()
                    self.count(answer)
                    if (due := time.monotonic() + 1) < end:
                        later.append((due, path))
            for key in waiting.get_map().values():
                key.fileobj.close()
                self.unanswered += 1

    def send(self, path):
        client = socket.create_connection(("127.0.0.1", self.server.port), timeout=HANG_LIMIT)
        headers = f"Host: h\r\nConnection: close\r\nX-Vault-Token: {self.server.root}\r\n"
        client.sendall(f"GET /v1/{path} HTTP/1.1\r\n{headers}\r\n".encode())
        return client

    @staticmethod
    def receive(client, answer):
        """Whether more may come."""
        try:
            data = client.recv(1 << 16)
        except OSError:
            return False
        answer.extend(data)
        return bool(data)

    def count(self, answer):
        if not answer.startswith(b"HTTP/1.1 "):
            self.unanswered += 1
            return
        status = int(answer[9:12])
        self.statuses[status] += 1
        if status == 503 and b"\r\nretry-after: " not in answer.lower():
            self.without_retry_after += 1
