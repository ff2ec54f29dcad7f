"""Replays a transcript that was recorded at the root inside a nested namespace.

Requests get the namespace by header or by path. Commands always get it by header. The comparison ignores what only
names the namespace, such as the suffix of tokens: the transcripts in `namespaces` check that.
"""

import copy
import json
import re
from unittest import mock

from . import runner

NAMESPACE = "outer/inner/"
RECORDED = """approle cert cubbyhole database github identity jwt kubernetes kubernetes-secrets kv1 kv2 ldap
ldap-secrets lease login mfa mongodb mysql oidc pki rabbitmq redis token transit userpass wrapping"""
OWN = "acme approle aws database identity jwt kubernetes ldap mfa names oidc pki ssh token totp transit userpass"
FOLDERS = [f"{name}/" for name in RECORDED.split()] + [f"own/{name}/" for name in OWN.split()]
# These are about root tokens and chosen IDs, which only the root namespace has.
EXCLUDED = ("token/root.wire", "token/own-id.wire")

# Transcripts use these to prepare their server.
ROOT_ONLY = re.compile(r"/v1/sys/(health|init|unseal|seal|audit|quotas|plugins|raw|metrics|config/(cors|auditing))")
# Paths of Coffer's API in commands and scripts. Kubernetes has `/api/v1/`.
IN_COMMAND = re.compile(r"""(\$VAULT_ADDR|\{\{addr\}\}|["' ])/v1/""")
OWN_URL = re.compile(r"(\{\{addr\}\}|vault\.example\.com(?=/v1/auth/))/v1/" + f"(?!{NAMESPACE})")


class Server(runner.Server):
    def start(self):
        settings = self.dir / "namespaces.hcl"
        if not settings.exists():
            settings.write_text('namespace_allowed_networks = ["127.0.0.0/8", "::1/128"]\n')
            self.command.append(f"-config={settings}")
        super().start()

    def ready(self):
        with mock.patch.object(self, "request", super().request):
            return super().ready()


class Transcript(runner.Transcript):
    def __init__(self, path, binary, way):
        with mock.patch.object(runner.conform, "Server", Server):
            super().__init__(path, binary)
        self.way, self.namespace_id = way, None
        self.tokens_by_name = {}
        self.root_token = "root" if self.mode == "dev" else None
        self.send, self.server.request = self.server.request, self.request
        for kind, item in self.items:
            if kind == "exchange" and runner.conform.is_text(self.cli, item):
                item.head, item.body = (
                    text and IN_COMMAND.sub(rf"\1/v1/{NAMESPACE}", text) for text in (item.head, item.body)
                )

    def exchange(self, exchange):
        """Many transcripts choose the IDs of tokens only to name them. Here the names stand for generated tokens."""
        exchange = copy.copy(exchange)
        exchange.body = exchange.body and OWN_URL.sub(rf"\1/v1/{NAMESPACE}", exchange.body)
        exchange.headers = {key: self.tokens_by_name.get(value, value) for key, value in exchange.headers.items()}
        for name, token in self.tokens_by_name.items():
            exchange.body = exchange.body and re.sub(rf'"token": ?"{name}"', f'"token":"{token}"', exchange.body)
        creates = "/auth/token/create" in exchange.head and exchange.status.startswith("200")
        chosen = creates and re.search(r'"id": ?"([\w-]+)"', exchange.body or "")
        if not chosen:
            return super().exchange(exchange)
        exchange.body = exchange.body.replace(chosen[0], '"id":""')
        status, headers, output = super().exchange(exchange)
        if status == 200:
            self.tokens_by_name[chosen[1]] = json.loads(output)["auth"]["client_token"]
        return status, headers, output

    def create_namespaces(self):
        """At the first use, because some transcripts initialise their server themselves."""
        if self.namespace_id or not self.root_token:
            return
        self.write("sys/namespaces/outer")
        self.namespace_id = json.loads(self.write("outer/sys/namespaces/inner"))["data"]["id"]
        if self.mode == "dev":
            self.write(f"{NAMESPACE}sys/mounts/secret", type="kv-v2", description="key/value secret storage")

    def write(self, path, **fields):
        status, _, body = self.send("POST", f"/v1/{path}", {"X-Vault-Token": self.root_token}, json.dumps(fields))
        assert status in (200, 204), f"{path}: {body}"
        return body

    def request(self, method, path, headers, body):
        if path.startswith("/v1/") and not ROOT_ONLY.match(path) and not path.startswith(f"/v1/{NAMESPACE}"):
            self.create_namespaces()
            if self.way == "header":
                headers = {**headers, "X-Vault-Namespace": NAMESPACE}
            else:
                path = path.replace("/v1/", f"/v1/{NAMESPACE}", 1)
        status, headers, output = self.send(method, path, headers, body)
        if path == "/v1/sys/init":
            self.root_token = json.loads(output).get("root_token", self.root_token)
        return status, headers, output

    def environment(self):
        self.create_namespaces()
        return {**super().environment(), "VAULT_NAMESPACE": NAMESPACE}

    def as_at_the_root(self, text):
        for name, token in self.tokens_by_name.items():
            text = text.replace(token, name)
        text = text.replace(f".{self.namespace_id}", "").replace(str(self.namespace_id), "root")
        for part in (
            f"! Namespace: {NAMESPACE}\n",
            NAMESPACE.replace("/", "-") + "auth-",
            NAMESPACE.replace("/", "%2F"),
        ):
            text = text.replace(part, "")
        # Only the lookups of tokens leave this member out at the root.
        if '"num_uses"' in text:
            text = text.replace(f',"namespace_path":"{NAMESPACE}"', "")
        return re.sub(r"ns_(?=system|identity|cubbyhole|token)", "", text).replace(NAMESPACE, "")

    def problems(self, exchange, status, headers, output):
        if not super().problems(exchange, status, headers, output):
            return []
        for name, value in list(headers.items()):
            if NAMESPACE in value:
                headers.replace_header(name, self.as_at_the_root(value))
        names = json.loads(self.as_at_the_root(json.dumps(self.names)))
        output = self.as_at_the_root(output.decode("latin-1")).encode("latin-1")
        return runner.conform.check_exchange(self.cli, exchange, status, headers, output, names)
