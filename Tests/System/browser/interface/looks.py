"""Checks how the scenes look: nothing is cut off, and axe-core finds no barriers. Can also take pictures of them."""

import base64
import os
import traceback

import scenes
import start_test
import tools
from person import Person

# Widths and their colour schemes. 320 pixels is what remains of 1280 at a zoom of 400 %.
EVERY_VARIANT = {1280: ["light", "dark"], 400: ["light", "dark"], 320: ["light"]}
NARROWEST = {320: ["light"]}

# Elements that reach beyond the page, and those that float over it and are too narrow for their content.
OVERFLOW = """const all = selector => [...document.querySelectorAll(selector)];
  const {scrollWidth, clientWidth} = document.documentElement;
  const beyond = scrollWidth <= clientWidth ? [] :
    all('body *').filter(element => element.getBoundingClientRect().right > clientWidth + 1);
  return [...beyond, ...all('dialog, .menu, .bar, .toast').filter(element => element.scrollWidth > element.clientWidth + 1)]
    .map(element => element.outerHTML.slice(0, 80))"""

DISMISS = """document.querySelectorAll('dialog').forEach(dialog => dialog.close());
  document.querySelectorAll(':popover-open').forEach(menu => menu.hidePopover())"""

# https://github.com/dequelabs/axe-core
AXE = """return axe.run({resultTypes: ['violations'], preload: false}).then(({violations}) =>
  violations.flatMap(({id, help, nodes}) => nodes.map(node => id + ': ' + help + ' ' + node.html.slice(0, 120))))"""


class Inspection:
    def __init__(self, site, person, folder, only):
        self.site, self.person, self.folder, self.only = site, person, folder, only
        self.variants = EVERY_VARIANT if folder else NARROWEST
        self.axe = ""
        if path := tools.file_of("axe-core", "axe.min.js"):
            with open(path) as file:
                self.axe = file.read()
        self.passed = self.failed = 0

    def report(self, name, problems):
        if problems:
            self.failed += 1
            print(f"FAILED: {name}", *problems, sep="\n  ", flush=True)
        else:
            self.passed += 1

    def picture(self, file):
        """Of the window. The gallery is much longer, and has a picture of all of it."""
        if not os.path.basename(file).startswith("gallery"):
            return self.person.screenshot(file)
        width, height = self.person.run("return [innerWidth, document.documentElement.scrollHeight]")
        clip = {"x": 0, "y": 0, "width": width, "height": height, "scale": 1}
        with open(file, "wb") as opened:
            opened.write(base64.b64decode(self.person.command("Page.captureScreenshot", clip=clip, captureBeyondViewport=True)["data"]))

    def look(self, name, width):
        person = self.person
        for scheme in self.variants[width]:
            person.show_as(width, 800, scheme)
            person.await_quiet()
            if self.folder:
                self.picture(os.path.join(self.folder, f"{name}-{scheme}-{width}.png"))
            problems = [f"is cut off: {element}" for element in person.run(OVERFLOW)[:3]]
            if self.axe:
                problems += person.run(AXE if person.run("return 'axe' in window") else self.axe + "\n;" + AXE)
            self.report(f"{name}, {scheme}, {width}", problems + person.problems())

    def look_at_every_width(self, name):
        for width in self.variants:
            self.look(name, width)

    def visit(self, listed, token):
        """Each width gets its own visit, because menus take their place when they open."""
        can_stay = False
        for name, address, steps in listed:
            for width in self.variants if self.only in "look at " + name else []:
                try:
                    self.person.show_as(width)
                    path = address(self.site) if callable(address) else address
                    # Loading the document and axe-core again takes most of the time. Pictures always begin afresh.
                    if can_stay and token and not self.folder:
                        self.person.run(DISMISS)
                        self.person.follow(path)
                    else:
                        self.person.log_in(token, to=path)
                    # Other steps than presses may leave typed text or an ended session behind.
                    can_stay = not any(map(callable, steps))
                    for step in steps:
                        step(self.site, self.person) if callable(step) else self.person.press(step)
                    self.look(name, width)
                except AssertionError:
                    self.report(f"{name}, {width}", traceback.format_exc().splitlines())


def inspect(site, folder, only):
    """With a folder for the pictures, this looks at every variant, and otherwise at the narrowest."""
    if folder:
        os.makedirs(folder, exist_ok=True)
    person = Person(site.address)
    try:
        inspection = Inspection(site, person, folder, only)
        inspection.visit(scenes.WITHOUT_LOGIN, token="")
        inspection.visit(scenes.WITH_DATA + (scenes.WITH_DATABASE if site.database else []), site.root.token)
        unused = site.program()
        person.address = site.address_of(unused)
        inspection.visit(scenes.WITHOUT_DATA, unused.root)
        if only in "look at start":
            start_test.first_start(site, person, look=inspection.look_at_every_width)
    finally:
        person.close()
    return inspection.passed, inspection.failed
