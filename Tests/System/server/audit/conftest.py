import pytest

from .audited import Audited


@pytest.fixture
def audited(servers):
    return Audited(servers)
