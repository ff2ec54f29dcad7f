"""A server that refuses, is sealed, stands still or is away, in the middle of somebody's work."""

import signal
import time

from harness.client import Client

from . import contents
from .site import UNSEAL_KEYS

# Whether nothing covers the last line of the error.
IS_VISIBLE = """const error = document.querySelector('[role=alert]'), {left, bottom} = error.getBoundingClientRect();
  return error.contains(document.elementFromPoint(left + 20, bottom - 8))"""


def test_shows_a_refusal_with_its_request_id(site, person):
    """A rule on parameters refuses what the page has offered. The error is in view, and leads to its reason."""
    site.root.write("secret/data/limited", data=dict.fromkeys("abcdefgh", "1"))
    site.root.write(
        "sys/policies/acl/limited",
        policy="""
        path "secret/data/limited" {
          capabilities = ["read", "update"]
          denied_parameters = { options = [] }
        }
        path "sys/policies/explain-self" { capabilities = ["update"] }""",
    )
    person.show_as(400)
    person.log_in(
        site.root.login("auth/token/create", policies=["limited"]).token, to="/ui/secrets/secret/limited?edit"
    )
    person.fill("Value of a", "2")
    person.press("Save")
    assert site.root.read("sys/policies/explain/" + person.request_id())["path"] == "secret/data/limited"
    person.element("Why?")
    person.wait("the error is out of view", lambda: person.run(IS_VISIBLE))


def test_continues_after_the_server_was_sealed_stood_still_and_was_restarted(site, person):
    """What somebody typed, the session and the place outlast a pause, a seal and a restart."""
    server = site.uninitialised(person, seal=UNSEAL_KEYS)
    keys = Client(server).request("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
    root = Client(server, keys["root_token"])

    def unseal():
        Client(server).write("sys/unseal", key=keys["keys"][0])
        server.await_health(time.monotonic(), 60, {200})

    unseal()
    root.write("sys/mounts/secret", type="kv-v2")
    root.write("secret/data/one", data={"a": "1"})
    person.log_in(root.token, to="/ui/secrets/secret/one?edit")
    person.fill("Value of a", "2")
    root.write("sys/seal")
    person.press("Save")
    person.await_text("The server is sealed")
    assert not person.has("Discard")
    unseal()

    # Saving begins with a read. Only a pause after it leaves a doubt about the write.
    person.run("""const send = fetch;
      window.fetch = async (address, options) => {
        if (address.endsWith('/data/one') && options.method !== 'GET' && !window.release)
          await new Promise((resolve) => (window.release = resolve));
        return send(address, options);
      }""")
    person.press("Save")
    person.wait("the page does not write", lambda: person.run("return 'release' in window"))
    server.process.send_signal(signal.SIGSTOP)
    try:
        person.run("window.release()")
        person.run("instruments.advance(6000)")
        person.wait("the page does not say that it waits", lambda: "Waiting for the server" in person.text)
        person.run("instruments.advance(100_000)")
        person.await_text("It may or may not have carried out this request")
        person.await_gone("Waiting for the server")
    finally:
        server.process.send_signal(signal.SIGCONT)
    person.press("Save")
    person.element("Show a")
    assert root.read("secret/data/one")["data"] == {"a": "2"}

    server.kill()
    person.press("Operations")
    person.await_text("The server does not answer")
    server.start(wait=False)
    server.await_health(time.monotonic(), 60, {503})
    person.press("Try again")
    person.await_text("This server is sealed")
    person.open(person.url)
    person.fill("Share of the unseal key", keys["keys"][0])
    person.press("Unseal")
    person.await_text("Needs attention")
    assert person.url.endswith("/ui/operations/health")


def test_tells_a_missing_answer_from_missing_rights(site, person):
    """No answer is not the same as no rights, or as no versions."""
    contents.add_secrets(site)
    contents.add_totp(site)
    with person.cut_off("sys/capabilities-self"):
        person.log_in(to="/ui/credentials/")
        person.await_text("This page could not be loaded")
    person.press("Try again")
    person.press("github")
    person.element("Operations")
    with person.cut_off("secret/metadata/billing/production/database"):
        person.follow("/ui/secrets/secret/billing/production/database")
        person.press("Versions")
        person.await_text("The server does not answer")
    person.press("Try again")
    person.element("Version 1")
