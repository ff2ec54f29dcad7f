"""Credentials of the systems that take long to start, and warnings that the server finds once a minute."""

import functools
import os
import shutil
import subprocess

import api_server
import databases
from client import Client
from rabbitmq import Broker


def login_until_ended(person, role, system):
    person.log_in(to="/ui/credentials/")
    person.press(role)
    person.press("Create a login")
    assert system.users() == {person.value("username")} and person.value("password")
    person.press("Extend")
    person.await_text("Extended")
    person.press("End now")
    person.await_text("These credentials do not work any more")
    assert not system.users()


def database(kind, site, person):
    if not kind.is_installed():
        return print(f"skipped: no {kind.program}")
    server = kind()
    try:
        user, password = server.administrator
        site.root.write("sys/mounts/" + kind.kind, type="database")
        site.root.write(f"{kind.kind}/config/shop", **server.configuration(), allowed_roles="*", username=user, password=password)
        site.root.write(f"{kind.kind}/roles/{kind.kind}-app", db_name="shop", creation_statements=kind.creation_statements, default_ttl="1h")
        login_until_ended(person, f"{kind.kind}-app", server)
    finally:
        server.remove()


def rabbitmq(site, person):
    if not shutil.which("rabbitmq-server", path=os.environ["PATH"] + ":/usr/sbin"):
        return print("skipped: no rabbitmq-server")
    broker = Broker()
    try:
        site.root.write("sys/mounts/rabbitmq", type="rabbitmq")
        site.root.write("rabbitmq/config/connection", connection_uri=broker.url, username="admin", password="admin-pw")
        site.root.write("rabbitmq/config/lease", ttl="1h", max_ttl="4h")
        site.root.write("rabbitmq/roles/orders", vhosts='{"/": {"read": ".*"}}')
        login_until_ended(person, "orders", broker)
    finally:
        broker.remove()


def kubernetes(site, person):
    try:
        cluster = api_server.APIServer(api_server.search_path())
    except api_server.Missing as missing:
        return print("skipped:", missing)

    def may_list(token, namespace):
        command = ["kubectl", "--token", token, "get", "pods", "-n", namespace]
        return subprocess.run(command, env=cluster.environment, capture_output=True, timeout=60).returncode == 0
    try:
        cluster.kubectl("create", "namespace", "shop")
        cluster.kubectl("create", "serviceaccount", "deployer", "-n", "shop")
        site.root.write("sys/mounts/kubernetes", type="kubernetes")
        site.root.write("kubernetes/config", kubernetes_host=cluster.url, kubernetes_ca_cert=cluster.text("ca.crt"),
                        service_account_jwt="admin-token", disable_local_ca_jwt=True)
        site.root.write("kubernetes/roles/viewer", allowed_kubernetes_namespaces="shop", kubernetes_role_type="ClusterRole",
                        generated_role_rules='rules: [{apiGroups: [""], resources: [pods], verbs: [list]}]', token_default_ttl="1h")
        site.root.write("kubernetes/roles/existing", allowed_kubernetes_namespaces="shop", service_account_name="deployer", token_default_ttl="1h")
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
    finally:
        cluster.close()


def warnings(site, person):
    """The page knows the warnings of the real server: an issuer appears once, and overdue secrets lead to their page."""
    server = site.program()
    root = Client(server, server.root)
    root.write("sys/mounts/pki", type="pki")
    root.write("pki/root/generate/internal", common_name="Short", issuer_name="short", key_type="ec", ttl="20s")
    root.write("secret/data/old", data={"a": "1"})
    root.write("secret/metadata/old", custom_metadata={"rotation_interval": "1s"})
    person.wait("no warnings", lambda: len(root.request("GET", "sys/seal-status").get("warnings") or []) == 2, 180)
    person.address = site.address_of(server)
    person.log_in(to="/ui/operations/health")
    person.await_text("coffer pki health-check pki/")
    assert "The server warns" not in person.text
    assert person.run("return document.querySelector('.message a[href$=\"/overdue\"]') !== null")


ATTEMPTS = {
    **{f"creates a login for {kind.__name__}": functools.partial(database, kind) for kind in databases.KINDS},
    "creates a login for RabbitMQ": rabbitmq,
    "creates tokens for Kubernetes": kubernetes,
    "knows the warnings of the server": warnings,
}
