import contextlib

import pytest

from harness.aws import AWS
from harness.directory import Directory
from harness.programs import find

from .administrator import Administrator
from .objects import Broker, make_keys, serving


@pytest.fixture
def admin(server, tmp_path):
    return Administrator(server, tmp_path)


@pytest.fixture(scope="module")
def aws():
    with contextlib.closing(AWS()) as account:
        yield account


@pytest.fixture(scope="module")
def values(aws, tmp_path_factory):
    """What the upper-case values in OBJECTS stand for."""
    find("slapd")
    with contextlib.ExitStack() as started:
        directory = Directory()
        started.callback(directory.remove)
        addresses = {"AWS": aws.url, "DIRECTORY": directory.url, "BROKER": started.enter_context(serving(Broker))}
        yield addresses | make_keys(tmp_path_factory.mktemp("keys"))
