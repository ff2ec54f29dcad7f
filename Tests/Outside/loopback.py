"""A network of its own for a test, in which only 127.0.0.1 and ::1 exist. Not even a mistake reaches another machine."""

import json
import os
import subprocess
import sys

from api_server import Missing
from servers import find


def is_isolated():
    links = subprocess.run([find("ip"), "-json", "link", "show", "up"], check=True, capture_output=True).stdout
    # Some versions of ip print an empty object for each link that is down.
    return [link["ifname"] for link in json.loads(links) if link] == ["lo"]


def isolate():
    """Starts this script again in such a network. Returns if it is in one, or if the system allows none."""
    unshare = ["unshare", "--net"] + ([] if os.getuid() == 0 else ["--map-current-user", "--keep-caps"])
    try:
        enter = [*unshare, "sh", "-c", '"$0" link set lo up && exec "$@"', find("ip")]
        if is_isolated() or subprocess.run([*enter, "true"], capture_output=True).returncode != 0:
            return
    except (Missing, FileNotFoundError):
        return
    sys.stdout.flush()
    os.execvp("unshare", [*enter, sys.executable, *sys.orig_argv[1:]])


def require_isolation():
    if not is_isolated():
        raise Missing("this system does not allow a network namespace (unshare --net)")
