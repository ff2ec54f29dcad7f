"""What clients see of three nodes is linearizable, while nodes are paused or killed and links are cut."""

import collections
import concurrent.futures
import signal
import time

import pytest

from . import histories
from .histories import OK, UNEXPECTED, Secret, SecretID, Token, WrappingToken
from .linearizability import Checker
from .test_failures import FAULTS
from .workload import Workload

pytestmark = pytest.mark.optimised


@pytest.fixture(scope="session")
def checker(tmp_path_factory):
    """Its scope lets pytest build it before the tests enter their private network."""
    return Checker(tmp_path_factory.mktemp("checker"))


@pytest.fixture(scope="module")
def public_key(cluster):
    return histories.prepare(cluster)


@pytest.fixture
def workload(cluster, public_key, seed, request):
    cluster.serving()
    return Workload(cluster, public_key, f"{seed}/{request.node.name}")


def stale_requests(public_key):
    """Requests that need no commit at a node with outdated data, so only the confirmation of leadership stops them.

    Each has an object, what the new leader does with it, and what the former leader is then asked. An object is older
    than the new leader unless that creates it.
    """
    return [
        (Token(public_key), ["create"], "revoke"),
        (Token(public_key), ["create"], "revoke-accessor"),
        (Token(public_key), ["create"], "sign"),
        (Token(public_key), ["revoke"], "sign"),
        (Token(public_key), ["revoke-accessor"], "lookup-self"),
        (SecretID(), ["create"], "destroy"),
        (SecretID(), ["create"], "login"),
        (SecretID(), ["destroy"], "login"),
        (SecretID(uses=1), ["login"], "lookup"),
        (WrappingToken(), ["create"], "unwrap"),
        (WrappingToken(), ["create"], "revoke-accessor"),
        (WrappingToken(), ["unwrap"], "lookup"),
        (Secret(), ["write"], "destroy"),
        (Secret(), ["write"], "check-and-set"),
        (Secret(), ["write"], "read"),
    ]


def replace_paused_leader(workload, delays_news):
    """Requests wait in the sockets of a paused leader while another replaces it.

    When it continues, the news of its successor often wins the race against them. `delays_news` lets the requests win:
    the link to the other nodes is down from the pause until shortly after it.
    """
    cluster, cases = workload.cluster, stale_requests(workload.public_key)

    def perform(history, kind, node):
        is_done = workload.add(history, node) if kind == "create" else history.perform(kind, node)["outcome"] == OK
        assert is_done, history.describe()

    former = cluster.leader()
    for history, changes, _ in cases:
        if "create" not in changes:
            perform(history, "create", former)
    with concurrent.futures.ThreadPoolExecutor(len(cases)) as pool:
        former.signal(signal.SIGSTOP)
        try:
            former.namespace.peers.cut(delays_news)
            successor = cluster.leader(without=former)
            for history, changes, _ in cases:
                for kind in changes:
                    perform(history, kind, successor)
            waiting = [pool.submit(history.perform, kind, former) for history, _, kind in cases]
            # The pause lasts while the requests are sent.
            time.sleep(0.3)
            former.signal(signal.SIGCONT)
            concurrent.futures.wait(waiting, timeout=0.5)
        finally:
            former.signal(signal.SIGCONT)
            former.namespace.peers.cut(False)
        for request in waiting:
            request.result()


def pause_standby(cluster):
    leader = cluster.leader()
    standby = next(node for node in cluster.nodes if node is not leader)
    standby.signal(signal.SIGSTOP)
    time.sleep(3)
    standby.signal(signal.SIGCONT)


def check(checker, workload, fault, rounds, minimum):
    """The clients complete `minimum` operations of each kind before the first fault, and after each."""
    with workload.running():
        workload.complete(minimum)
        for _ in range(rounds):
            fault()
            workload.cluster.serving()
            workload.complete(minimum)
    workload.observe()

    recorded = workload.histories
    outcomes = collections.Counter(operation["outcome"] for history in recorded for operation in history.operations)
    print(f"{rounds} faults, {len(recorded)} histories, {outcomes.total()} operations: {dict(outcomes)}")
    unexpected = [history for history in recorded if any(op["outcome"] == UNEXPECTED for op in history.operations)]
    if unexpected:
        fail(workload, [("with an unexpected response", history) for history in unexpected])
    verdicts = checker.verdicts([{"model": history.model, "operations": history.operations} for history in recorded])
    if failures := [pair for pair in zip(verdicts, recorded, strict=True) if pair[0] != "legal"]:
        fail(workload, failures)


def fail(workload, failures):
    headline = f"{len(failures)} of {len(workload.histories)} histories failed with the seed {workload.seed}"
    details = (f"{history.model}, {verdict}:\n{history.describe()}" for verdict, history in failures[:20])
    pytest.fail("\n".join([headline, *details]), pytrace=False)


def test_a_replaced_leader_that_gets_requests_before_the_news(checker, workload):
    check(checker, workload, lambda: replace_paused_leader(workload, delays_news=True), rounds=2, minimum=3)


@pytest.mark.long
def test_a_replaced_leader_that_gets_requests_and_the_news_at_once(checker, workload):
    check(checker, workload, lambda: replace_paused_leader(workload, delays_news=False), rounds=4, minimum=3)


@pytest.mark.long
@pytest.mark.parametrize("fault", [*FAULTS, pause_standby])
def test_histories_are_linearizable_despite_a_fault(checker, workload, fault):
    check(checker, workload, lambda: fault(workload.cluster), rounds=2, minimum=5)
