"""How the scenes look: nothing is cut off, and axe-core finds no barriers.

With `--pictures=FOLDER`, the tests look at every variant and take pictures. Otherwise, they look at the narrowest,
and check the links at the widest, too: a narrow page hides some of the text around them.
"""

import base64
import contextlib
import os

import pytest

from harness.programs import Missing

from . import contents, scenes, tools
from .shop import add_shop
from .site import Site

# Widths and their colour schemes. 320 pixels is what remains of 1280 at a zoom of 400 %.
EVERY_VARIANT = {1360: ["light", "dark"], 400: ["light", "dark"], 320: ["light"]}
NARROWEST = {320: ["light"]}

# Elements that reach beyond the page, and those that float over it and are too narrow for their content.
OVERFLOW = """const all = selector => [...document.querySelectorAll(selector)];
  const {scrollWidth, clientWidth} = document.documentElement;
  const beyond = scrollWidth <= clientWidth ? [] :
    all('body *').filter(element => element.getBoundingClientRect().right > clientWidth + 1);
  const narrow = all('dialog, .menu, .bar, .toast').filter(element => element.scrollWidth > element.clientWidth + 1);
  return [...beyond, ...narrow].map(element => element.outerHTML.slice(0, 80))"""

DISMISS = """document.querySelectorAll('dialog').forEach(dialog => dialog.close());
  document.querySelectorAll(':popover-open').forEach(menu => menu.hidePopover())"""

# https://github.com/dequelabs/axe-core
AXE = """return axe.run({resultTypes: ['violations'], preload: false, ...arguments[0]}).then(({violations}) =>
  violations.flatMap(({id, help, nodes}) => nodes.map(node => id + ': ' + help + ' ' + node.html.slice(0, 120))))"""


class Inspection:
    def __init__(self, person, folder):
        self.person, self.folder = person, folder
        if folder:
            os.makedirs(folder, exist_ok=True)
        self.variants = EVERY_VARIANT if folder else NARROWEST
        self.axe = tools.file_of("axe-core", "axe.min.js").read_text()
        # The site whose open page can lead to the next scene.
        self.stays_at = None

    def picture(self, file):
        """Of the window. The gallery is much longer, and has a picture of all of it."""
        if not os.path.basename(file).startswith("gallery"):
            return self.person.screenshot(file)
        width, height = self.person.run("return [innerWidth, document.documentElement.scrollHeight]")
        clip = {"x": 0, "y": 0, "width": width, "height": height, "scale": 1}
        with open(file, "wb") as opened:
            opened.write(
                base64.b64decode(
                    self.person.command("Page.captureScreenshot", clip=clip, captureBeyondViewport=True)["data"]
                )
            )

    def look(self, name, width):
        person = self.person
        for scheme in self.variants[width]:
            person.show_as(width, 800, scheme)
            person.await_quiet()
            if self.folder:
                self.picture(os.path.join(self.folder, f"{name}-{scheme}-{width}.png"))
            problems = [f"is cut off: {element}" for element in person.run(OVERFLOW)[:3]]
            problems += person.run(AXE if person.run("return 'axe' in window") else self.axe + "\n;" + AXE, {})
            assert problems + person.problems() == [], f"{name}, {scheme}, {width}"
        if not self.folder:
            person.show_as(max(EVERY_VARIANT))
            assert person.run(AXE, {"runOnly": ["link-in-text-block"]}) == [], f"{name}, wide"
            person.show_as(width)

    def look_at_every_width(self, name):
        for width in self.variants:
            self.look(name, width)

    def look_and_return(self, name):
        """For a test that goes on with the page."""
        self.look_at_every_width(name)
        self.person.show_as(1280)

    def begin(self, site):
        self.stays_at = None
        self.person.leave()
        self.person.begin(site.address)

    def visit(self, site, scene, token):
        """Each width gets its own visit, because menus take their place when they open."""
        name, address, steps = scene
        for width in self.variants:
            path = address(site) if callable(address) else address
            # Loading the document and axe-core again takes most of the time. Pictures always begin afresh.
            if self.stays_at is site and token and not self.folder:
                self.stays_at = None
                self.person.run(DISMISS)
                self.person.follow(path)
            else:
                self.begin(site)
                self.person.show_as(width)
                self.person.log_in(token, to=path)
            for step in steps:
                step(site, self.person) if callable(step) else self.person.press(step)
            self.look(name, width)
            # Other steps than presses may leave typed text or an ended session behind.
            if token and not any(map(callable, steps)):
                self.stays_at = site


def each(listed):
    return pytest.mark.parametrize("scene", listed, ids=lambda scene: scene[0])


@pytest.fixture(scope="module")
def inspection(module_person, pytestconfig):
    return Inspection(module_person, pytestconfig.getoption("pictures"))


@pytest.fixture(scope="module")
def empty_site(module_servers, pytestconfig):
    return Site(module_servers, pytestconfig.getoption("disk"))


@pytest.fixture(scope="module")
def full_site(module_servers, pytestconfig):
    site = Site(module_servers, pytestconfig.getoption("disk"))
    contents.add_secrets(site)
    contents.add_rotation_intervals(site)
    contents.add_staff(site)
    contents.add_teams(site)
    add_shop(site.root)
    contents.add_totp(site)
    contents.add_ssh(site)
    contents.add_pki(site)
    contents.add_aws(site)
    # Its roles only make the list of credentials longer.
    with contextlib.suppress(Missing):
        contents.add_directory(site)
    return site


@pytest.fixture(scope="module")
def database(full_site):
    contents.add_database(full_site)


@each(scenes.WITHOUT_LOGIN)
def test_a_page_without_login_looks_right(inspection, full_site, scene):
    inspection.visit(full_site, scene, token="")


@each(scenes.WITH_DATABASE)
def test_a_page_with_a_database_looks_right(inspection, full_site, database, scene):
    inspection.visit(full_site, scene, full_site.root.token)


@each(scenes.WITH_DATA)
def test_a_page_with_data_looks_right(inspection, full_site, scene):
    inspection.visit(full_site, scene, full_site.root.token)


@each(scenes.WITHOUT_DATA)
def test_a_page_without_data_looks_right(inspection, empty_site, scene):
    inspection.visit(empty_site, scene, empty_site.root.token)


def test_the_first_start_looks_right(inspection, empty_site):
    inspection.begin(empty_site)
    scenes.first_start(empty_site, inspection.person, look=inspection.look_at_every_width)
