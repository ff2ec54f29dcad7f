"""The state of the server."""

import os

from . import contents


def test_shows_problems_nodes_and_charts(site, person):
    """Warnings are listed, and leave when they are solved."""
    person.log_in(to="/ui/operations/")
    person.await_text("No audit device is enabled")
    person.await_text("Only node")
    person.wait(
        "no samples",
        lambda: any(value is not None for value in site.root.read("sys/metrics/history")["requests_per_second"]),
    )
    person.press("Reload")
    person.await_text("Requests per second")
    path = os.path.join(site.server.folder, "audit.log")
    site.root.write("sys/audit/file", type="file", options={"file_path": path})
    person.press("Reload")
    person.await_gone("No audit device is enabled")
    person.press("Activity")
    person.press("Audit devices")
    person.await_text(path)
    person.fill("Value", "find me")
    person.press("Calculate the hash")
    person.await_text("hmac-sha256:")


def test_unlocks_people(site, person):
    contents.add_staff(site)
    contents.add_teams(site)
    for attempt in range(6):
        site.root.is_refused(
            "POST", "auth/userpass/login/mona", {"password": "wrong"}, status=400 if attempt < 5 else 403, error=""
        )
    person.log_in(to="/ui/operations/health")
    person.press("Unlock mona")
    person.await_text("Unlocked mona")
    assert site.root.login("auth/userpass/login/mona", password="pa55")


def test_lists_overdue_secrets(site, person):
    """Owners find the secrets that need a new value, also without any other right in this area."""
    contents.add_secrets(site)
    contents.add_rotation_intervals(site)
    site.root.write("sys/policies/acl/owner", policy='path "secret/rotation/*" { capabilities = ["list"] }')
    token = site.root.request("POST", "auth/token/create", {"policies": ["owner"], "ttl": "1h"})["auth"]["client_token"]
    person.wait(
        "the secret is not overdue", lambda: b"production/stripe" in site.root.answer("LIST", "secret/rotation").body
    )
    person.log_in(token, to="/ui/inventory/old-secrets")
    person.await_text("has the interval “soon”")
    person.element("secret/billing/production/stripe")
    person.press("Overdue")
    assert "payments" in person.text and "secret/billing/production/smtp" not in person.text
    person.press("All")
    person.await_text("secret/billing/production/smtp")
    person.choose("Filter by time", "Older than 30 days")
    person.await_text("Nothing fits the filter")
    person.choose("Filter by time", "Any time")
    person.press("secret/billing/production/stripe")
    person.await_text("You may not read this secret")


def test_rotates_the_encryption_key(site, person):
    person.log_in(to="/ui/operations/seals")
    term = site.root.read("sys/key-status")["term"]
    person.press("Rotate the key")
    person.await_text("The encryption key is rotated")
    assert site.root.read("sys/key-status")["term"] == term + 1


def test_seals_the_server(site, person):
    """Sealing needs a word that nobody types by accident."""
    person.log_in(to="/ui/operations/seals")
    person.press("Seal the server")
    person.press("Seal")
    person.await_text("Type seal to confirm")
    person.fill("Type seal to confirm", "seal")
    person.press("Seal")
    person.await_text("This server is sealed")


def test_downloads_a_snapshot(site, person, tmp_path):
    server = site.servers.start()
    person.address = site.address_of(server)
    person.log_in(server.root, to="/ui/operations/snapshots")
    person.command("Page.setDownloadBehavior", behavior="allow", downloadPath=str(tmp_path))
    person.press("Download a snapshot")
    person.await_text("Downloaded")
    person.wait("no file", lambda: any(file.stat().st_size for file in tmp_path.glob("*.snap")))
