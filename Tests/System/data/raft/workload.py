"""Clients of all three nodes that send random requests about the same few objects."""

import collections
import concurrent.futures
import contextlib
import random
import threading

from harness.waiting import eventually

from .histories import OK, REFUSED, UNKNOWN, Secret, SecretID, Token, WrappingToken

CLIENTS_PER_NODE = 2
# Clients give up before an election ends, so that requests without a response can still take effect.
TIMEOUT = 2
KINDS = {(subject.model, kind) for subject in (Secret, Token, SecretID, WrappingToken) for kind in subject.kinds}
KINDS |= {(subject.model, "create") for subject in (Token, SecretID, WrappingToken)}


class Workload:
    """The seed decides what each client asks for. The order among the clients depends on the machine."""

    def __init__(self, cluster, public_key, seed):
        self.cluster, self.public_key, self.seed = cluster, public_key, seed
        self.histories = []
        self.factories = [
            Secret,
            Secret,
            lambda: Token(public_key),
            lambda: Token(public_key, uses=3),
            SecretID,
            lambda: SecretID(uses=3),
            WrappingToken,
        ]
        # The objects that the clients are working on, by the position of their factory.
        self.current = {}
        self.stopped = threading.Event()

    @contextlib.contextmanager
    def running(self):
        nodes = self.cluster.nodes * CLIENTS_PER_NODE
        with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
            clients = [pool.submit(self.run_client, number, node) for number, node in enumerate(nodes)]
            try:
                yield
            finally:
                self.stopped.set()
                for client in clients:
                    client.result()

    def run_client(self, number, node):
        generator = random.Random(f"{self.seed}/{number}")
        while not self.stopped.is_set():
            position = generator.randrange(len(self.factories))
            history = self.current.get(position)
            if history and not history.is_finished():
                operation = history.perform(generator.choice(history.kinds), node, generator, TIMEOUT)
                has_response = operation["outcome"] != UNKNOWN
            else:
                history = self.factories[position]()
                if has_response := self.add(history, node):
                    self.current[position] = history
            if not has_response:
                # A node that is down refuses connections at once, and would finish all histories with unknown outcomes.
                self.stopped.wait(0.2)

    def add(self, history, node):
        """Creates the object. Returns whether it can be used."""
        self.histories.append(history)
        history.is_created = history.create(node)
        return history.is_created

    def completed(self):
        """The numbers of operations with a known outcome, by model and kind."""
        return collections.Counter(
            (history.model, operation["kind"])
            for history in self.histories
            for operation in history.operations
            if operation["outcome"] in (OK, REFUSED)
        )

    def complete(self, minimum):
        """Asserts that this many further operations of each kind complete, because a history without any is legal."""
        before = self.completed()

        def lacking():
            added = self.completed() - before
            return {kind: added[kind] for kind in KINDS if added[kind] < minimum}

        eventually(lambda: not lacking(), lambda: f"{minimum} operations of each kind, but only {lacking()}", every=0.1)

    def observe(self):
        """Asks once more about each object, because only a later request shows that a change was lost."""

        def ask(history, node):
            operation = history.perform(history.final_kind, node)
            assert operation["outcome"] != UNKNOWN, f"a healthy cluster did not respond:\n{history.describe()}"

        created = [history for history in self.histories if history.is_created]
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            list(pool.map(ask, created, self.cluster.nodes * len(created)))
