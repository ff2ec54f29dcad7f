import contextlib

import pytest

from .node import Node


@pytest.fixture
def node(binary, tmp_path):
    """It is not started yet."""
    with contextlib.closing(Node(binary, tmp_path)) as made:
        yield made
