"""The fixtures that all system tests can use."""

import contextlib
import os

import pytest

from harness import network
from harness.api_server import APIServer
from harness.cluster import running_cluster
from harness.databases import PostgreSQL
from harness.program import Program
from harness.slow_clock import SlowClock
from harness.waiting import eventually
from harness.webdriver import Browser


class Servers(contextlib.ExitStack):
    """Makes servers, and removes them at the end. The options are those of `Program`."""

    def __init__(self, binary):
        super().__init__()
        self.binary = binary

    def prepare(self, **options):
        """A server that is not started yet."""
        server = Program(self.binary, **options)
        self.callback(server.remove)
        return server

    def start(self, **options):
        server = self.prepare(**options)
        server.start()
        return server

    def start_three(self, **options):
        """Three nodes that vote. The first is the leader."""
        first = self.start(**options)
        nodes = [first, *(self.start(node=name, joins=first, **options) for name in ("two", "three"))]

        def voters():
            with contextlib.closing(first.connection()) as connection:
                answer = connection.request("GET", "/v1/sys/storage/raft/configuration")
            return sum(member["voter"] for member in answer.json["data"]["config"]["servers"])

        eventually(lambda: voters() == 3, "three nodes vote")
        return nodes


@pytest.fixture(scope="session")
def binary(pytestconfig):
    """The path of the program under test."""
    path = os.path.abspath(pytestconfig.getoption("bin"))
    assert os.access(path, os.X_OK), f"There is no program at {path}. `make test` builds it."
    return path


@pytest.fixture
def servers(binary):
    with Servers(binary) as made:
        yield made


@pytest.fixture(scope="module")
def module_servers(binary):
    """For servers that all tests of a file share."""
    with Servers(binary) as made:
        yield made


@pytest.fixture
def server(servers):
    """A development server with the root token `root`."""
    return servers.start(dev=True)


@pytest.fixture
def slow_server(servers):
    """A development server whose time passes only in `clock.sleep`."""
    server = servers.prepare(dev=True)
    server.clock = SlowClock(server.folder, server.environment)
    server.start()
    return server


@pytest.fixture
def three_nodes(servers):
    return servers.start_three()


@pytest.fixture
def postgresql():
    database = PostgreSQL()
    yield database
    database.remove()


@pytest.fixture(scope="module")
def api_server():
    """A Kubernetes API server without nodes."""
    with contextlib.closing(APIServer()) as started:
        yield started


@pytest.fixture(scope="module")
def cluster():
    """A Kubernetes cluster that runs containers. The file's tests run in its network, so ask for it first."""
    with running_cluster() as started:
        yield started


@pytest.fixture(scope="module")
def browser():
    with contextlib.closing(Browser()) as started:
        yield started


@pytest.fixture(scope="module")
def private_network():
    """All tests of the file run in a network that has only loopback. Ask for it before fixtures that listen."""
    with network.private_network():
        yield
