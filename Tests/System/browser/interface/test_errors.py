"""The API keeps Vault's texts, and the pages say what has happened and what to do."""

import subprocess

from engines.database.lab import CREATION, connection
from harness.client import Client
from harness.waiting import eventually

from ..single_sign_on.login_page import LoginPage, type_login
from . import contents
from .site import UNSEAL_KEYS
from .test_tools import operate


def test_shares_of_another_cluster(site, person):
    server = site.uninitialised(person, seal=UNSEAL_KEYS)
    anybody = Client(server)
    keys = anybody.request("POST", "sys/init", {"secret_shares": 2, "secret_threshold": 2})
    own, other = keys["keys"]
    foreign = ("0" if other[0] != "0" else "1") + other[1:]
    person.go("/ui/")
    for share, expected in [(own, "1 of 2 shares"), (foreign, "These shares do not open this server")]:
        person.fill("Share of the unseal key", share)
        person.press("Unseal")
        person.await_text(expected)
    assert "0 of 2 shares" in person.text and "cipher" not in person.text
    assert anybody.request("GET", "sys/seal-status")["progress"] == 0

    eventually(lambda: "sealed" in anybody.answer("GET", "sys/health").json.get("problems", []), "it is a problem")
    for share in (own, other):
        anybody.request("POST", "sys/unseal", {"key": share})
    assert "sealed" not in [each["id"] for each in Client(server, keys["root_token"]).read("sys/problems")["problems"]]


def test_a_person_outside_the_admitted_groups(site, person):
    callback = f"{site.address}/ui/vault/auth/oidc/oidc/callback"
    page = LoginPage(site.servers.start(dev=True), [callback])
    site.servers.callback(page.close)
    site.root.write("sys/auth/oidc", type="oidc")
    site.root.write("auth/oidc/config", **page.configuration)
    role = {"user_claim": "sub", "allowed_redirect_uris": [callback], "bound_claims": {"groups": "staff"}}
    site.root.write("auth/oidc/role/staff", **role)
    person.go("/ui/login")
    person.choose("Method", "Single sign-on (OIDC)")
    person.press("Continue to the provider")
    type_login(person)
    person.click("button")
    person.await_text("this role does not admit you")


def test_a_ciphertext_of_another_key(site, person):
    site.root.write("sys/mounts/transit", type="transit")
    site.root.write("transit/keys/orders")
    ciphertext = site.root.write("transit/encrypt/other", plaintext="YQ==")["ciphertext"]
    site.root.is_refused("POST", "transit/decrypt/orders", {"ciphertext": ciphertext}, 400, "authentication failed")
    person.log_in(to="/ui/tools/transit/transit/orders")
    operate(person, "Decrypt", {"Ciphertext": ciphertext})
    person.await_text("This key cannot decrypt that")


def test_roles_are_saved_so_that_they_work(site, person, tmp_path):
    root = site.root
    contents.add_pki(site)
    root.write("pki/roles/curve", allow_any_name=True, key_type="ec", ttl="1h")
    person.log_in(to="/ui/setup/engines/pki/roles/curve")
    person.choose("Key type", "rsa")
    person.press("Save")
    person.await_text("Saved")
    assert root.write("pki/issue/curve", common_name="a.test")["private_key_type"] == "rsa"

    contents.add_ssh(site)
    root.write("ssh/roles/people", key_type="ca", allow_user_certificates=True)
    person.follow("/ui/setup/engines/ssh/roles/people")
    person.fill("Default user", "ubuntu")
    person.press("Save")
    person.await_text("Add ubuntu to “Allowed users”")
    assert root.read("ssh/roles/people")["default_user"] == ""
    person.fill("Allowed users", "ubuntu")
    person.press("Save")
    eventually(lambda: root.read("ssh/roles/people")["default_user"], "the role is saved")
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", tmp_path / "key"], check=True)
    assert root.write("ssh/sign/people", public_key=(tmp_path / "key.pub").read_text())["signed_key"]


def test_a_wrong_password_of_a_database_is_one_entry(site, person, postgresql):
    root = site.root

    def problems():
        return {each["id"] for each in root.read("sys/problems")["problems"] if each["severity"] == "failure"}

    postgresql.query("create role manager login superuser password 'first'; create role report login")
    root.write("sys/mounts/db", type="database")
    root.write("db/config/main", **connection(postgresql.port, username="manager", password="first"))
    root.write("db/roles/app", db_name="main", creation_statements=CREATION)
    root.write("db/static-roles/report", db_name="main", username="report", rotation_period="5s")
    postgresql.query("alter role manager password 'second'")
    root.answer("POST", "db/reset/main")

    def fail():
        root.answer("GET", "db/creds/app")
        return len(problems()) > 1

    eventually(fail, lambda: f"the server lists several failures: {problems()}", every=1)
    person.log_in(to="/ui/operations/health")
    person.await_text("The connection db/main does not work")
    person.await_text("Also: The rotation of db/report fails")
    # The slow checks come later, and one of them fails, too.
    person.wait("no slow check", lambda: "cannot list the users" in person.run("return document.body.textContent"))
    assert person.text.count("urgent") == 1 and "sys/problems/check" not in person.text
    person.press("Check again")
    person.await_text("The problem lasts")
    person.await_quiet()
    postgresql.query("alter role manager password 'first'")
    eventually(lambda: root.answer("GET", "db/creds/app").status == 200, "the connection works")
    eventually(lambda: "connection_failed:db/main" not in problems(), "the problem ends by itself")
    person.press("Check again")
    person.await_text("The problem has ended")
    assert "connection_failed:db/main" not in problems()
