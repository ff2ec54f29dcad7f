import pytest

from .importer import Importer


@pytest.fixture(scope="module")
def importer(module_servers):
    return Importer(module_servers.start(dev=True))
