"""A server with every engine and auth method, its routes, and the objects behind them."""

import contextlib
import itertools
import re
import socket
import subprocess
import urllib.parse
from dataclasses import dataclass

from harness.aws import AWS
from harness.client import Client
from harness.databases import Redis
from harness.directory import ROOT, Directory
from harness.waiting import HANG_LIMIT

from .objects import EC2_ROLE, OTHER_VARIABLES, OTP_ROLE, PKI_ROLE, REDIS, UNLISTED

EVERYTHING = 'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }\n'
# Of no password. A real one would cost a hash for each user.
HASH = "$2a$05$" + "a" * 21 + "e" + "a" * 31


@dataclass
class Route:
    path: str
    # Those that only read come first, and DELETE is last.
    methods: list
    fields: list
    needs_token: bool

    @property
    def variables(self):
        return re.findall(r"{(\w+)}", self.path)


def routes_of(document):
    paths = {path[1:]: item for path, item in document["paths"].items()}
    for path, item in ({path: dict.fromkeys(methods, {}) for path, methods in UNLISTED.items()} | paths).items():
        lists = [query for query in item.get("get", {}).get("parameters", []) if query["name"] == "list"]
        offered = {*item, *(["list"] if lists else [])} - ({"get"} if lists and lists[0].get("required") else set())
        methods = [method.upper() for method in ("get", "list", "patch", "post", "delete") if method in offered]
        schema = item.get("post", {}).get("requestBody", {}).get("content", {}).get("application/json", {})
        fields = list(schema.get("schema", {}).get("properties", {}))
        yield Route(path.rstrip("/"), methods, fields, not item.get("x-vault-unauthenticated"))


def encoded(path):
    return urllib.parse.quote(path, safe="/:=+")


class Values(dict):
    """What the words in capitals stand for. A function is called when its value is first needed."""

    def value(self, word):
        if callable(self[word]):
            self[word] = self[word](self)
        return self[word]

    def fill(self, thing):
        if isinstance(thing, dict):
            return {name: self.fill(value) for name, value in thing.items()}
        if isinstance(thing, list | tuple):
            return [self.fill(value) for value in thing]
        if not isinstance(thing, str):
            return thing
        if thing in self:
            return self.value(thing)
        return re.sub(r"\b[A-Z]{2,}\b", lambda word: self.value(word[0]) if word[0] in self else word[0], thing)


@contextlib.contextmanager
def surroundings(server):
    """What an installation needs besides the server."""
    with contextlib.ExitStack() as started:
        aws = started.enter_context(contextlib.closing(AWS()))
        directory = Directory()
        started.callback(directory.remove)
        redis = Redis()
        started.callback(redis.remove)
        yield started.enter_context(contextlib.closing(server.connection())), aws, directory, redis


class Operator(Client):
    """The root token in the namespace of an installation."""

    def __init__(self, server, namespace):
        super().__init__(server, server.root)
        self.prefix = namespace

    def answer(self, method, path, fields=None, headers=()):
        return super().answer(method, self.prefix + path, fields, headers)


class Installation:
    # Shared, so that the objects of two namespaces have different names.
    numbers = itertools.count(1000)

    def __init__(self, server, connection, aws, directory, redis, namespace=""):
        self.connection, self.directory, self.redis, self.namespace = connection, directory, redis, namespace
        admin = self.admin = Operator(server, namespace)
        catalog = Client(server, server.root).read("sys/plugins/catalog")
        for type in set(catalog["secret"]) - {"identity"}:
            admin.write(f"sys/mounts/{type}", type=type)
        # `oidc` is another name of `jwt`.
        for type in set(catalog["auth"]) - {"oidc"}:
            admin.write(f"sys/auth/{type}", type=type)
        admin.write("sys/mounts/secret", type="kv-v2")
        admin.write("sys/mounts/transit/tune", options={"extended_key_types": "true"})
        self.routes = list(routes_of(admin.request("GET", "sys/internal/specs/openapi")))
        self.writable = {route.path for route in self.routes if "POST" in route.methods}

        admin.write("aws/config/root", access_key="AKIA0", secret_key="a", iam_endpoint=aws.url, sts_endpoint=aws.url)
        admin.write("aws/roles/fixed", credential_type="iam_user", policy_arns="arn:aws:iam::aws:policy/a")
        admin.write("database/config/fixed", **REDIS | {"port": redis.port}, username="admin", password="admin-pw")
        binding = {"binddn": f"cn=vault,{ROOT}", "bindpass": "vault-pw"}
        admin.write("ldap/config", url=directory.url, userdn=f"ou=services,{ROOT}", userattr="uid", **binding)
        root = admin.write("pki/root/generate/internal", common_name="Root", key_type="ec", ttl="100h")
        admin.write("pki/roles/fixed", **PKI_ROLE)
        self.must("pki/config/cluster", {"path": f"{server.url}/v1/{namespace}pki"})
        admin.write("pki/config/acme", enabled=True)
        admin.write("ssh/config/ca", key_type="ed25519")
        admin.write("ssh/roles/fixed", **OTP_ROLE)
        admin.write("transit/keys/fixed", type="rsa-2048", exportable=True)
        admin.write("identity/oidc/key/fixed", algorithm="ES256", allowed_client_ids="*")
        admin.write("transit/keys/signing", type="ecdsa-p256")
        admin.write(
            "identity/oidc/client/fixed", key="fixed", redirect_uris="https://a.invalid/", assignments="allow_all"
        )
        admin.write("auth/aws/role/fixed", **EC2_ROLE)
        admin.write("auth/jwt/config", jwt_validation_pubkeys=root["certificate"])
        admin.write("sys/auth/userpass/tune", user_lockout_config={"lockout_threshold": 1})
        admin.write("sys/policies/acl/everything", policy=EVERYTHING)
        admin.write("auth/token/roles/person", allowed_entity_aliases="*", orphan=True)
        self.values = {
            "CAPITALS": lambda values: values["LABEL"].upper(),
            "CERTIFICATE": root["certificate"],
            "CRL": admin.read("pki/cert/crl")["certificate"],
            "CSR": admin.write("pki/intermediate/generate/exported", common_name="a.example", key_type="ec")["csr"],
            "CLIENT": admin.read("identity/oidc/client/fixed")["client_id"],
            "PUBLIC": admin.read("transit/keys/signing")["keys"]["1"]["public_key"],
            "FACTOR": admin.write("identity/mfa/method/totp", issuer="a")["method_id"],
            "FILE": lambda values: f"{server.folder}/{values['LABEL']}.log",
            "FOLDER": f"{server.folder}/snapshots",
            "HASH": HASH,
            "REDIS": redis.port,
            "USERPASS": admin.read("sys/auth/userpass")["accessor"],
            "ENTITY": lambda _: admin.write("identity/entity")["id"],
            "SPARE": lambda _: admin.write("identity/entity")["id"],
            "GROUP": lambda _: admin.write("identity/group", type="external")["id"],
            "BACKUP": lambda values: admin.read(encoded("transit/backup/" + values["NAME"]))["backup"],
            "DENIAL": lambda _: self.send("GET", "kv/a", token="unknown").headers["x-vault-request-id"],
            "ACCOUNT": self.redis_account,
            "PERSON": self.directory_account,
            "MOUNT": self.mount,
            "LOCKED": self.locked_user,
        }

    def send(self, method, path, body=None, token=..., headers=()):
        """The path is sent as it is."""
        if method == "PATCH":
            headers = [*headers, ("Content-Type", "application/merge-patch+json")]
        return self.connection.request(method, "/v1/" + self.namespace + path, body, headers, token)

    def must(self, path, body, **options):
        answer = self.send("POST", encoded(path), body, **options)
        assert answer.status in (200, 204), f"{path}: {answer}"
        return answer.json

    def token(self, policy, way="create", **fields):
        body = {"policies": [policy], "no_default_policy": True, **fields}
        return self.must(f"auth/token/{way}", body)["auth"]["client_token"]

    def redis_account(self, _):
        name = f"account{next(self.numbers)}"
        with socket.create_connection(("127.0.0.1", self.redis.port), 30) as redis, redis.makefile("rb") as replies:
            redis.sendall(f"AUTH admin admin-pw\r\nACL SETUSER {name} on >pw +@all\r\n".encode())
            assert [replies.readline(), replies.readline()] == [b"+OK\r\n"] * 2
        return name

    def directory_account(self, _):
        name = f"account{next(self.numbers)}"
        entry = f"dn: uid={name},ou=services,{ROOT}\nobjectClass: inetOrgPerson\nuid: {name}\ncn: a\nsn: a\n"
        command = ["ldapadd", "-x", "-H", self.directory.url, "-D", f"cn=admin,{ROOT}", "-w", "admin-pw"]
        subprocess.run(command, input=entry, text=True, check=True, capture_output=True, timeout=HANG_LIMIT)
        return name

    def mount(self, _):
        name = f"mount{next(self.numbers)}"
        self.must(f"sys/mounts/{name}", {"type": "kv"})
        return name

    def locked_user(self, _):
        name = f"kiosk{next(self.numbers)}0"
        self.must(f"auth/userpass/users/{name}", {"password_hash": HASH})
        self.send("POST", f"auth/userpass/login/{name}", {"password": "wrong"}, token=None)
        return name


class Object:
    """Its name has letters that other letters turn into: `k`, `s`, and `é` where the kind allows it."""

    def __init__(self, installation, kind):
        self.installation, self.kind, number = installation, kind, next(installation.numbers)
        for label in (f"kiosk-\u00e9{number}0", f"kiosk-e{number}0"):
            values = self.values = Values(installation.values, LABEL=label, NAME=label)
            if kind.given:
                values["NAME"] = values.value(kind.given)
                return
            answer = installation.send("POST", encoded(values.fill(kind.create or kind.home)), values.fill(kind.body))
            if answer.status in (200, 204):
                break
        assert answer.status in (200, 204), f"cannot create {kind.create or kind.home}: {answer}"
        response = answer.json or {}
        data = response | (response.get("data") or {})
        values["NAME"] = data[kind.named_by] if kind.named_by else label
        values["ID"] = data.get("id") or data.get("issuer_id") or data.get("key_id")
        for path, body in values.fill(kind.then):
            installation.must(path, body)

    def path(self, route, variable):
        """With NAME for this variable."""
        path = route.path.replace(f"{{{variable}}}", self.kind.prefix + "NAME")
        return re.sub(r"{(\w+)}", lambda found: self.values.fill(OTHER_VARIABLES[found[1]]), path)

    def state(self):
        """All that root sees of it, except what changes with time."""
        probes = [("GET", self.kind.home, None)] if self.kind.home else []
        answers = [
            self.installation.send(method, encoded(path), body)
            for method, path, body in self.values.fill(probes + self.kind.probes)
        ]
        found = [(answer.json or {}).get("data") or {} for answer in answers]
        return [data | {"ttl": None} if {"expire_time", "last_vault_rotation"} & set(data) else data for data in found]

    def remove(self):
        if self.kind.exclusive:
            self.installation.send("DELETE", encoded(self.values.fill(self.kind.home)))
