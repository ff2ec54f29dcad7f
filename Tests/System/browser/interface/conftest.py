"""Each test has a server and a tab of its own. The tests of a file share the browser, which takes long to start."""

import contextlib

import pytest

from .person import Person
from .site import Site


@pytest.fixture(scope="module")
def module_person(request):
    """Measurements use the whole browser, as people do."""
    with contextlib.closing(Person(shell=not request.node.get_closest_marker("bench"))) as started:
        yield started


@pytest.fixture
def site(servers, pytestconfig):
    return Site(servers, pytestconfig.getoption("disk"))


@pytest.fixture
def person(module_person, site):
    module_person.begin(site.address)
    yield module_person
    # The report of a failure has this.
    print(module_person.url, module_person.text, sep="\n")
    problems = module_person.problems()
    module_person.leave()
    assert problems == []
