"""Each test has a server and a tab of its own. The tests of a file share the browser, which takes long to start."""

import contextlib

import pytest

from .person import Person
from .site import Site


def pytest_addoption(parser):
    parser.addoption("--disk", action="store_true", default=False, help="take the web interface from Sources")
    parser.addoption("--pictures", metavar="FOLDER", default="", help="take pictures of each scene at each width")


@pytest.fixture(scope="module")
def module_person():
    with contextlib.closing(Person()) as started:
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
