"""The state of the server."""

import os

from program import Program


def prepare(site):
    for name, interval in (("billing/production/stripe", "1s"), ("billing/production/smtp", "90d"), ("shared/npm", "soon")):
        metadata = {"owner": "payments", "rotation_interval": interval}
        site.root.request("POST", "secret/metadata/" + name, {"custom_metadata": metadata})


def health(site, person):
    """Problems come first, and leave when they are solved."""
    person.log_in(to="/ui/operations/")
    person.await_text("No audit device is enabled")
    person.await_text("Only node")
    person.wait("no samples", lambda: any(value is not None for value in site.root.read("sys/metrics/history")["requests_per_second"]), 60)
    person.press("Load again")
    person.await_text("Requests per second")
    path = os.path.join(site.server.folder, "audit.log")
    site.root.write("sys/audit/file", type="file", options={"file_path": path})
    try:
        person.press("Load again")
        person.await_gone("No audit device is enabled")
        person.press("Audit")
        person.await_text(path)
        person.fill("Value", "find me")
        person.press("Calculate the hash")
        person.await_text("hmac-sha256:")
    finally:
        site.root.request("DELETE", "sys/audit/file")


def locked_people(site, person):
    for _ in range(6):
        site.root.is_refused("POST", "auth/userpass/login/mona", {"password": "wrong"}, status=400 if _ < 5 else 403, error="")
    person.log_in(to="/ui/operations/health")
    person.press("Unlock mona")
    person.await_text("Unlocked mona")
    assert site.root.login("auth/userpass/login/mona", password="pa55")


def overdue(site, person):
    """Owners find the secrets that need a new value, also without any other right in this area."""
    site.root.write("sys/policies/acl/owner", policy='path "secret/rotation/*" { capabilities = ["list"] }')
    token = site.root.request("POST", "auth/token/create", {"policies": ["owner"], "ttl": "1h"})["auth"]["client_token"]
    person.wait("the secret is not overdue", lambda: b"production/stripe" in site.root.answer("LIST", "secret/rotation").body)
    person.log_in(token, to="/ui/")
    person.press("Operations")
    person.await_text("has the interval “soon”")
    person.element("secret/billing/production/stripe")
    assert "payments" in person.text and "secret/billing/production/smtp" not in person.text
    person.press("Also show secrets that are not due yet")
    person.await_text("secret/billing/production/smtp")
    person.press("secret/billing/production/stripe")
    person.await_text("You may not read this secret")


def seals(site, person):
    person.log_in(to="/ui/operations/seals")
    term = site.root.read("sys/key-status")["term"]
    person.press("Rotate the key")
    person.await_text("The encryption key is rotated")
    assert site.root.read("sys/key-status")["term"] == term + 1


def sealing(site, person):
    """Sealing needs a word that nobody types by accident."""
    server = site.program()
    person.address = site.address_of(server)
    person.log_in(to="/ui/operations/seals")
    person.press("Seal the server")
    person.press("Seal")
    person.await_text("Type seal to confirm")
    person.fill("Type seal to confirm", "seal")
    person.press("Seal")
    person.await_text("This server is sealed")


def snapshots(site, person):
    server = Program(site.binary)
    site.closing.callback(server.remove)
    server.start(bound=60)
    person.address = site.address_of(server)
    person.log_in(server.root, to="/ui/operations/snapshots")
    person.press("Download a snapshot")
    person.await_text("Downloaded")


ATTEMPTS = {
    "shows problems, nodes and charts": health,
    "unlocks people": locked_people,
    "lists overdue secrets": overdue,
    "rotates the encryption key": seals,
    "downloads a snapshot": snapshots,
    "seals the server": sealing,
}
