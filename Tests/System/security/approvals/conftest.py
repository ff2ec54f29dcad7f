import uuid

import pytest

from .team import Team


@pytest.fixture(scope="module")
def company(module_servers):
    """The root namespace of a server with an audit log."""
    server = module_servers.start(dev=True)
    made = Team(server)
    made.root.write("sys/audit/file", type="file", options={"file_path": f"{server.folder}/audit.log"})
    return made


@pytest.fixture
def team(company):
    """A namespace for one test."""
    return company.below(uuid.uuid4().hex[:8])
