"""Limits on speed. Only `make bench` applies them, because there a test has the machine to itself."""

import contextlib
import time

import pytest


def speed_limit(seconds):
    """Gives a test the parameter `limit`: these seconds in `make bench`, and otherwise None."""
    return pytest.mark.parametrize("limit", [None, pytest.param(seconds, marks=pytest.mark.bench)])


@contextlib.contextmanager
def takes_at_most(limit):
    began = time.monotonic()
    yield
    seconds = time.monotonic() - began
    assert limit is None or seconds <= limit
