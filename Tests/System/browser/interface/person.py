"""Somebody in front of a browser."""

import contextlib
import os
import re
import time

from harness import webdriver

with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "instruments.js")) as file:
    INSTRUMENTS = file.read()

# What a person can see and press, by its label or its text.
FIELDS = "input, select, textarea"
ELEMENTS = f"button, a, summary, {FIELDS}, [role=treeitem], [role=option]"
FIND = """
if (!window.instruments?.isIdle()) return null;
const wanted = arguments[0], all = [...document.querySelectorAll(arguments[1])];
const top = instruments.topLayer();
const name = element => (element.getAttribute('aria-label') ?? element.labels?.[0]?.innerText ?? element.textContent ?? '').trim();
return all.filter(element => top.contains(element) && element.checkVisibility({visibilityProperty: true}))
  .findLast(element => name(element) === wanted || name(element).startsWith(wanted + ':')) ?? null;
"""
# Whether the page shows a text, or null while it waits for an answer. Tabs that a page opens have no instruments.
SHOWS = "return window.instruments?.isIdle() === false ? null : document.body?.innerText.includes(arguments[0])"
# The size of the page after the next frame, if it has content and waits for nothing.
SETTLED = """return new Promise(resolve => requestAnimationFrame(() => setTimeout(() => resolve(
  window.instruments?.isIdle() && document.querySelector('h1, h2, [role=alert]') && document.body.innerHTML.length))))"""
# Scrolls through the folder, and returns the times between its frames and the number of frames without names.
SCROLLING = """const tree = document.querySelector('coffer-tree'), frames = [], {left, top} = tree.getBoundingClientRect();
  let last = performance.now(), empty = 0;
  return new Promise(resolve => {
    const step = now => {
      frames.push(now - last);
      last = now;
      if (!document.elementFromPoint(left + 50, top + 200).closest('[role=treeitem]')) empty += 1;
      tree.scrollTop += 400;
      if (frames.length < 100) requestAnimationFrame(step);
      else resolve([frames.slice(1), empty]) };
    requestAnimationFrame(step) })"""
# Why the browser refuses an action while the page changes.
TRANSIENT = ("stale element", "click intercepted", "not interactable")


class Person(webdriver.Browser):
    # The addresses since the last `forget`.
    origins = ()

    def begin(self, address):
        """Prepares an empty tab for the pages at this address."""
        self.address, self.origins = address, {address, *self.origins}
        self.command("Page.addScriptToEvaluateOnNewDocument", source=INSTRUMENTS)
        self.show_as(1280)

    def leave(self):
        """Nothing of the present pages remains, not even in the console."""
        self.start_afresh()
        self.console()

    def forget(self):
        """Leaves the browser to the next test, whose server can get the same port, and so the same storage."""
        self.leave()
        for origin in self.origins:
            self.command("Storage.clearDataForOrigin", origin=origin, storageTypes="cookies,local_storage")
        self.origins = ()
        assert (len(self.windows()), self.command("Storage.getCookies")["cookies"]) == (1, []), (
            "a tab or a cookie is left"
        )

    def show_as(self, width, height=800, scheme="light"):
        """Without motion, so that nothing is seen or pressed on its way."""
        super().show_as(width, height, scheme, motion="reduce")

    def go(self, path):
        self.open(self.address + path)

    def open_tab(self, path):
        """Continues in a new tab, and returns its handle."""
        tab = self.call("POST", "/window/new", {"type": "tab"})["handle"]
        self.switch(tab)
        self.begin(self.address)
        self.go(path)
        return tab

    def follow(self, path):
        """Goes to another page like a link of the interface does, without loading the document again."""
        self.run(
            """const link = Object.assign(document.createElement('a'), {href: arguments[0]});
          document.body.append(link); link.click(); link.remove()""",
            path,
        )

    def log_in(self, token="root", to="/ui/"):
        """Begins a session with a token, as the page does for people who want to stay logged in until the tab is closed.

        With an empty token, nobody is logged in.
        """
        # Any answer of the server has the same storage as its pages.
        self.go("/v1/sys/health")
        self.run("sessionStorage.setItem('coffer.token', arguments[0])", token)
        self.go(to)

    def element(self, name, kinds=ELEMENTS):
        """Waits until the page has all answers, because it may replace or move its elements until then."""
        return self.wait(f"no {name!r} on this page", lambda: self.run(FIND, name, kinds))[webdriver.ELEMENT]

    def has(self, name):
        self.await_quiet()
        # A timer of the page can ask the server at any moment, and FIND finds nothing until the answer is there.
        script = "if (!instruments.isIdle()) return null; return [(() => {" + FIND + "})() !== null]"
        return self.wait("the page keeps waiting", lambda: self.run(script, name, ELEMENTS))[0]

    def use(self, name, kinds, action):
        """Finds the element again if the page has replaced or covered it in the meantime."""

        def attempt():
            try:
                action(self.element(name, kinds))
                return True
            except webdriver.Refused as error:
                if not any(reason in str(error) for reason in TRANSIENT):
                    raise
                return False

        self.wait(f"{name!r} cannot be used", attempt)

    def act(self, action, name, kinds=ELEMENTS, **fields):
        self.use(name, kinds, lambda element: self.call("POST", f"/element/{element}/{action}", fields))

    def press(self, name):
        self.act("click", name)

    def confirm(self, name):
        """Presses a button of a dialog. The one that opens the dialog may have the same name."""
        self.act("click", name, "dialog:modal button")

    def fill(self, name, text):
        """Types into the field with this label; a button that opens it may have the same name."""
        self.act("clear", name, FIELDS)
        self.act("value", name, FIELDS, text=text)

    def paste(self, name, text):
        """Whether the page leaves it to the browser to put the text into the field."""
        return self.run(
            """const clipboardData = new DataTransfer();
          clipboardData.setData('text/plain', arguments[1]);
          return arguments[0].dispatchEvent(new ClipboardEvent('paste', {clipboardData, cancelable: true}))""",
            {webdriver.ELEMENT: self.element(name, FIELDS)},
            text,
        )

    def choose(self, name, option):
        self.use(
            name,
            FIELDS,
            lambda element: self.run(
                """const [select, text] = arguments;
          select.value = [...select.options].find(option => option.text === text).value;
          select.dispatchEvent(new Event('change', {bubbles: true}))""",
                {webdriver.ELEMENT: element},
                option,
            ),
        )

    def keys(self, text):
        """Presses keys wherever the focus is."""
        self.await_quiet()
        actions = [{"type": kind, "value": key} for key in text for kind in ("keyDown", "keyUp")]
        self.call("POST", "/actions", {"actions": [{"type": "key", "id": "keyboard", "actions": actions}]})

    def shortcut(self, letters):
        """Types letters that have to follow within a second. They get one time stamp, so a busy machine does not part them."""
        self.await_quiet()
        now = time.time()
        for letter in letters:
            for kind in ("keyDown", "keyUp"):
                self.command("Input.dispatchKeyEvent", type=kind, key=letter, timestamp=now)

    def await_path(self, path):
        self.wait(lambda: f"the address is {self.url}, not {path}", lambda: self.url == self.address + path)

    def await_focus(self, name):
        self.wait(lambda: f"the focus is on {self.focus!r}, not {name!r}", lambda: self.focus == name)

    def await_quiet(self):
        """Waits until the page is complete and stops changing."""
        self.wait("the page keeps changing", lambda: (size := self.run(SETTLED)) and size == self.run(SETTLED))

    def let_pass(self, minutes):
        """Moves the clock of the page forward; that of the server stays."""
        self.await_quiet()
        self.run("instruments.advance(arguments[0])", minutes * 60_000)
        self.await_quiet()

    @contextlib.contextmanager
    def cut_off(self, path):
        """Requests for this path of the API fail like those without a connection. `*` stands for any text."""
        self.command("Network.enable")
        self.command("Network.setBlockedURLs", urls=[f"{self.address}/v1/{path}"])
        try:
            yield
        finally:
            self.command("Network.setBlockedURLs", urls=[])

    def delay_requests(self):
        """Each request of this tab, also for a module, takes so long that the page shows its placeholder."""
        self.command("Network.enable")
        unlimited = {"offline": False, "downloadThroughput": -1, "uploadThroughput": -1}
        self.command("Network.emulateNetworkConditions", latency=600, **unlimited)

    def await_text(self, text):
        """Also waits for all answers: a toast appears before the reload, which a test's next change could overtake."""
        __tracebackhide__ = True
        self.wait(
            lambda: f"the page is busy or does not show {text!r}, but {self.url}:\n{self.text}",
            lambda: self.run(SHOWS, text),
        )

    def await_gone(self, text):
        self.wait(f"the page is busy or still shows {text!r}", lambda: self.run(SHOWS, text) is False)

    @property
    def focus(self):
        """The name of the element that has the focus."""
        self.await_quiet()
        return self.run("""const element = document.activeElement;
          return element.getAttribute('aria-label') ?? element.labels?.[0]?.innerText ?? element.textContent""")

    @property
    def dialog(self):
        """The text of the uppermost dialog. Empty without one."""
        self.await_quiet()
        return self.run("return instruments.topLayer().innerText ?? ''")

    def request_id(self):
        """That of the refusal which the page shows."""
        return self.wait("no request ID", lambda: re.search(r"Request ([0-9a-f-]{36})", self.text))[1]

    def addresses(self):
        """Every address that the page has asked for."""
        return self.run(
            "return [location.href, document.title, ...performance.getEntriesByType('resource').map(entry => entry.name)]"
        )

    def copied(self):
        """What the page copies; the browser has no clipboard without a window."""
        return self.wait("nothing was copied", lambda: self.run("return window.copied ?? null"))

    def value(self, name):
        """Copies a masked value."""
        self.catch_copies()
        self.run("delete window.copied")
        self.press("Copy " + name)
        return self.copied()

    def catch_copies(self):
        self.run("navigator.clipboard.writeText = text => { window.copied = text; return Promise.resolve() }")

    def problems(self):
        """What the console has, apart from answers with an error status: the network tab repeats those."""
        entries = self.console()
        print(*entries, sep="\n")
        return [entry for entry in entries if "Failed to load resource" not in entry]
