import shutil

import pytest

from .image import Image


@pytest.fixture(scope="session")
def image(binary, tmp_path_factory):
    """Files that use it are in the xdist group `image`, so that it is made once."""
    folder = tmp_path_factory.mktemp("image")
    yield Image.make(binary, folder)
    shutil.rmtree(folder)
