"""Fixtures for all tests of data."""

import os
import random

import pytest

pytest.register_assert_rewrite("data.crash", "data.initialization", "data.migrate", "data.raft", "data.seals")


@pytest.fixture(scope="session")
def session_seed():
    return int(os.environ.get("COFFER_SEED") or random.randrange(1 << 32))


@pytest.fixture
def seed(session_seed):
    """A new seed in each run. A failed test shows it, and COFFER_SEED repeats it."""
    print(f"COFFER_SEED={session_seed}")
    return session_seed
