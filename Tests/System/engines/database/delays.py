"""How long a request may take while others wait for a database."""

import time

import pytest

# In seconds. The first allows for busy processors, and is still less than the server waits for a database.
LONGEST_DELAYS = [pytest.param(4.0, id="4s"), pytest.param(1.0, id="1s", marks=pytest.mark.bench)]


def seconds_of(call):
    began = time.monotonic()
    call()
    return time.monotonic() - began
