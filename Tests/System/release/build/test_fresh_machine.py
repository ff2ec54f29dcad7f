"""An ordinary user follows the README in a new Debian 12 that has no compiler and no Python."""

import dataclasses
import os
import re
import signal
import time

import pytest

from harness import server_logs
from harness.paths import ROOT
from harness.ports import free_port
from harness.waiting import HANG_LIMIT, eventually

from ..debian import Debian, new_debian
from .checkout import copy_checkout

# The first test waits for the downloads and the compiler.
pytestmark = [pytest.mark.long, pytest.mark.timeout(3600)]

USER = "newcomer"
CHECKOUT = f"home/{USER}/coffer"
CACHE = f"home/{USER}/.cache/coffer"
# Other machines have headers of their own. The build must prefer those of the cache.
HEADERS = ("stdio.h", "lmdb.h", "openssl/ssl.h", "libmongoc-1.0/mongoc/mongoc.h", "libbson-1.0/bson/bson.h")


@dataclasses.dataclass
class Visit:
    debian: Debian
    seconds: float
    printed: str
    before: dict
    after: dict


def first_example():
    """The commands of the README's first example after `make run`, and the lines that they print."""
    example = re.search(r"<!-- walk -->\n```console\n(.*?)```", (ROOT / "README.md").read_text(), re.S)[1]
    lines = example.splitlines()
    commands = [line[2:] for line in lines if line.startswith("$ ")]
    # Without a terminal, `-field` prints no line end.
    return "\necho\n".join(commands), [line for line in lines if not line.startswith("$ ")]


def files_of(root):
    """The state of everything that the user's commands must leave alone."""
    found = {}
    for parent, folders, files in os.walk(root):
        folders[:] = [
            name for name in folders if os.path.relpath(f"{parent}/{name}", root) not in (CHECKOUT, CACHE, "tmp")
        ]
        for name in folders + files:
            status = os.lstat(f"{parent}/{name}")
            # The kernel sets this time at each change of a file, or of a folder's entries.
            found[os.path.relpath(f"{parent}/{name}", root)] = status.st_ctime_ns
    # The cache is made in these two. Other new entries in them are found by their own names.
    for name in (f"home/{USER}", f"home/{USER}/.cache"):
        found.pop(name, None)
    return found


@pytest.fixture(scope="module")
def debian():
    # The README's example uses curl.
    with new_debian("bookworm", ["make", "curl"]) as made:
        assert made.run("command -v cc gcc clang ld python3 swift sudo || true") == ""
        for name in HEADERS:
            header = made.root / "usr/include" / name
            header.parent.mkdir(parents=True, exist_ok=True)
            header.write_text("#error This header belongs to the machine.\n")
        made.run(f"useradd --create-home {USER}")
        copy_checkout(made.root / CHECKOUT)
        made.run(f"chown -R {USER}: /{CHECKOUT}; chmod -R a+rX /usr/include")
        yield made


@pytest.fixture(scope="module")
def visit(debian, tmp_path_factory):
    # The downloads need this machine's network, where the standard port may be taken.
    port = free_port()
    commands = first_example()[0].replace("127.0.0.1:8200", f"127.0.0.1:{port}")
    log = tmp_path_factory.mktemp("fresh") / "make-run.log"
    before = files_of(debian.root)
    began = time.monotonic()
    with debian.running(f"cd /{CHECKOUT}; make run COFFER_PORT={port}", log, USER) as make:

        def end_of_log():
            return log.read_text(errors="replace")[-6000:]

        def serves():
            assert make.poll() is None, end_of_log()
            return b"Coffer serves at" in log.read_bytes()

        try:
            eventually(serves, lambda: f"the server answers:\n{end_of_log()}", within=3000, every=0.5)
            seconds = time.monotonic() - began
            printed = debian.run(f"cd /{CHECKOUT}; export VAULT_ADDR=http://127.0.0.1:{port}\n{commands}", USER)
            # The server may write files when it stops, too.
            os.killpg(make.pid, signal.SIGTERM)
            make.wait(HANG_LIMIT)
        finally:
            server_logs.inspect(log.read_text(errors="replace"), log)
    return Visit(debian, seconds, printed, before, files_of(debian.root))


def test_the_first_commands_print_what_the_readme_shows(visit, capsys):
    with capsys.disabled():
        print(f"\n`make run` took {visit.seconds:.0f} s until the server answered.")
    expected = first_example()[1]
    assert expected
    for line in expected:
        pattern = ".*".join(re.escape(part) for part in line.split("…"))
        assert re.search(f"^{pattern}", visit.printed, re.M), f"{line!r} is not in:\n{visit.printed}"


def test_only_the_checkout_the_cache_and_the_temporary_folder_change(visit):
    assert sorted({name for name, _ in visit.before.items() ^ visit.after.items()}) == []


def test_the_machine_is_still_debian_12(visit):
    assert visit.debian.run(". /etc/os-release; echo $ID $VERSION_ID") == "debian 12\n"


def test_all_system_headers_come_from_the_cache(visit):
    lists = [path for path in (visit.debian.root / CACHE / "quick-build").rglob("*.d") if path.is_file()]
    headers = {os.path.normpath(word) for path in lists for word in path.read_text().split() if "/include/" in word}
    assert any(header.startswith(f"/{CACHE}/") for header in headers)
    assert sorted(header for header in headers if header.startswith(("/usr/include/", "/usr/local/include/"))) == []
