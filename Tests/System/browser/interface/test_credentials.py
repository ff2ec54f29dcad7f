"""Logins, codes and certificates that people get for a while."""

import re
import subprocess

from harness import directory

from . import contents
from .contents import CREATION


def test_creates_shows_and_lends_accounts_of_a_directory(site, person):
    """An account exists in a real directory until somebody ends it."""
    ldap = contents.add_directory(site)
    person.log_in(to="/ui/credentials/")
    person.press("helpdesk")
    person.press("Create a login")
    person.await_text("Ends in")
    assert len(ldap.users()) == 1
    person.press("End now")
    person.await_text("These credentials do not work any more")
    assert not ldap.users()

    def works(name):
        command = ["ldapwhoami", "-x", "-H", ldap.url, "-D", f"uid={name},ou=services,{directory.ROOT}", "-w", password]
        return subprocess.run(command, capture_output=True).returncode == 0

    person.follow("/ui/credentials/ldap/deploy?static")
    person.press("Show the login")
    password = person.value("password")
    assert works("deploy")
    # The borrower returns an account without the right to list sets or to revoke leases.
    site.root.write(
        "sys/policies/acl/borrower",
        policy="""
        path "ldap/library/on-call/check-out" { capabilities = ["update"] }
        path "ldap/library/on-call/check-in" { capabilities = ["update"] }""",
    )
    person.log_in(site.root.login("auth/token/create", policies=["borrower"]).token, to="/ui/credentials/")
    person.press("on-call")
    person.press("Borrow an account")
    password = person.value("password")
    assert person.value("username") == "report" and works("report")
    person.press("End now")
    person.await_text("These credentials do not work any more")
    assert not works("report")


def test_creates_a_login_for_a_database(site, person):
    """A login works in a real database until somebody ends it."""
    database = contents.add_database(site)
    contents.add_pki(site)
    person.log_in(to="/ui/credentials/")
    person.press("reporting")
    person.press("Create a login")
    person.await_text("Ends in")
    person.await_focus("Create another login")
    values = {name: person.value(name) for name in ("username", "password")}
    assert values["password"] not in person.run("return document.documentElement.outerHTML"), (
        "a masked value is in the page"
    )
    assert database.query("SELECT 1", user=values["username"], password=values["password"])
    person.press("Extend")
    person.await_text("Extended")
    person.press("End now")
    person.await_text("These credentials do not work any more")
    assert not database.query(f"SELECT 1 FROM pg_roles WHERE rolname = '{values['username']}'")
    authority = site.root.write("pki/root/generate/exported", common_name="Users", key_type="ec", ttl="8760h")
    site.root.write(
        "database/roles/with-certificate",
        db_name="shop",
        creation_statements=['CREATE ROLE "{{name}}" LOGIN'],
        default_ttl="1h",
        credential_type="client_certificate",
        credential_config={
            "key_type": "ec",
            "ca_cert": authority["certificate"],
            "ca_private_key": authority["private_key"],
        },
    )
    person.follow("/ui/credentials/database/with-certificate")
    person.press("Create a login")
    assert "BEGIN CERTIFICATE" in person.value("certificate") and "PRIVATE KEY" in person.value("private key")
    assert not person.has("Copy password")
    site.root.write(
        "database/roles/brief", db_name="shop", creation_statements=CREATION, default_ttl="1h", max_ttl="1h"
    )
    person.follow("/ui/credentials/database/brief")
    person.press("Create a login")
    person.wait("the limit is not named", lambda: person.press("Extend") or "the longest time" in person.text)


def test_creates_a_user_of_aws(site, person):
    """A user with an access key exists until somebody ends it."""
    aws = contents.add_aws(site)
    before = len(aws.keys)
    person.log_in(to="/ui/credentials/")
    person.press("upload")
    person.press("Create an access key")
    person.await_text("Ends in")
    assert len(aws.keys) == before + 1
    person.catch_copies()
    person.press("Copy environment variables")
    assert re.fullmatch(r"export AWS_ACCESS_KEY_ID=AKIA\d+\nexport AWS_SECRET_ACCESS_KEY=lasting-\d+", person.copied())
    assert "lasting-" not in person.run("return document.documentElement.outerHTML"), "a masked value is in the page"
    person.press("End now")
    person.await_text("These credentials do not work any more")
    assert len(aws.keys) == before


def test_gives_a_temporary_access_key_for_a_role_of_aws(site, person):
    """Temporary keys are for one of the allowed roles, and nobody can end them."""
    contents.add_aws(site)
    person.log_in(to="/ui/credentials/aws/audit")
    person.choose("Role in AWS", "arn:aws:iam::2:role/logs")
    person.fill("Valid for", "30m")
    person.press("Create an access key")
    person.await_text("Ends in 29 min")
    person.press("Show session token")
    person.await_text("for arn:aws:iam::2:role/logs")
    assert not person.has("End now")


def test_shows_the_access_key_of_a_fixed_user_of_aws(site, person):
    aws = contents.add_aws(site)
    person.log_in(to="/ui/credentials/")
    person.press("backup")
    person.await_text("This user always exists")
    person.press("Show the access key")
    person.await_text("New access key in")
    person.press("Show access key")
    person.await_text(aws.keys["backup"][0])


def test_shows_one_time_codes(site, person):
    contents.add_totp(site)
    person.log_in(to="/ui/credentials/totp/github")
    person.catch_copies()
    person.press("Copy code")
    assert len(person.copied()) == 6
    person.press("Show code")
    person.wait(
        "no code", lambda: person.run("return /^\\d{3} \\d{3}$/.test(document.querySelector('.digits').innerText)")
    )
    person.press("Hide code")
    person.wait(
        "the code stays", lambda: not person.run("return /\\d/.test(document.querySelector('.digits').innerText)")
    )


def test_signs_an_ssh_key(site, person, tmp_path):
    contents.add_ssh(site)
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", tmp_path / "key"], check=True)
    person.log_in(to="/ui/credentials/ssh/deploy")
    person.fill("Your public key", "-----BEGIN OPENSSH PRIVATE KEY-----")
    person.press("Sign")
    person.await_text("This is a private key")
    person.fill("Your public key", (tmp_path / "key.pub").read_text().strip())
    person.press("Sign")
    person.await_text("Your certificate is ready")
    person.await_text("Valid for another 29 min")
    certificate = tmp_path / "key-cert.pub"
    certificate.write_text(person.value("certificate"))
    assert "deploy" in subprocess.check_output(["ssh-keygen", "-L", "-f", certificate], text=True)


def test_creates_an_ssh_password_that_works_once(site, person):
    contents.add_ssh(site)
    person.log_in(to="/ui/credentials/ssh/emergency")
    person.fill("IP address of the server", "192.168.1.1")
    person.press("Create a password")
    person.wait("no error", lambda: person.run("return document.querySelector('form [role=alert]') !== null"))
    person.fill("IP address of the server", "10.1.2.3")
    person.press("Create a password")
    person.await_text("ssh ubuntu@10.1.2.3")
    person.catch_copies()
    person.press("Copy password")
    assert site.root.write("ssh/verify", otp=person.copied())["ip"] == "10.1.2.3"


def test_issues_and_revokes_a_certificate(site, person):
    contents.add_pki(site)
    person.log_in(to="/ui/credentials/pki/web")
    person.fill("Common name", "shop.other.example")
    person.press("Issue a certificate")
    person.await_text("not allowed by this role")
    assert person.focus == "Common name" and "subdomains of example.com" in person.text
    person.fill("Common name", "shop.example.com")
    person.fill("Valid for", "30")
    person.press("Issue a certificate")
    person.await_text("needs a time with a unit")
    person.fill("Valid for", "90 days")
    person.press("Issue a certificate")
    person.await_text("does not allow 90 days. The certificate ends earlier")
    assert "2160h" not in person.text
    assert person.run("return document.body.textContent").count("is longer than permitted") == 1
    person.await_text("Valid for another")
    assert "PRIVATE KEY" not in person.run("return document.documentElement.outerHTML"), "a masked value is in the page"
    person.follow("/ui/home")
    person.await_text("Have you saved the private key?")
    person.confirm("Cancel")
    person.await_text("BEGIN CERTIFICATE")
    assert "PRIVATE KEY" not in person.text
    person.press("Revoke")
    person.confirm("Revoke")
    person.await_text("The certificate is revoked")
    assert "Valid for another" not in person.text and not person.has("Revoke")
    assert site.root.request("LIST", "pki/certs/revoked")["data"]["keys"]


def test_shows_only_credentials_that_the_person_may_get(site, person):
    """A person who may not list roles still finds those that the policies name."""
    contents.add_totp(site)
    contents.add_ssh(site)
    site.root.write("sys/policies/acl/codes", policy='path "totp/code/github" { capabilities = ["read"] }')
    token = site.root.request("POST", "auth/token/create", {"policies": ["codes"], "ttl": "1h"})["auth"]["client_token"]
    person.log_in(token, to="/ui/credentials/")
    person.press("github")
    person.press("Show code")
    person.wait("no code", lambda: person.run("return /\\d/.test(document.querySelector('.digits').innerText)"))
    person.go("/ui/credentials/ssh/deploy")
    person.await_text("You cannot use this role")


def test_asks_for_the_name_of_a_role_that_may_not_be_listed(site, person):
    contents.add_totp(site)
    site.root.write("sys/policies/acl/codes", policy='path "totp/code/git*" { capabilities = ["read"] }')
    person.log_in(site.root.login("auth/token/create", policies=["codes"]).token, to="/ui/credentials/")
    person.fill("Name of the role", "bank")
    assert "allow none of them" not in person.text
    person.press("Open")
    person.await_text("do not allow these credentials from the role bank")
    person.fill("Name of the role", "github")
    person.press("Open")
    person.press("Show code")
    person.wait("no code", lambda: re.search(r"\d{3} ?\d{3}", person.text))
