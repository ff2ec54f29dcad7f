"""Clients that create an account directly, with the requests that the engine needs for it. Each returns a function of the name."""

import base64
import http.client
import json
import socket
import ssl
import subprocess
import sys

from harness.directory import ROOT
from harness.moto_account import ARN
from harness.program import Connection

PASSWORD = "Zk3-ds8fKQ2mfb7aPq1x"


def mysql_client(database):
    """The command line client, which confirms each pair of statements before the next."""
    username, password = database.administrator
    client = subprocess.Popen(
        [
            "mariadb",
            "--no-defaults",
            "--protocol=tcp",
            "-h",
            "127.0.0.1",
            "-P",
            str(database.port),
            f"-u{username}",
            f"-p{password}",
            "-N",
            "-B",
            "--unbuffered",
        ],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    )

    def create(name):
        client.stdin.write(
            f"CREATE USER '{name}'@'%' IDENTIFIED BY '{PASSWORD}'; GRANT SELECT ON shop.* TO '{name}'@'%'; SELECT 1;\n"
        )
        client.stdin.flush()
        if client.stdout.readline() != "1\n":
            raise RuntimeError("MariaDB refuses the statements")

    return create


def redis_client(database):
    username, password = database.administrator
    client = subprocess.Popen(
        ["redis-cli", "-p", str(database.port), "--user", username, "--pass", password, "--no-auth-warning"],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    )

    def create(name):
        client.stdin.write(f"ACL SETUSER {name} on >{PASSWORD} ~shop:* +@read\n")
        client.stdin.flush()
        if client.stdout.readline() != "OK\n":
            raise RuntimeError("Redis refuses the command")

    return create


def mongodb_client(database):
    """The transcripts' client, which keeps its connection after the first command."""
    with open(database.script("ask")) as file:
        source = compile(file.read(), "ask", "exec")
    arguments, sys.argv = sys.argv, ["ask", str(database.port), *database.administrator, "admin", '{"ping": 1}']
    client = {"print": lambda *_: None}
    try:
        exec(source, client)
    finally:
        sys.argv = arguments
    return lambda name: client["run"](
        {"createUser": name, "pwd": PASSWORD, "roles": [{"role": "read", "db": "shop"}]}, "admin"
    )


def rabbitmq_client(broker):
    connection = Connection(broker.port, timeout=120)
    headers = [
        ("Authorization", "Basic " + base64.b64encode(b"admin:admin-pw").decode()),
        ("Content-Type", "application/json"),
    ]

    def create(name):
        for path, body in (
            (f"users/{name}", {"password": PASSWORD, "tags": ""}),
            (f"permissions/%2F/{name}", {"configure": "", "write": "", "read": ".*"}),
        ):
            answer = connection.request("PUT", "/api/" + path, body, headers)
            if answer.status != 201:
                raise RuntimeError(f"RabbitMQ refuses {path}: {answer}")

    return create


def ldap_client(directory):
    """Writes the messages of RFC 4511 itself, because ldapadd does not tell when an entry is stored."""
    connection = socket.create_connection(("127.0.0.1", directory.port), timeout=120)
    reader = connection.makefile("rb")

    def element(tag, *parts):
        content = b"".join(parts)
        return bytes([tag, 0x82]) + len(content).to_bytes(2, "big") + content

    def text(value, tag=0x04):
        return element(tag, value.encode())

    def send(operation):
        connection.sendall(element(0x30, element(0x02, b"\x01"), operation))
        # A success is short: the message's id, and a response with the result 0 and two empty texts.
        answer = reader.read(reader.read(2)[1])
        if not answer.endswith(b"\x0a\x01\x00\x04\x00\x04\x00"):
            raise RuntimeError(f"slapd refuses the request: {answer}")

    def create(name):
        attributes = {"objectClass": "person", "cn": name, "sn": "app", "userPassword": PASSWORD}
        listed = (element(0x30, text(key), element(0x31, text(value))) for key, value in attributes.items())
        send(element(0x68, text(f"cn={name},ou=people,{ROOT}"), element(0x30, *listed)))

    send(element(0x60, element(0x02, b"\x03"), text(f"cn=vault,{ROOT}"), text("vault-pw", 0x80)))
    return create


def kubernetes_client(cluster):
    connection = http.client.HTTPSConnection(
        cluster.url.removeprefix("https://"),
        timeout=120,
        context=ssl.create_default_context(cafile=cluster.path("ca.crt")),
    )
    group = "rbac.authorization.k8s.io"

    def post(path, body):
        connection.request(
            "POST",
            path,
            json.dumps(body).encode(),
            {"Authorization": "Bearer admin-token", "Content-Type": "application/json"},
        )
        answer = connection.getresponse()
        created = json.load(answer)
        if answer.status != 201:
            raise RuntimeError(f"Kubernetes refuses {path}: {created}")
        return created

    def create(name):
        role = post(
            f"/apis/{group}/v1/namespaces/shop/roles",
            {
                "metadata": {"name": name},
                "rules": [{"apiGroups": ["apps"], "resources": ["deployments"], "verbs": ["get"]}],
            },
        )
        owned = {
            "name": name,
            "ownerReferences": [
                {"apiVersion": f"{group}/v1", "kind": "Role", "name": name, "uid": role["metadata"]["uid"]}
            ],
        }
        post(
            f"/apis/{group}/v1/namespaces/shop/rolebindings",
            {
                "metadata": owned,
                "roleRef": {"apiGroup": group, "kind": "Role", "name": name},
                "subjects": [{"kind": "ServiceAccount", "name": name, "namespace": "shop"}],
            },
        )
        post("/api/v1/namespaces/shop/serviceaccounts", {"metadata": owned})
        post(f"/api/v1/namespaces/shop/serviceaccounts/{name}/token", {"spec": {"expirationSeconds": 3600}})

    return create


def aws_client(account):
    def create(name):
        account.call("CreateUser", UserName=name)
        account.call("AttachUserPolicy", UserName=name, PolicyArn=f"{ARN}:policy/read")
        account.call("CreateAccessKey", UserName=name)

    return create


CLIENTS = {
    "mysql": mysql_client,
    "redis": redis_client,
    "valkey": redis_client,
    "mongodb": mongodb_client,
    "rabbitmq": rabbitmq_client,
    "ldap": ldap_client,
    "kubernetes": kubernetes_client,
    "aws": aws_client,
}
