"""The first start of a server."""

import time

from data.initialization import nodes
from harness.client import Client

from .scenes import first_start


def test_initialises_and_unseals_a_new_server(site, person):
    first_start(site, person)


def test_shows_the_keys_of_a_server_that_unseals_itself(site, person):
    """The page is drawn again when the server is unsealed, and the keys stay."""
    server = site.uninitialised(person)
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
    person.follow("/ui/secrets/")
    person.await_text("KV version 1")


def test_says_what_a_server_that_initialises_itself_lacks(site, person, tmp_path):
    permission = tmp_path / "permission"
    server = site.servers.prepare(
        extra=nodes.stanza(tmp_path / "files", f'permission "file" {{ path = "{permission}" }}')
    )
    nodes.launch(server)
    nodes.await_warning(server, "no permission")
    person.address = site.address_of(server)
    person.go("/ui/")
    person.await_text("This server initialises itself")
    person.await_text("If all volumes are lost")
    permission.touch()
    nodes.await_ready(server)
    ann = nodes.administrator(server)
    person.log_in(ann.token, to="/ui/operations/health")
    person.await_text("There are no recovery keys")
    person.await_text("coffer operator recovery-keys create")
    ann.write("sys/recovery-keys", secret_shares=1, secret_threshold=1)
    person.press("Reload")
    person.await_quiet()
    person.await_text("Needs attention")
    person.await_gone("There are no recovery keys")
