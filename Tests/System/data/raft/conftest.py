import shutil

import pytest

from .cluster import Cluster


@pytest.fixture(scope="module")
def cluster(private_network, binary, tmp_path_factory):
    folder = tmp_path_factory.mktemp("nodes")
    with Cluster(binary, folder) as started:
        started.start()
        yield started
    # The nodes' logs stay, to explain a failure.
    for node in started.nodes:
        shutil.rmtree(f"{node.folder}/data")
