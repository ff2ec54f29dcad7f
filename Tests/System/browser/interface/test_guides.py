"""The guides. Coffer is set up in the browser alone, and the other systems with what its pages offer for pasting."""

import base64
import json
import subprocess

import pytest

from browser.single_sign_on.login_page import LoginPage, type_login
from harness.client import Client
from harness.waiting import eventually
from harness.webdriver import ELEMENT

from .terminal import run_pasted

POD_ADDRESS = "http://coffer.coffer.svc:8200"
USERS_ONLY = "The test has not logged in as one, and has not read a table"


def begin(person, guide):
    person.await_quiet()
    person.follow("/ui/setup/guides/" + guide)


def paste(person, fields):
    """Replaces the text of fields at once, because typing a certificate takes seconds."""
    for label, text in fields.items():
        script = "arguments[0].focus(); arguments[0].select(); document.execCommand('insertText', false, arguments[1])"
        person.run(script, {ELEMENT: person.element(label, "input, textarea")}, text)


def answer(person, fields):
    paste(person, fields)
    person.press("Continue")


def pass_test(person, starts_at_once=False, verdict="Everything works"):
    if not starts_at_once:
        person.press("Run the test")
    person.await_text(verdict)
    person.press("Continue")


def initialise(site, person):
    server = site.uninitialised(person)
    person.go("/ui/")
    person.press("Set up")
    root = Client(server, person.value("Root token"))
    person.press("I have stored all of them")
    person.press("Continue")
    person.press("Log in")
    person.fill("Token", root.token)
    person.press("Log in")
    person.await_path("/ui/home")
    return root


def warnings(root):
    return [each["message"] for each in root.read("sys/doctor")["findings"] if each["result"] in ("warning", "failure")]


def store_secret(person):
    begin(person, "secret")
    answer(person, {"Application": "shop", "Field": "api_key", "Value": " s3cret"})
    person.press("Create")
    pass_test(person, starts_at_once=True)


def name_workload(person, namespace, more=()):
    begin(person, "kubernetes")
    person.press("More options")
    answer(person, {"Application": "shop", "Namespace": namespace, "Address of Coffer": POD_ADDRESS, **dict(more)})


def prepare_cluster(person, cluster):
    """Returns the answers about the connection."""
    person.choose("Coffer runs", "Outside of this cluster")
    cluster.kubectl("apply", "-f", "-", input=person.value("Reviewer manifest"))
    eventually(lambda: cluster.may("coffer-reviewer", "coffer", "create", "tokenreviews"), "the reviewer has rights")
    # This cluster has no controller that would fill the Secret.
    token = {"stringData": {"token": cluster.token("coffer-reviewer", "coffer", "--duration=8760h")}}
    cluster.kubectl("patch", "secret", "coffer-reviewer", "-n", "coffer", "-p", json.dumps(token))
    host, *authority, reviewer = cluster.attempt("sh", "-ec", person.value("Commands")).stdout.splitlines()
    return {"URL of the API server": host, "CA certificate": "\n".join(authority), "Token of the reviewer": reviewer}


def try_pod(person, cluster):
    cluster.kubectl("create", "-f", "-", input=person.value("ServiceAccount manifest"))
    jwt = cluster.attempt("sh", "-ec", person.value("Token command")).stdout.strip()
    paste(person, {"Token of the ServiceAccount": jwt})
    pass_test(person)
    return jwt


def connect_postgresql(person, database):
    database.query("CREATE TABLE orders AS SELECT 42 AS id")
    begin(person, "postgresql")
    answer(person, {"Application": "shop", "Database": "postgres"})
    statement = person.value("SQL for the user")
    password = statement.split("'")[1]
    assert password not in person.text
    database.query(statement)
    person.choose("TLS", "No encryption")
    answer(person, {"Host and port": f"127.0.0.1:{database.port}"})
    person.press("Create")
    database.query(person.value("SQL for the privileges"))
    assert password not in person.run("return JSON.stringify(sessionStorage)")
    pass_test(person, verdict=USERS_ONLY)
    assert not database.users()
    with pytest.raises(RuntimeError, match="password authentication failed"):
        database.query("SELECT 1", "coffer", password)


def review_authority(person):
    begin(person, "ca")
    answer(person, {"Domain": "acme.test"})
    answer(person, {"Organisation": "Acme", "Address of Coffer": person.address})


def configure_provider(site, person, groups):
    begin(person, "sso")
    answer(person, {**groups, "Scopes": "groups"})
    provider = LoginPage(site.servers.start(dev=True), person.value("Redirect URIs").splitlines())
    site.servers.callback(provider.close)
    client = provider.configuration
    answer(
        person,
        {"Issuer URL": client["oidc_discovery_url"], "Client ID": client["oidc_client_id"], "Client secret": "wrong"},
    )
    person.await_text("The provider reported invalid_client")
    person.await_focus("Client secret")
    answer(person, {"Client secret": client["oidc_client_secret"]})
    person.press("Create")


def try_sign_on(person):
    (own,) = person.windows()
    person.press("Run the test")
    person.switch(person.wait("no second tab", lambda: set(person.windows()) - {own}).pop())
    type_login(person)
    person.click_to_close("button")
    person.switch(own)
    person.await_text("Everything works")


@pytest.mark.timeout(600)
def test_sets_up_a_new_server_without_the_command_line(site, person, api_server, postgresql, tmp_path):
    root = initialise(site, person)
    before = warnings(root)
    store_secret(person)
    configure_provider(site, person, {"Group of administrators": "staff"})
    try_sign_on(person)
    assert "this person gets the policy coffer-admin" in person.text

    # The trial's token is revoked, so this works only if the session is still the administrator's.
    name_workload(person, "production")
    answer(person, prepare_cluster(person, api_server))
    person.press("Create")
    jwt = try_pod(person, api_server)
    assert len(root.request("LIST", "auth/token/accessors")["data"]["keys"]) == 1, "a trial has left its token"
    pod = Client(root.server).login("auth/kubernetes/login", role="shop", jwt=jwt)
    assert pod.read("secret/data/shop/config")["data"] == {"api_key": " s3cret"}
    pod.is_refused("GET", "secret/data/other/config")

    # An administrator of the provider's group does the rest.
    address = person.address
    assert person.problems() == []
    person.leave()
    person.begin(address)
    person.go("/ui/login")
    person.choose("Method", "Single sign-on (OIDC)")
    person.press("Continue to the provider")
    type_login(person)
    person.click("button")
    person.await_path("/ui/home")

    connect_postgresql(person, postgresql)
    person.press("Get credentials")
    person.press("Create a login")
    login = person.value("username"), person.value("password")
    assert postgresql.query("SELECT id FROM orders", *login) == ["42"]
    with pytest.raises(RuntimeError, match="permission denied"):
        postgresql.query("DELETE FROM orders", *login)

    review_authority(person)
    person.press("Create")
    pass_test(person, starts_at_once=True)
    assert "(AIA)" not in person.text
    assert warnings(root) == before
    assert all(root.read(f"{mount}/config/auto-tidy")["enabled"] for mount in ("pki", "pki-root"))
    assert root.read("pki/issuer/issuing-1")["key_id"] and not root.read("pki/issuer/root-1")["key_id"]
    (tmp_path / "root").write_text(person.value("CA certificate"))
    person.press("Issue a certificate")
    person.await_text("for example app.acme.test")
    person.fill("Common name", "shop.acme.test")
    person.press("Issue a certificate")
    (tmp_path / "leaf").write_text(person.value("certificate"))
    (tmp_path / "issuer").write_text(root.read("pki/cert/ca")["certificate"])
    verify = [
        "openssl",
        "verify",
        "-CAfile",
        "root",
        "-untrusted",
        "issuer",
        "-verify_hostname",
        "shop.acme.test",
        "leaf",
    ]
    subprocess.run(verify, cwd=tmp_path, check=True)

    person.follow("/ui/inventory/certificates")
    person.confirm("Continue")
    person.await_text("pki-root/root-1")
    assert "pki/root-1" not in person.text
    person.press("Revoke Acme Issuing")
    person.await_text("every certificate that it has issued")


def test_never_overwrites_what_exists(site, person):
    site.root.write("secret/data/shop/config", data={"api_key": "theirs"})
    person.log_in(to="/ui/setup/guides/secret")
    answer(person, {"Application": "shop/*", "Field": "api_key", "Value": "mine"})
    person.await_text("Use up to 50 lower-case letters")
    answer(person, {"Application": "shop"})
    person.press("Create")
    person.await_text("Something exists with other settings")
    policy = 'path "other/*" { capabilities = ["read"] }'
    site.root.write("sys/policies/acl/shop", policy=policy)
    person.press("Use what differs as it is")
    person.press("Create")
    person.await_text("Somebody has changed shop")
    person.press("Use what differs as it is")
    person.press("Create")
    person.press("Run the test")
    person.await_text("the policies do not allow reading secret/data/shop/config")
    assert site.root.read("sys/policies/acl/shop")["policy"] == policy
    assert site.root.read("secret/data/shop/config")["data"] == {"api_key": "theirs"}


@pytest.mark.long
def test_creates_an_authority_after_a_failure_and_a_reload(site, person):
    person.log_in(to="/ui/setup/guides")
    review_authority(person)
    with person.cut_off("pki/intermediate/set-signed"):
        person.press("Create")
        person.await_text("The server does not answer")
    person.open(person.url)
    for name in ("Continue", "Continue", "Create"):
        person.press(name)
    pass_test(person, starts_at_once=True)
    for keys in ("pki/keys", "pki-root/keys"):
        assert len(site.root.request("LIST", keys)["data"]["keys"]) == 1
    begin(person, "ca")
    answer(person, {"Domain": "acme.test"})
    person.press("Continue")
    person.await_text("There is nothing left to create")
    assert "Differs" not in person.text


@pytest.mark.long
def test_adds_a_group_and_keeps_the_rest_of_the_role(site, person):
    person.log_in(to="/ui/setup/guides")
    store_secret(person)
    configure_provider(site, person, {"Group of administrators": "mistake"})
    person.press("Change the answers")
    answer(person, {"Group of administrators": "owners"})
    person.press("Continue")
    assert site.root.answer("LIST", "identity/group/id").status == 404
    person.press("Create")
    person.element("Run the test")
    site.root.write("auth/oidc/role/people", bound_claims_type="glob", max_age="1h", clock_skew_leeway=5)
    before = site.root.read("auth/oidc/role/people")
    person.open(person.url)
    answer(person, {"Group of users": "staff", "Policies of the users": "shop"})
    person.await_text("oidc/ is already connected")
    person.press("Continue")
    person.press("Create")
    try_sign_on(person)
    assert "this person gets the policy shop" in person.text
    assert site.root.read("auth/oidc/role/people") == {**before, "bound_claims": {"groups": ["owners", "staff"]}}


@pytest.mark.long
def test_adds_a_second_application_to_a_database(site, person, postgresql):
    person.log_in(to="/ui/setup/guides")
    connect_postgresql(person, postgresql)
    person.press("Done")
    person.press("Connect PostgreSQL")
    person.choose("Privileges", "Read and write all tables")
    answer(person, {"Application": "back-office", "Database": "postgres"})
    person.press("Continue")
    person.press("Create")
    postgresql.query(person.value("SQL for the privileges"))
    pass_test(person, verdict=USERS_ONLY)
    application = site.root.login("auth/token/create", policies=["back-office-database"])
    assert run_pasted(application, person.value("Command") + " -c 'DELETE FROM orders'") == "DELETE 1\n"
    assert set(site.root.read("database/config/postgres")["allowed_roles"]) == {"shop", "back-office"}


@pytest.mark.long
def test_commands_and_manifests_deliver_the_secret(site, person, api_server, binary):
    person.log_in(to="/ui/setup/guides")
    store_secret(person)
    application = site.root.login("auth/token/create", policies=["shop"])
    assert run_pasted(application, person.value("Command").replace("./shop", "printenv API_KEY")) == " s3cret\n"
    assert '" s3cret"' in run_pasted(application, person.value("HTTP request"))

    name_workload(person, "2030")
    answer(person, prepare_cluster(person, api_server))
    person.press("Create")
    try_pod(person, api_server)

    installation = run_pasted(site.root, person.value("Operator command").partition("|")[0])
    api_server.kubectl("apply", "-f", "-", input=installation)
    # The cluster has no node for the operator's pod.
    command = [binary, "kubernetes", "operator", "-install-crds", "-serve=vso", f"-address={site.address}"]
    operator = site.servers.enter_context(subprocess.Popen(command, env=api_server.environment))
    site.servers.callback(operator.kill)
    manifests = person.value("Secret manifests").replace(POD_ADDRESS, site.address)
    eventually(
        lambda: api_server.attempt("kubectl", "apply", "-f", "-", input=manifests).returncode == 0,
        "the cluster accepts the manifests",
    )
    get = ["get", "secret", "shop", "-n", "2030", "--ignore-not-found", "-o", "jsonpath={.data.api_key}"]
    eventually(lambda: base64.b64decode(api_server.kubectl(*get)) == b" s3cret", "the Secret arrives")

    name_workload(person, "2030", {"Path of the auth method": "inside"})
    api_server.kubectl("create", "-f", "-", input=person.value("Binding manifest"))
    eventually(lambda: api_server.may("coffer", "coffer", "create", "tokenreviews"), "Coffer's account has rights")
