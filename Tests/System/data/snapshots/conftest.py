"""What several files of this folder share."""

import contextlib
import urllib.request

import pytest

from harness.bucket import Bucket
from harness.minio import running_minio
from harness.ports import free_port
from harness.postgresql import Cluster
from harness.waiting import eventually


@pytest.fixture
def bucket():
    with contextlib.closing(Bucket()) as started:
        yield started


@pytest.fixture
def minio(tmp_path):
    with running_minio("127.0.0.1", tmp_path, free_port()) as address:
        eventually(lambda: urllib.request.urlopen(address + "/minio/health/ready"), "it serves", tolerate=OSError)
        yield address


@pytest.fixture
def database():
    started = Cluster()
    yield started
    started.remove()
