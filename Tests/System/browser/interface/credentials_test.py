"""Logins, codes and certificates that people get for a while."""

import os
import re
import shutil
import subprocess
import tempfile

import directory
from aws import AWS
import postgresql

CREATION = ["CREATE ROLE \"{{name}}\" WITH LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'"]


def prepare(site):
    for name in ("database", "ssh", "totp", "pki"):
        site.root.write("sys/mounts/" + name, type=name)
    site.root.write("totp/keys/github", generate=True, issuer="GitHub", account_name="ops@example.com")
    site.root.write("ssh/config/ca", generate_signing_key=True)
    site.root.write("ssh/roles/deploy", key_type="ca", allow_user_certificates=True, allowed_users="deploy", default_user="deploy", ttl="30m")
    site.root.write("ssh/roles/emergency", key_type="otp", default_user="ubuntu", cidr_list="10.0.0.0/8")
    site.root.write("pki/root/generate/internal", common_name="Example CA", ttl="8760h")
    site.root.write("pki/roles/web", allowed_domains="example.com", allow_subdomains=True, max_ttl="720h")
    site.database = None
    if postgresql.programs():
        site.database = postgresql.Cluster()
        site.closing.callback(site.database.kill)
        site.root.write("database/config/shop", plugin_name="postgresql-database-plugin", allowed_roles="*", username="root",
                        password="rootpw", connection_url="postgresql://{{username}}:{{password}}@127.0.0.1:%d/postgres?sslmode=disable" % site.database.port)
        site.root.write("database/roles/reporting", db_name="shop", creation_statements=CREATION, default_ttl="1h", max_ttl="4h")

    site.aws = AWS()
    site.closing.callback(site.aws.close)
    site.root.write("sys/mounts/aws", type="aws")
    site.root.write("aws/config/root", access_key="AKIA0", secret_key="root", iam_endpoint=site.aws.url, sts_endpoint=site.aws.url)
    site.root.write("aws/roles/upload", credential_type="iam_user", policy_arns=["arn:aws:iam::aws:policy/AmazonS3FullAccess"])
    site.root.write("aws/roles/audit", credential_type="assumed_role", role_arns=["arn:aws:iam::1:role/logs", "arn:aws:iam::2:role/logs"])
    site.root.write("aws/static-roles/backup", username="backup", rotation_period="24h")

    site.directory = None
    if shutil.which("slapd", path=os.environ["PATH"] + ":/usr/sbin") and shutil.which("ldapsearch"):
        site.directory = directory.Directory()
        site.closing.callback(site.directory.remove)
        root = directory.ROOT
        site.root.write("sys/mounts/ldap", type="ldap")
        site.root.write("ldap/config", url=site.directory.url, binddn=f"cn=vault,{root}", bindpass="vault-pw", schema="openldap",
                        userdn=f"ou=services,{root}", userattr="uid")
        site.root.write("ldap/static-role/deploy", username="deploy", rotation_period="24h")
        site.root.write("ldap/library/on-call", service_account_names="report")
        entry = f"dn: cn={{{{.Username}}}},{root}\n"
        site.root.write(
            "ldap/role/helpdesk", default_ttl="1h", deletion_ldif=entry + "changetype: delete\n",
            creation_ldif=entry + "objectClass: person\ncn: {{.Username}}\nsn: {{.Username}}\nuserPassword: {{.Password}}\n")


def directory_account(site, person):
    """An account exists in a real directory until somebody ends it."""
    if not site.directory:
        return
    person.log_in(to="/ui/credentials/")
    person.press("helpdesk")
    person.press("Create a login")
    person.await_text("Ends in")
    assert len(site.directory.users()) == 1
    person.press("End now")
    person.await_text("These credentials do not work any more")
    assert not site.directory.users()

    def works(name):
        command = ["ldapwhoami", "-x", "-H", site.directory.url, "-D", f"uid={name},ou=services,{directory.ROOT}", "-w", password]
        return subprocess.run(command, capture_output=True).returncode == 0
    person.follow("/ui/credentials/ldap/deploy?static")
    person.press("Show the login")
    password = person.value("password")
    assert works("deploy")
    # The borrower returns an account without the right to list sets or to revoke leases.
    site.root.write("sys/policies/acl/borrower", policy="""
        path "ldap/library/on-call/check-out" { capabilities = ["update"] }
        path "ldap/library/on-call/check-in" { capabilities = ["update"] }""")
    person.log_in(site.root.login("auth/token/create", policies=["borrower"]).token, to="/ui/credentials/")
    person.press("on-call")
    person.press("Borrow an account")
    password = person.value("password")
    assert person.value("username") == "report" and works("report")
    person.press("End now")
    person.await_text("These credentials do not work any more")
    assert not works("report")


def database(site, person):
    """A login works in a real database until somebody ends it."""
    if not site.database:
        return
    person.log_in(to="/ui/credentials/")
    person.press("reporting")
    person.press("Create a login")
    person.await_text("Ends in")
    assert person.focus == "Create another login"
    values = {name: person.value(name) for name in ("username", "password")}
    assert values["password"] not in person.run("return document.documentElement.outerHTML"), "a masked value is in the page"
    assert site.database.query("SELECT 1", user=values["username"], password=values["password"])
    person.press("Extend")
    person.await_text("Extended")
    person.press("End now")
    person.await_text("These credentials do not work any more")
    assert not site.database.query(f"SELECT 1 FROM pg_roles WHERE rolname = '{values['username']}'")
    authority = site.root.write("pki/root/generate/exported", common_name="Users", key_type="ec", ttl="8760h")
    site.root.write(
        "database/roles/with-certificate", db_name="shop", creation_statements=['CREATE ROLE "{{name}}" LOGIN'], default_ttl="1h",
        credential_type="client_certificate",
        credential_config={"key_type": "ec", "ca_cert": authority["certificate"], "ca_private_key": authority["private_key"]})
    person.follow("/ui/credentials/database/with-certificate")
    person.press("Create a login")
    assert "BEGIN CERTIFICATE" in person.value("certificate") and "PRIVATE KEY" in person.value("private key")
    assert not person.has("Copy password")
    site.root.write("database/roles/brief", db_name="shop", creation_statements=CREATION, default_ttl="1h", max_ttl="1h")
    person.follow("/ui/credentials/database/brief")
    person.press("Create a login")
    person.wait("the limit is not named", lambda: person.press("Extend") or "the longest time" in person.text)


def aws_user(site, person):
    """A user with an access key exists until somebody ends it."""
    before = len(site.aws.keys)
    person.log_in(to="/ui/credentials/")
    person.press("upload")
    person.press("Create an access key")
    person.await_text("Ends in")
    assert len(site.aws.keys) == before + 1
    person.catch_copies()
    person.press("Copy environment variables")
    assert re.fullmatch(r"export AWS_ACCESS_KEY_ID=AKIA\d+\nexport AWS_SECRET_ACCESS_KEY=lasting-\d+", person.copied())
    assert "lasting-" not in person.run("return document.documentElement.outerHTML"), "a masked value is in the page"
    person.press("End now")
    person.await_text("These credentials do not work any more")
    assert len(site.aws.keys) == before


def aws_role(site, person):
    """Temporary keys are for one of the allowed roles, and nobody can end them."""
    person.log_in(to="/ui/credentials/aws/audit")
    person.choose("Role in AWS", "arn:aws:iam::2:role/logs")
    person.fill("Valid for", "30m")
    person.press("Create an access key")
    person.await_text("Ends in 29 min")
    person.press("Show session token")
    person.await_text("for arn:aws:iam::2:role/logs")
    assert not person.has("End now")


def aws_fixed_user(site, person):
    person.log_in(to="/ui/credentials/")
    person.press("backup")
    person.await_text("This user always exists")
    person.press("Show the access key")
    person.await_text("New access key in")
    person.press("Show access key")
    person.await_text(site.aws.keys["backup"][0])


def codes(site, person):
    person.log_in(to="/ui/credentials/totp/github")
    person.catch_copies()
    person.press("Copy code")
    assert len(person.copied()) == 6
    person.press("Show code")
    person.wait("no code", lambda: person.run("return /^\\d{3} \\d{3}$/.test(document.querySelector('.digits').innerText)"))
    person.press("Hide code")
    person.wait("the code stays", lambda: not person.run("return /\\d/.test(document.querySelector('.digits').innerText)"))


def ssh_certificate(site, person):
    with tempfile.TemporaryDirectory() as folder:
        key = os.path.join(folder, "key")
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
        person.log_in(to="/ui/credentials/ssh/deploy")
        person.fill("Your public key", "-----BEGIN OPENSSH PRIVATE KEY-----")
        person.press("Sign")
        person.await_text("This is a private key")
        with open(key + ".pub") as file:
            person.fill("Your public key", file.read().strip())
        person.press("Sign")
        person.await_text("Your certificate is ready")
        person.await_text("Valid for another 29 min")
        person.catch_copies()
        person.press("Copy certificate")
        with open(key + "-cert.pub", "w") as file:
            file.write(person.copied())
        shown = subprocess.run(["ssh-keygen", "-L", "-f", key + "-cert.pub"], check=True, capture_output=True, text=True).stdout
        assert "deploy" in shown


def ssh_password(site, person):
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


def tls_certificate(site, person):
    person.log_in(to="/ui/credentials/pki/web")
    person.fill("Common name", "shop.other.example")
    person.press("Issue a certificate")
    person.wait("no error", lambda: person.run("return document.querySelector('form [role=alert]') !== null"))
    person.fill("Common name", "shop.example.com")
    person.fill("Valid for", "24h")
    person.press("Issue a certificate")
    person.await_text("Valid for another")
    assert "PRIVATE KEY" not in person.run("return document.documentElement.outerHTML"), "a masked value is in the page"
    person.press("Show certificate")
    person.await_text("BEGIN CERTIFICATE")
    person.press("Revoke")
    person.press("Revoke")
    person.await_text("The certificate is revoked")
    assert site.root.request("LIST", "pki/certs/revoked")["data"]["keys"]


def few_rights(site, person):
    """A person who may not list roles still finds those that the policies name."""
    site.root.write("sys/policies/acl/codes", policy='path "totp/code/github" { capabilities = ["read"] }')
    token = site.root.request("POST", "auth/token/create", {"policies": ["codes"], "ttl": "1h"})["auth"]["client_token"]
    person.log_in(token, to="/ui/credentials/")
    person.press("github")
    person.press("Show code")
    person.wait("no code", lambda: person.run("return /\\d/.test(document.querySelector('.digits').innerText)"))
    person.go("/ui/credentials/ssh/deploy")
    person.await_text("You cannot use this role")


ATTEMPTS = {
    "creates, shows and lends accounts of a directory": directory_account,
    "creates a login for a database": database,
    "creates a user of AWS": aws_user,
    "gives a temporary access key for a role of AWS": aws_role,
    "shows the access key of a fixed user of AWS": aws_fixed_user,
    "shows one-time codes": codes,
    "signs an SSH key": ssh_certificate,
    "creates an SSH password that works once": ssh_password,
    "issues and revokes a certificate": tls_certificate,
    "shows only credentials that the person may get": few_rights,
}
