import shutil
import subprocess

import pytest

from harness.programs import Missing


@pytest.fixture(scope="session")
def private_mounts():
    """The words before a command that mounts something for itself alone."""
    words = ["unshare", "--mount"]
    if subprocess.run([*words, "true"], capture_output=True).returncode:
        raise Missing("a mount namespace needs root")
    return words


@pytest.fixture
def folder(tmp_path):
    """A folder that is removed after the test, because each server's data takes 16 MB or more."""
    yield tmp_path
    shutil.rmtree(tmp_path)


@pytest.fixture(scope="module")
def module_folder(tmp_path_factory):
    folder = tmp_path_factory.mktemp("migrate")
    yield folder
    shutil.rmtree(folder)
