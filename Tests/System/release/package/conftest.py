import shutil

import pytest

from harness.paths import ROOT

from ..commands import output_of


@pytest.fixture(scope="session")
def packages(binary, tmp_path_factory):
    """The folder that Scripts/Release/package filled."""
    folder = tmp_path_factory.mktemp("packages")
    output_of(ROOT / "Scripts/Release/package", binary, folder)
    yield folder
    shutil.rmtree(folder)
