"""The engines that create accounts, each with a running system and the settings of a role `app` for it."""

import json

from harness import databases
from harness.api_server import APIServer
from harness.aws import AWS
from harness.directory import ROOT, Directory
from harness.moto_account import ARN, MotoAccount
from harness.rabbitmq import Broker


class Engine:
    """`system.users()` has the field `account` of all credentials. Raises `Missing` if the system is not installed."""

    def __init__(self, name, system, settings, type=None, method="GET", account="username"):
        self.name, self.system, self.method, self.account = name, system, method, account
        self.settings = {
            f"sys/mounts/{name}": {"type": type or name},
            **{f"{name}/{path}": body for path, body in settings.items()},
        }
        self.path = f"{name}/creds/app"

    def enable(self, program):
        connection = program.connection()
        for path, body in self.settings.items():
            answer = connection.request("POST", "/v1/" + path, body)
            assert answer.status in (200, 204), f"{path}: {answer}"
        connection.close()


def database(kind, connections=8):
    server = kind()
    username, password = server.administrator
    return Engine(
        kind.name,
        server,
        type="database",
        settings={
            "config/lab": {
                **server.configuration(),
                "username": username,
                "password": password,
                "allowed_roles": "*",
                "max_open_connections": connections,
            },
            "roles/app": {"db_name": "lab", "creation_statements": server.creation_statements, "default_ttl": "1h"},
        },
    )


def rabbitmq():
    broker = Broker()
    return Engine(
        "rabbitmq",
        broker,
        {
            "config/connection": {"connection_uri": broker.url, "username": "admin", "password": "admin-pw"},
            "roles/app": {"vhosts": '{"/": {"read": ".*"}}'},
        },
    )


def ldap():
    directory = Directory()
    entry = f"dn: cn={{{{.Username}}}},ou=people,{ROOT}\n"
    return Engine(
        "ldap",
        directory,
        {
            "config": {"url": directory.url, "binddn": f"cn=vault,{ROOT}", "bindpass": "vault-pw"},
            "role/app": {
                "creation_ldif": entry
                + "objectClass: person\ncn: {{.Username}}\nsn: app\nuserPassword: {{.Password}}\n",
                "deletion_ldif": entry + "changetype: delete\n",
            },
        },
    )


class SmallAWS(AWS):
    """Unlike moto, it lists a thousand users with their keys at once."""

    engine_key = {"access_key": "AKIA0", "secret_key": "first"}
    remove = AWS.close


def aws(emulation=MotoAccount):
    account = emulation()
    return Engine(
        "aws",
        account,
        account="access_key",
        settings={
            "config/root": {**account.engine_key, "iam_endpoint": account.url, "sts_endpoint": account.url},
            "roles/app": {"credential_type": "iam_user", "policy_arns": f"{ARN}:policy/read"},
        },
    )


class Cluster(APIServer):
    remove = APIServer.close

    def users(self):
        """The names of the objects without an owner. An account's Role has its name and owns its other objects. Those
        stay here, because no garbage collector runs."""
        objects = json.loads(self.kubectl("get", "serviceaccounts,roles,rolebindings", "-n", "shop", "-o", "json"))[
            "items"
        ]
        return {item["metadata"]["name"] for item in objects if not item["metadata"].get("ownerReferences")}


def kubernetes():
    cluster = Cluster()
    cluster.kubectl("create", "namespace", "shop")
    return Engine(
        "kubernetes",
        cluster,
        method="POST",
        account="service_account_name",
        settings={
            "config": {
                "kubernetes_host": cluster.url,
                "kubernetes_ca_cert": cluster.text("ca.crt"),
                "service_account_jwt": "admin-token",
                "disable_local_ca_jwt": True,
            },
            "roles/app": {
                "allowed_kubernetes_namespaces": "shop",
                "generated_role_rules": "rules: [{apiGroups: [apps], resources: [deployments], verbs: [get]}]",
            },
        },
    )


DATABASES = {kind.name: lambda kind=kind, **options: database(kind, **options) for kind in databases.KINDS}
ENGINES = {**DATABASES, "rabbitmq": rabbitmq, "ldap": ldap, "kubernetes": kubernetes, "aws": aws}
