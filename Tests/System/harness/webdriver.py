"""A real browser, driven by the WebDriver protocol (https://www.w3.org/TR/webdriver2/): Debian's `chromium` and `chromium-driver`."""

import base64
import http.client
import json
import os
import shutil
import subprocess
import tempfile

from harness.ports import free_port
from harness.programs import find
from harness.waiting import HANG_LIMIT, eventually

# Nothing but this machine can be reached, whatever the browser would like to look up or update.
ARGUMENTS = [
    "--headless=new",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--no-first-run",
    "--no-proxy-server",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-default-apps",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1",
    # A tab behind another one would get a low priority, and hardly any time on a busy machine.
    "--disable-renderer-backgrounding",
    # Chromium refuses this port otherwise, and `free_port` can return it.
    "--explicitly-allowed-ports=10080",
]
ELEMENT = "element-6066-11e4-a52e-4f735466cecf"

# What the driver says if the browser replaces the document during a command.
NAVIGATION = (
    "aborted by navigation",
    "execution context",
    "document unloaded",
    "navigated or closed",
    "frame detached",
)


class Refused(AssertionError):
    """The driver did not carry out a command."""


class Navigating(Refused):
    """The browser is between two documents."""


class Browser:
    def __init__(self, shell=False):
        """The headless shell is Chromium's engine without the browser around it, and needs half the processor time."""
        # Debian's script for the shell does not pass signals on.
        program = find("chromium-headless-shell", first="/usr/lib/chromium") if shell else find("chromium")
        find("chromedriver")
        self.folder = tempfile.mkdtemp(prefix="coffer-browser-")
        self.port, self.session = free_port(), None
        # The shell saves downloads in its working directory.
        self.driver = subprocess.Popen(
            ["chromedriver", f"--port={self.port}"],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            cwd=self.folder,
            env={**os.environ, "TMPDIR": self.folder},
        )
        try:
            self.wait("chromedriver", self.is_ready)
            # The shell gets a first tab only if the driver makes the profile.
            profile = [] if shell else [f"--user-data-dir={self.folder}/profile"]
            options = {"binary": program, "args": [*ARGUMENTS, *profile]}
            self.session = self.call(
                "POST",
                "/session",
                {
                    "capabilities": {
                        "alwaysMatch": {
                            "browserName": "chrome",
                            "goog:chromeOptions": options,
                            "goog:loggingPrefs": {"browser": "ALL"},
                        }
                    }
                },
            )["sessionId"]
        except BaseException:
            self.close()
            raise

    def close(self):
        try:
            if self.session:
                self.call("DELETE", "")
        finally:
            self.driver.kill()
            self.driver.wait()
            shutil.rmtree(self.folder, ignore_errors=True)

    def is_ready(self):
        try:
            return self.call("GET", "/status")["ready"]
        except OSError:
            return False

    def call(self, method, path, fields=None):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=HANG_LIMIT)
        body = json.dumps(fields or {}) if method == "POST" else None
        connection.request(method, (f"/session/{self.session}" if self.session else "") + path, body)
        response = connection.getresponse()
        value = json.loads(response.read())["value"]
        connection.close()
        if response.status != 200:
            kind = Navigating if any(reason in value["message"] for reason in NAVIGATION) else Refused
            raise kind(f"{method} {path}: {value['error']}: {value['message'].splitlines()[0]}")
        return value

    @staticmethod
    def wait(what, condition, bound=HANG_LIMIT):
        """`eventually`, for conditions that ask a page. `what` says what is wrong if the condition stays false."""
        __tracebackhide__ = True
        return eventually(condition, what, within=bound, tolerate=Navigating)

    def open(self, url):
        self.call("POST", "/url", {"url": url})

    @property
    def url(self):
        return self.call("GET", "/url")

    @property
    def text(self):
        """What the page shows."""
        return self.run("return document.body ? document.body.innerText : ''")

    def run(self, script, *arguments):
        return self.call("POST", "/execute/sync", {"script": script, "args": arguments})

    def await_text(self, text):
        __tracebackhide__ = True
        self.wait(
            lambda: f"the browser does not show {text!r}, but {self.url}:\n{self.text}", lambda: text in self.text
        )

    def find(self, selector):
        return self.call("POST", "/element", {"using": "css selector", "value": selector})[ELEMENT]

    def type(self, selector, text):
        element = self.find(selector)
        self.call("POST", f"/element/{element}/clear")
        self.call("POST", f"/element/{element}/value", {"text": text})

    def click(self, selector):
        self.call("POST", f"/element/{self.find(selector)}/click")

    def click_to_close(self, selector):
        """For a click that leads to a page which closes its window. That can happen before the driver answers."""
        element = self.find(selector)
        try:
            self.call("POST", f"/element/{element}/click")
        except Refused as error:
            if not isinstance(error, Navigating) and "no such window" not in str(error):
                raise

    def windows(self):
        return self.call("GET", "/window/handles")

    def switch(self, window):
        self.call("POST", "/window", {"handle": window})

    def start_afresh(self):
        """Replaces all tabs by an empty one."""
        former = self.windows()
        new = self.call("POST", "/window/new", {"type": "tab"})["handle"]
        self.switch(new)
        for window in former:
            try:
                # Unlike the command of WebDriver, this one does not ask about unsaved changes.
                self.command("Target.closeTarget", targetId=window)
            except Refused:
                if window in self.windows():
                    raise
        self.wait("a tab stays open", lambda: self.windows() == [new])

    # What only Chromium has.

    def command(self, name, **parameters):
        """A command of the DevTools protocol."""
        return self.call("POST", "/goog/cdp/execute", {"cmd": name, "params": parameters})

    def show_as(self, width, height=800, scheme="light", motion="no-preference"):
        """The size of the page in CSS pixels, and whether the person prefers light or dark colours, and less motion."""
        self.command(
            "Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False
        )
        self.command(
            "Emulation.setEmulatedMedia",
            features=[
                {"name": "prefers-color-scheme", "value": scheme},
                {"name": "prefers-reduced-motion", "value": motion},
            ],
        )

    def screenshot(self, file):
        with open(file, "wb") as opened:
            opened.write(base64.b64decode(self.call("GET", "/screenshot")))

    def console(self):
        """What the page has written to the console since the last call: errors, and violations of its security policy."""
        entries = self.call("POST", "/se/log", {"type": "browser"})
        return [entry["message"] for entry in entries if entry["level"] in ("WARNING", "SEVERE")]
