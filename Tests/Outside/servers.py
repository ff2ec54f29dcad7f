"""Where the programs of servers are. Scripts/system-packages installs some of them from conda-forge."""

import os
import shutil

from api_server import Missing

FROM_CONDA = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", "..", ".build", "test-programs", "bin"))


def search_path():
    """Those of conda-forge come last, because they bring their own Python, and Valkey under the names of Redis."""
    return f"{os.environ['PATH']}:/usr/sbin:{FROM_CONDA}"


def find(program, first=None):
    """The program's path. The folder `first` is preferred."""
    found = shutil.which(program, path=f"{first}:{search_path()}" if first else search_path())
    if found is None:
        raise Missing(f"{program} is missing; Scripts/system-packages tests installs it where micromamba and apt exist")
    return found
