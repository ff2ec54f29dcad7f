"""How fast and how large the web interface is, beside its goals."""

import contextlib
import json
import os
import statistics
import time

import pytest

from . import contents
from .person import SCROLLING
from .site import FILES

pytestmark = pytest.mark.bench

ROUNDS = 9
SECRETS = 100_000

# Notes when the frame that first has the element is painted, in milliseconds since the navigation began.
WATCH = """window.shown = new Promise(resolve => new MutationObserver((_, observer) => {
    if (!document.querySelector('.gate form, coffer-value, .folder-table')) return;
    observer.disconnect();
    requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
  }).observe(document, {childList: true, subtree: true}))"""
# Opens the folder `many`, and measures until its first names are visible and until all are there, in milliseconds.
OPENING = """const start = performance.now(), tree = document.querySelector('coffer-tree');
  const until = condition => new Promise(resolve => {
    const look = () => condition() ? resolve(performance.now() - start) : requestAnimationFrame(look);
    look() });
  [...tree.querySelectorAll('[role=treeitem]')].find(row => row.textContent === 'many').click();
  return Promise.all([until(() => tree.innerText.includes('000007')), until(() => tree.rows.length > arguments[0])])"""
# Notes the longest time for which the page could not run a timer, whether scripts or the layout held it up.
BLOCKED = """let last = performance.now();
  window.blocked = 0;
  setInterval(() => { blocked = Math.max(blocked, performance.now() - last); last = performance.now() }, 4)"""
# Each has about 1 MB in JSON.
LARGE_VALUES = {
    "one line": "aB3/" * 250_000,
    "words": "some words " * 90_000,
    "many lines": "ab\n" * 250_000,
    "not ASCII": "ä密😀я" * 90_000,
}


@pytest.fixture
def report(capsys):
    def write(line):
        with capsys.disabled():
            print("\n" + line, end="", flush=True)

    return write


def summary(times, goal):
    spread = f"{min(times):.0f} to {max(times):.0f}"
    return f"{statistics.median(times):.0f} ms (median of {len(times)}; {spread}; goal: {goal})"


def test_size_of_the_files(site, report):
    """All files as the program sends them."""
    connection = site.server.connection()
    build = connection.request("GET", "/ui/").headers["etag"].strip('"')
    names = [
        os.path.relpath(os.path.join(folder, name), FILES) for folder, _, names in os.walk(FILES) for name in names
    ]
    names = [name for name in names if name not in ("README.md", "package.json", ".prettierrc")]
    names = [name for name in names if name == "style.css" or not name.endswith(".css")]
    total = 0
    for name in names:
        path = "/ui/" if name == "index.html" else f"/ui/-/{build}/{name}"
        answer = connection.request("GET", path, headers=[("Accept-Encoding", "gzip")])
        assert answer.status == 200, f"the program was built without {name}"
        total += len(answer.body)
    connection.close()
    report(f"all {len(names)} files, compressed: {total / 1024:.0f} KiB (limit: 450)")


def first_view(person, token, address, is_cached):
    person.log_in(token, to=address)
    person.await_quiet()
    person.go("/v1/sys/health")
    if not is_cached:
        person.command("Network.clearBrowserCache")
    person.go(address)
    return person.run("return window.shown")


def requests(person):
    """Unlike times, these numbers do not depend on the machine."""
    names = person.run("""return window.shown.then(time => performance.getEntriesByType('resource')
      .filter(entry => entry.startTime < time).map(entry => entry.name))""")
    calls = sum("/v1/" in name for name in names)
    return f"{len(names) - calls} files and {calls} API requests"


def large_folder(person):
    person.log_in(to="/ui/secrets/secret/")
    person.element("many")
    return person.run(OPENING, SECRETS)


@pytest.mark.parametrize(
    ("name", "token", "address"),
    [
        ("the login page", "", "/ui/"),
        ("a secret", "root", contents.DATABASE),
        ("a folder", "root", "/ui/secrets/secret/billing/production/"),
    ],
    ids=["login", "secret", "folder"],
)
def test_time_until_the_first_view(site, person, report, name, token, address):
    contents.add_secrets(site)
    contents.add_staff(site)
    person.command("Page.addScriptToEvaluateOnNewDocument", source=WATCH)
    for cache, is_cached in (("empty cache", False), ("files in the cache", True)):
        times = [first_view(person, token, address, is_cached) for _ in range(ROUNDS)]
        report(f"first view of {name}, {cache}: {summary(times, 150)}")
    report(f"first view of {name}: {requests(person)}")


def test_time_to_open_a_large_folder(site, person, report):
    contents.add_secrets(site)
    contents.write_many(site, "many", SECRETS)
    first, complete = zip(*(large_folder(person) for _ in range(ROUNDS)), strict=True)
    report(f"folder with {SECRETS:,} secrets, first names: {summary(first, 300)}")
    report(f"folder with {SECRETS:,} secrets, all names: {summary(complete, 300)}")
    report(f"one frame while scrolling through it: {summary(person.run(SCROLLING)[0], 17)}")
    person.element("Updated")
    start = time.monotonic()
    person.press("Updated")
    person.element("Updated ↑")
    report(f"sorting it by age for the first time: {time.monotonic() - start:.1f} s")


@pytest.mark.parametrize("kind", LARGE_VALUES)
def test_time_that_a_large_value_blocks_the_page(site, person, report, kind):
    value = LARGE_VALUES[kind]
    with contextlib.closing(site.server.connection()) as connection:
        for name, text in (("large", value[::-1]), ("large", value), ("other", value + "x")):
            body = json.dumps({"data": {"a": text}}, ensure_ascii=False).encode()
            assert connection.request("POST", "/v1/secret/data/" + name, body, token=site.root.token).status == 200
    address = "/ui/secrets/secret/large"
    person.log_in(to="/ui/secrets/")
    person.await_quiet()
    person.run(BLOCKED)
    times = {}

    def measure(name, *steps):
        """A step is an address, the name of something to press, or a function."""
        person.run("blocked = 0")
        for step in steps:
            if callable(step):
                step()
            else:
                (person.follow if step.startswith("/") else person.press)(step)
            person.await_quiet()
        times[name] = person.run("return blocked")

    def typing(name):
        return lambda: person.act("value", name, "textarea", text="x")

    def pasting(name, text):
        def step():
            assert not person.paste(name, text), "the browser would put all of it into the input"

        return step

    measure("shown", address, "Show a", "Next part")
    measure("versions compared", address + "?compare=1..2", "Show values")
    measure("secrets compared", "/ui/tools/compare?left=secret/large&right=secret/other", "Compare values")
    measure("edited", address + "?edit", "Edit in parts", typing("Value of a"), "Show values")
    measure("pasted", pasting("Value of a", value), pasting("Name", f"a='{value}'"))
    measure("as JSON", "JSON", "Edit in parts", "Next part", "Show values", "Fields")
    measure("saved", "Edit in parts", typing("Value of a"), "Save", "Show a")
    listed = ", ".join(f"{name} {blocked:.0f}" for name, blocked in times.items())
    report(f"1 MB, {kind}, blocks the page for at most {max(times.values()):.0f} ms ({listed}; goal: 200)")
