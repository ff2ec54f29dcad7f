"""Credentials of the systems that take long to start, and warnings that the server finds once a minute."""

import subprocess

import pytest

from harness import databases
from harness.programs import find
from harness.rabbitmq import Broker
from harness.waiting import HANG_LIMIT

pytestmark = pytest.mark.long


def login_until_ended(person, role, system):
    person.log_in(to="/ui/credentials/")
    person.press(role)
    person.press("Create a login")
    username = person.value("username")
    assert system.users() == {username} and person.value("password")
    person.press("Extend")
    person.await_text("Extended")
    person.press("End now")
    person.await_text("These credentials do not work any more")
    assert not system.users()


@pytest.mark.parametrize("kind", databases.KINDS, ids=lambda kind: kind.name)
def test_creates_a_login_for_a_database(site, person, kind):
    server = kind()
    site.servers.callback(server.remove)
    user, password = server.administrator
    site.root.write("sys/mounts/" + kind.name, type="database")
    site.root.write(
        f"{kind.name}/config/shop", **server.configuration(), allowed_roles="*", username=user, password=password
    )
    site.root.write(
        f"{kind.name}/roles/{kind.name}-app",
        db_name="shop",
        creation_statements=kind.creation_statements,
        default_ttl="1h",
    )
    login_until_ended(person, f"{kind.name}-app", server)


def test_creates_a_login_for_rabbitmq(site, person):
    find("rabbitmq-server")
    broker = Broker()
    site.servers.callback(broker.remove)
    site.root.write("sys/mounts/rabbitmq", type="rabbitmq")
    site.root.write("rabbitmq/config/connection", connection_uri=broker.url, username="admin", password="admin-pw")
    site.root.write("rabbitmq/config/lease", ttl="1h", max_ttl="4h")
    site.root.write("rabbitmq/roles/orders", vhosts='{"/": {"read": ".*"}}')
    login_until_ended(person, "orders", broker)


def test_creates_tokens_for_kubernetes(site, person, api_server):
    def may_list(token, namespace):
        command = ["kubectl", "--token", token, "get", "pods", "-n", namespace]
        return (
            subprocess.run(command, env=api_server.environment, capture_output=True, timeout=HANG_LIMIT).returncode == 0
        )

    api_server.kubectl("create", "namespace", "shop")
    api_server.kubectl("create", "serviceaccount", "deployer", "-n", "shop")
    site.root.write("sys/mounts/kubernetes", type="kubernetes")
    site.root.write(
        "kubernetes/config",
        kubernetes_host=api_server.url,
        kubernetes_ca_cert=api_server.text("ca.crt"),
        service_account_jwt="admin-token",
        disable_local_ca_jwt=True,
    )
    site.root.write(
        "kubernetes/roles/viewer",
        allowed_kubernetes_namespaces="shop",
        kubernetes_role_type="ClusterRole",
        generated_role_rules='rules: [{apiGroups: [""], resources: [pods], verbs: [list]}]',
        token_default_ttl="1h",
    )
    site.root.write(
        "kubernetes/roles/existing",
        allowed_kubernetes_namespaces="shop",
        service_account_name="deployer",
        token_default_ttl="1h",
    )
    person.log_in(to="/ui/credentials/")
    person.press("viewer")
    person.press("Rights in the whole cluster")
    person.press("Create a token")
    token = person.value("token")
    person.wait("the token does not work", lambda: may_list(token, "default"))
    person.press("End now")
    person.await_text("These credentials do not work any more")
    person.wait("the token still works", lambda: not may_list(token, "default"))
    person.follow("/ui/credentials/kubernetes/existing")
    person.await_text("existing")
    person.press("Create a token")
    person.await_text("Nobody can end it earlier")
    assert not person.has("End now")


def test_knows_the_warnings_of_the_server(site, person):
    """Expiring issuers lead to their page. Overdue secrets are in Health only for those who cannot open their list."""
    root = site.root
    root.write("sys/mounts/pki", type="pki")
    root.write("pki/root/generate/internal", common_name="Short", issuer_name="short", key_type="ec", ttl="20s")
    root.write("secret/data/old", data={"a": "1"})
    root.write("secret/metadata/old", custom_metadata={"rotation_interval": "1s"})
    person.wait("no warnings", lambda: len(root.request("GET", "sys/seal-status").get("warnings") or []) == 2, 180)
    person.log_in(to="/ui/operations/health")
    person.element("Open pki")
    person.element("Review certificates")
    assert "overdue" not in person.text
    person.follow("/ui/inventory/old-secrets")
    person.press("Accept")
    person.fill("Reason", "next week")
    person.confirm("Accept")
    person.await_text("“next week”")
    person.press("Reopen")
    person.element("Accept")
    root.write("sys/policies/acl/watcher", policy='path "sys/*" { capabilities = ["read", "list", "sudo"] }')
    person.log_in(root.login("auth/token/create", policies=["watcher"]).token, to="/ui/operations/health")
    person.await_text("overdue for rotation")
