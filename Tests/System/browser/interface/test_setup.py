"""Engines, auth methods and audit devices are set up without a terminal."""

import re

import pytest

from harness.paths import ROOT

from . import contents
from .terminal import apply_block, run_pasted

LISTINGS = "return [...document.querySelectorAll('dialog .command > code')].map(one => one.textContent)"


def listings(person):
    """The commands, blocks and certificates in the dialog."""
    return person.wait("the dialog has no listing", lambda: person.run(LISTINGS))


def test_enables_tunes_moves_and_disables_an_engine(site, person):
    person.log_in(to="/ui/setup/engines?new")
    person.press("Key-value")
    for path, problem in (("secret", "This exists already"), ("secret/tune", "This name is not possible")):
        person.fill("Path", path)
        person.confirm("Enable")
        person.await_text(problem)
    person.fill("Path", "team/kv")
    person.confirm("Enable")
    person.await_text("Enabled team/kv")
    site.root.write("team/kv/data/a", data={"b": "c"})

    person.press("Tune")
    person.fill("Max lease TTL", "90 days")
    person.confirm("Save")
    person.await_text("Saved team/kv")
    config = site.root.read("sys/mounts")["team/kv/"]["config"]
    assert (config["default_lease_ttl"], config["max_lease_ttl"]) == (0, 90 * 86400)

    person.press("Move")
    person.fill("New path", "shop")
    person.confirm("Move")
    person.await_text("Moved to shop")
    assert site.root.read("shop/data/a")["data"] == {"b": "c"}
    person.press("Disable")
    person.keys("shop")
    person.confirm("Disable")
    person.await_text("Disabled shop")
    assert "shop/" not in site.root.read("sys/mounts")


def test_keeps_the_secret_and_the_changes_of_others(site, person):
    config = "auth/kubernetes/config"
    site.root.write("sys/auth/kubernetes", type="kubernetes")
    person.log_in(to="/ui/access/logins/kubernetes/")
    person.press("Configure")
    person.fill("Kubernetes host", site.server.url)
    person.fill("Token reviewer JWT", "first")
    person.press("Save")
    person.await_text("Saved Configuration")

    person.fill("Kubernetes host", site.server.url + "/mine")
    site.root.write(config, kubernetes_host=site.server.url, token_reviewer_jwt="first", issuer="theirs")
    person.press("Save")
    person.await_text("saving would erase it")
    person.fill("Token reviewer JWT", "first")
    person.press("Save")
    person.element("Issuer")
    saved = site.root.read(config)
    assert (
        saved["kubernetes_host"].endswith("/mine") and saved["issuer"] == "theirs" and saved["token_reviewer_jwt_set"]
    )

    person.fill("Issuer", "mine")
    site.root.write(config, kubernetes_host=site.server.url, issuer="theirs again")
    person.press("Save")
    person.await_text("Somebody else has changed this")
    person.await_focus("Issuer")
    assert site.root.read(config)["issuer"] == "theirs again"
    person.press("Discard my changes and load the newest")
    person.await_gone("Somebody else has changed this")


def test_an_approle_gets_its_credentials_and_errors_stand_at_their_fields(site, person):
    site.root.write("sys/auth/approle", type="approle")
    person.log_in(to="/ui/access/logins/approle/")
    person.press("New role")
    person.fill("Name", "web")
    person.fill("Token TTL", "soon")
    person.fill("Uses of a secret ID", "-1")
    person.confirm("Create")
    person.await_focus("Token TTL")
    person.fill("Token TTL", "2 days")
    person.confirm("Create")
    person.await_text("The server refuses this")
    person.await_focus("Uses of a secret ID")
    person.fill("Uses of a secret ID", "5")
    person.confirm("Create")
    person.press("web")
    role_id = person.value("Role ID")
    person.press("Generate a secret ID")
    person.confirm("Generate a secret ID")
    login = {"role_id": role_id, "secret_id": person.value("Secret ID")}
    assert site.root.request("POST", "auth/approle/login", login)["auth"]["lease_duration"] == 2 * 86400
    person.confirm("Close")
    person.press("1 secret ID")
    person.press("Destroy " + site.root.request("LIST", "auth/approle/role/web/secret-id")["data"]["keys"][0])
    person.confirm("Destroy")
    person.await_text("Destroyed the secret ID")
    site.root.is_refused("POST", "auth/approle/login", login, status=400, error="invalid")


def test_an_audit_device_is_the_same_by_form_command_and_block(site, person, tmp_path):
    person.log_in(to="/ui/operations/audit")
    person.press("Enable a device")
    person.fill("Name", "main")
    person.fill("File path", str(tmp_path / "audit.log"))
    person.fill("Description", description := '@it\'s "${HOME}" \\')
    # The server does not declare these options, so the form has a list of its own.
    page = (ROOT / "docs/reference/subjects/audit-devices.md").read_text()
    table = page.split("| device | option |")[1].split("\n\n")[0]
    options = {name for row in table.splitlines()[2:] for name in re.findall(r"`(\w+)`", row.split("|")[2])}
    offered = person.run("return [...document.querySelectorAll('[data-field]')].map(one => one.dataset.field)")
    assert set(offered) == options | {"{name}", "type", "description", "local"}
    person.press("Show as code")
    command, block = listings(person)
    person.confirm("Enable")
    person.await_text("Enabled main")
    devices = site.root.read("sys/audit")
    assert devices["main/"]["description"] == description and (tmp_path / "audit.log").stat().st_size
    for run, text in ((run_pasted, command), (apply_block, block)):
        site.root.request("DELETE", "sys/audit/main")
        run(site.root, text)
        assert site.root.read("sys/audit") == devices
    person.press("Disable main")
    person.keys("main")
    person.confirm("Disable")
    person.await_text("No audit device is enabled")


def test_a_reader_is_offered_no_change_and_causes_no_refusal(site, person):
    site.root.write("sys/mounts/pki", type="pki")
    site.root.write("pki/roles/web", allowed_domains="example.com")
    site.root.write("sys/policies/acl/reader", policy='path "pki/roles/*" { capabilities = ["read", "list"] }')
    person.log_in(site.root.login("auth/token/create", policies=["reader"]).token, to="/ui/setup/engines/pki/")
    person.await_text("example.com")
    assert not any(map(person.has, ("Tune", "Disable", "New role", "Delete web", "Generate a root CA", "URLs")))
    person.press("web")
    person.await_text("but not change it")
    assert not person.has("Save")
    assert site.root.answer("LIST", "sys/policies/explain").status == 404


def test_cors_does_not_lock_the_interface_out(site, person):
    person.log_in(to="/ui/setup/server/config/cors")
    person.fill("Allowed origins", "https://shop.example")
    person.press("Save")
    person.await_text(f"Add {site.address}, or this interface stops working")
    assert not site.root.read("sys/config/cors")["enabled"]


def test_every_type_of_mount_is_offered(site, person):
    person.log_in(to="/ui/setup/engines")
    engines, methods = person.run("""const base = document.querySelector('script[type=module]').src;
      return import(new URL('texts/setup.js', base)).then(({setup}) => [setup.engines.types, setup.methods.types])""")
    catalogue = site.root.read("sys/plugins/catalog")
    assert set(engines) ^ set(catalogue["secret"]) == {"kv-v2", "identity"}
    assert set(methods) == set(catalogue["auth"])


@pytest.mark.long
def test_a_root_ca_signs_an_intermediate(site, person):
    def perform(action, **fields):
        person.press(action)
        for label, text in fields.items():
            person.fill(label.replace("_", " "), text)
        person.confirm(action)
        person.element("Close", "dialog button")
        shown = person.run(LISTINGS)
        person.confirm("Close")
        return shown

    for name in ("top", "issuing"):
        site.root.write(f"sys/mounts/{name}", type="pki")
    person.log_in(to="/ui/setup/engines/issuing/")
    request, *_ = perform("Generate an intermediate CSR", Common_name="Issuing")
    person.follow("/ui/setup/engines/top/")
    perform("Generate a root CA", Common_name="Root", Issuer_name="first")
    person.press("first")
    certificate, *_ = perform("Sign an intermediate", CSR=request, Common_name="Issuing", TTL="7 days")
    person.follow("/ui/setup/engines/issuing/")
    perform("Import a signed intermediate", Certificate=certificate)
    site.root.write("issuing/roles/web", allow_any_name=True, key_type="ec")
    assert site.root.write("issuing/issue/web", common_name="a.example", ttl="1h")["issuing_ca"] in certificate


@pytest.mark.long
def test_rotates_the_passwords_of_a_database(site, person):
    contents.add_database(site).query("CREATE ROLE app LOGIN")
    person.log_in(to="/ui/setup/engines/database/config/shop")
    person.press("Rotate root credentials")
    person.confirm("Rotate root credentials")
    person.await_text("Done: Rotate root credentials")
    assert site.root.read("database/creds/reporting")["password"]
    site.root.is_refused("POST", "database/config/shop", {"password": "rootpw"}, status=400, error="verifying")

    site.root.write("database/static-roles/app", db_name="shop", username="app", rotation_period="3h")
    person.follow("/ui/setup/engines/database/static-roles/app")
    person.fill("Rotation period", "")
    person.fill("Rotation schedule", "0 3 * * SAT")
    person.press("Save")
    person.await_text("Saved app")
    assert site.root.read("database/static-roles/app")["rotation_schedule"] == "0 3 * * SAT"
