import contextlib

import pytest

from .bench import Bench


@pytest.fixture
def bench(server):
    with contextlib.closing(server.connection()) as connection:
        yield Bench(server, connection)
    assert server.alive, f"the server ended:\n{server.log_tail()}"
