import pytest

from .api import API


@pytest.fixture
def api(server):
    """Of a new development server."""
    return API(server)


@pytest.fixture
def engine(request):
    """One of `harness.engines` with its running system. The parameter is the function that starts it."""
    started = request.param()
    yield started
    started.system.remove()
