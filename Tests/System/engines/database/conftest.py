import contextlib

import pytest

from harness.postgresql import Way

from .lab import Lab


@pytest.fixture
def lab(postgresql, servers):
    with contextlib.closing(Way(postgresql.port)) as way:
        yield Lab(servers.start(), postgresql, way)
