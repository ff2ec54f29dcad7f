"""The first start of a server."""

import os
import time

from client import Client
from program import Program


class Empty(Program):
    """A server that is not initialised, and that people have to unseal."""

    def configure(self, extra="", listener=""):
        super().configure(extra, listener)
        path = os.path.join(self.folder, "server.hcl")
        with open(path) as file:
            before, _, rest = file.read().partition('seal "static"')
        with open(path, "w") as file:
            file.write(before + rest.partition("}\n")[2])


def uninitialised(site, person, server):
    site.closing.callback(server.remove)
    server.start(wait=False)
    server.await_health(time.monotonic(), 60, {501})
    person.address = site.address_of(server)
    return server


def first_start(site, person, look=lambda name: None):
    uninitialised(site, person, Empty(site.binary))
    person.go("/ui/")
    person.await_text("Set up this server")
    look("start-new")
    person.fill("Shares", "3")
    person.fill("Needed to unseal", "2")
    person.press("Set up")
    person.await_text("Hand out the unseal keys")
    look("start-keys")
    person.catch_copies()
    secrets = {}
    for name in ("Share 1", "Share 2", "Root token"):
        person.run("delete window.copied")
        person.press(f"Copy {name}")
        secrets[name] = person.copied()
    person.press("Show Share 1")
    person.await_text(secrets["Share 1"])
    person.press("Continue")
    person.await_text("Store the shares")
    person.press("I have stored all of them")
    person.press("Continue")
    person.await_text("0 of 2 shares")
    person.fill("Share of the unseal key", secrets["Share 1"])
    person.press("Unseal")
    person.await_text("1 of 2 shares")
    look("start-sealed")
    person.fill("Share of the unseal key", secrets["Share 1"])
    person.press("Unseal")
    person.await_text("This share was entered before")
    person.fill("Share of the unseal key", secrets["Share 2"])
    person.press("Unseal")
    person.await_text("The server is ready")
    look("start-ready")
    person.press("Log in")
    person.fill("Token", secrets["Root token"])
    person.press("Log in")
    person.await_text("There is no place for secrets yet")


def unsealing_itself(site, person):
    """The page is drawn again when the server is unsealed, and the keys stay."""
    server = uninitialised(site, person, Program(site.binary))
    person.go("/ui/")
    person.press("Set up")
    person.await_text("Hand out the recovery keys")
    server.await_health(time.monotonic(), 60, {200})

    def questions():
        return sum(address.endswith("/sys/seal-status") for address in person.addresses())
    # Each round asks twice. A whole one has to follow the unsealing.
    person.await_quiet()
    before = questions()
    person.wait("the page does not ask for the status", lambda: questions() >= before + 2)
    person.catch_copies()
    person.press("Copy Root token")
    token = person.copied()
    person.press("I have stored all of them")
    person.press("Continue")
    person.await_text("The server is ready")
    person.press("Log in")
    person.fill("Token", token)
    person.press("Log in")
    person.await_text("There is no place for secrets yet")
    Client(server, token).write("sys/mounts/secret", type="kv")
    person.press("Look again")
    person.await_text("Select a secret")


ATTEMPTS = {
    "initialises and unseals a new server": first_start,
    "shows the keys of a server that unseals itself": unsealing_itself,
}
