"""The modules as the program joins them, also in a run with `--disk`."""

import json
import subprocess

import pytest

from harness.programs import find

from . import contents
from .site import FILES, Site

# The name and the type of each export of each module.
EXPORTS = """(base, names) => Promise.all(names.map(async name => [name,
  Object.entries(await import(new URL(name, base))).map(([key, value]) => `${key}: ${typeof value}`).sort()]))"""
# What modules need of a browser while they load.
BROWSER = "globalThis.HTMLElement = class {}; globalThis.customElements = { get: () => true };"


@pytest.fixture
def site(servers):
    return Site(servers, from_disk=False)


def test_each_module_exports_what_its_source_does(person):
    modules = [str(file.relative_to(FILES)) for file in FILES.rglob("*.js")]
    names = [name for name in modules if name != "app.js" and not name.startswith("bundles/")]
    script = f"{BROWSER} console.log(JSON.stringify(await ({EXPORTS})('{FILES.as_uri()}/', {json.dumps(names)})))"
    sources = json.loads(subprocess.check_output([find("node"), "--input-type=module", "-e", script]))
    person.go("/ui/")
    served = person.run(f"return ({EXPORTS})(document.querySelector('script').src, arguments[0])", names)
    assert dict(served) == dict(sources)


def test_a_secret_and_a_folder_need_few_requests(site, person):
    contents.add_secrets(site)
    person.log_in(to=contents.DATABASE)
    person.element("Versions")
    for path in ("/sys/internal/ui/mounts", "/sys/capabilities-self"):
        assert sum(address.endswith(path) for address in person.addresses()) == 1, path
    person.press("Versions")
    person.press("production")
    person.element("Updated")
    files = {address.split("/", 6)[-1] for address in person.addresses() if address.endswith((".js", ".css"))}
    assert files == {"style.css", "app.js", "bundles/1-frame.js", "bundles/2-dialogs.js"}
