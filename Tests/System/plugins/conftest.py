"""One server for each file, on which each test has plugins of its own."""

import concurrent.futures

import pytest

from .puppets import Site, root_of


@pytest.fixture(scope="module")
def site(module_servers):
    return Site(module_servers)


@pytest.fixture(scope="module")
def node(site):
    return site.start()


@pytest.fixture(scope="module")
def root(node):
    return root_of(node)


@pytest.fixture
def puppet(site, node):
    """A secrets engine that is not registered yet."""
    return site.puppet(node)


@pytest.fixture
def own_site(servers):
    """For a test that ends or changes its servers."""
    return Site(servers)


@pytest.fixture
def background():
    """Starts a function, and returns its future."""
    threads = concurrent.futures.ThreadPoolExecutor(64)
    yield threads.submit
    threads.shutdown(wait=False)
