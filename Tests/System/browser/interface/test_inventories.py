"""What the server has handed out can be found again."""

import subprocess

import pytest

from . import contents


def test_finds_and_revokes_a_certificate(site, person):
    contents.add_pki(site)
    serials = contents.add_certificates(site)
    person.log_in(to="/ui/inventory/certificates")
    person.await_text("Root · pki/ · default")
    person.fill("Filter by name or serial number", serials["shop"].replace(":", "").upper())
    person.await_gone("mail.example.com")
    person.press("Revoke shop.example.com")
    person.confirm("Revoke")
    person.await_text("Revoked: 1")
    assert site.root.request("LIST", "pki/certs/revoked")["data"]["keys"] == [serials["shop"]]
    person.press("shop.example.com")
    assert person.value("PEM") == site.root.read("pki/cert/" + serials["shop"])["certificate"]


def test_signs_a_request_for_somebody_who_may_do_nothing_else(site, person):
    contents.add_pki(site)
    site.root.write("pki/roles/web", allow_any_name=True, key_type="any", max_ttl="24h")
    site.root.write("sys/policies/acl/signer", policy='path "pki/sign/web" { capabilities = ["update"] }')
    command = "openssl req -new -newkey ed25519 -nodes -keyout - -subj /CN=own.example.com"
    key, end, request = subprocess.check_output(command.split(), text=True).partition("END PRIVATE KEY-----\n")
    person.log_in(site.root.login("auth/token/create", policies=["signer"]).token, to="/ui/credentials/")
    person.press("web")
    person.fill("Certificate signing request (CSR)", key + end)
    person.press("Issue a certificate")
    person.await_text("was not sent")
    person.fill("Certificate signing request (CSR)", request)
    person.press("Issue a certificate")
    person.element("Download chain")
    assert not person.has("Download private key")
    assert "own.example.com" in str(site.root.request("LIST", "pki/certs/detailed"))


def test_withdraws_a_link(site, person):
    site.root.write("secret/data/wifi", data={"password": "pa55"})
    person.log_in(to="/ui/secrets/secret/wifi")
    person.press("Share")
    person.fill("For whom", "Ann")
    person.press("Create link")
    token = person.value("link").partition("#")[2]
    person.keys("\ue00c")  # Escape
    person.await_gone("The link is ready")
    person.follow("/ui/inventory/shares")
    person.press("Withdraw secret/wifi for Ann")
    assert token not in person.run("return document.body.innerHTML")
    person.confirm("Withdraw")
    person.await_text("Withdrawn: 1")
    site.root.is_refused("POST", "sys/wrapping/unwrap", {"token": token}, 400, "not valid")
    person.open("about:blank")
    person.go("/ui/open#" + token)
    person.await_text("It was withdrawn, has expired or was opened")


def test_searches_the_audit_log(site, person):
    contents.add_audit_log(site)
    site.root.write("secret/data/wifi", data={})
    site.root.login("auth/token/create", policies=["default"]).is_refused("GET", "secret/data/payroll")
    site.root.request("LIST", "secret/metadata/")
    person.log_in(to="/ui/inventory/audit")
    person.await_text("A token created secret/wifi")
    assert "secret/metadata/" not in person.text
    assert "on the active node" in person.text and "Searched back to" in person.text
    person.press("Only refusals")
    person.await_gone("secret/wifi")
    assert "tried to read secret/payroll" in person.text
    person.fill("Find a path, person or request ID", "wifi")
    person.await_text("No entry fits")


@pytest.mark.long
def test_shows_leases_as_far_as_policies_allow(site, person):
    contents.add_database(site)

    def allow(capabilities, *paths):
        rules = "".join(f'path "{path}" {{ capabilities = [{capabilities}] }} ' for path in paths)
        site.root.write("sys/policies/acl/ann", policy=rules + 'path "database/creds/*" { capabilities = ["read"] }')

    # For the top folder, the exact rule of the policy `default` wins against a pattern.
    allow('"list", "sudo"', "sys/leases/lookup/", "sys/leases/lookup/*")
    ann = site.root.login("auth/token/create", policies=["ann"], display_name="ann")
    login = ann.request("GET", "database/creds/reporting")
    name = login["lease_id"].rpartition("/")[2]
    person.log_in(ann.token, to="/ui/inventory/leases")
    person.await_text(name)
    assert "sys/leases/detailed" in person.text
    person.press("My leases")
    person.await_text("do not let you end this early")
    assert login["data"]["username"] in person.text
    allow('"update"', "sys/leases/revoke/database/creds/reporting/*")
    person.go("/ui/inventory/leases")
    person.press("Revoke " + name)
    person.confirm("Revoke")
    person.await_text("Revoked the lease")
    site.root.is_refused("POST", "sys/leases/lookup", {"lease_id": login["lease_id"]}, 400, "invalid lease")
