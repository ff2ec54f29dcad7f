"""Random requests over all routes of an OpenAPI document."""

import json
import random
import urllib.parse

from harness.hostility import CONTENT_TYPES, HEADERS, METHODS, Hostility

CANARY = "cAnArY-7f3a9"
# Those that end the service on purpose, streams without an end, and an answer that takes its seconds.
LEFT_OUT = {"/sys/seal", "/sys/step-down", "/sys/monitor", "/sys/events/subscribe/{type}", "/sys/pprof/profile"}

# A certificate request for lamp.home.arpa.
REQUEST = """-----BEGIN CERTIFICATE REQUEST-----
MIHTMHsCAQAwGTEXMBUGA1UEAwwObGFtcC5ob21lLmFycGEwWTATBgcqhkjOPQIB
BggqhkjOPQMBBwNCAASHDC3AzSo+f4Njh6knH+5MXewlFulxRPMJu/s81/xgY7Xk
leFUZSPeyzpz6L+yhP030YfluzY9TY63nCt2XOQ2oAAwCgYIKoZIzj0EAwIDSAAw
RQIhALNwFj7mkIPGoS4etJg1v3jP/LSH6VpxdX1TL6HLb+8YAiAdzzg7dUf5Zp0C
eAcFr6hUlnlqI1d5Y8oMiFWLuDAwTA==
-----END CERTIFICATE REQUEST-----
"""

# What a friendly client would send, so that a request with one thing wrong gets as far as that thing.
FRIENDLY = {
    "type": ["kv", "kv-v2", "cubbyhole", "file", "service", "batch"],
    "policy": ['path "secret/*" { capabilities = ["read"] }', 'length = 12\nrule "charset" { charset = "abc" }'],
    "policies": [["default"], ["default", "a"], "default,b"],
    "ttl": ["1h", 60],
    "explicit_max_ttl": ["2h"],
    "period": ["1h", ""],
    "data": [{"a": "b"}, {"n": 12345678901234567890, "s": {"t": None}}],
    "options": [{}, {"cas": 0}, {"version": "2"}, {"version": 1}],
    "versions": [[1], ["1", 2], "1,2"],
    "version": [0, 1, "2"],
    "config": [{"max_lease_ttl": "5h"}],
    "path": ["secret/data/a", "secret/data/+"],
    "paths": [["secret/data/a"], "sys/mounts"],
    "input": ["YWJj", "abc"],
    "format": ["hex", "base64"],
    "from": ["secret/a", "kv1"],
    "to": ["kv9"],
    "custom_metadata": [{"a": "b"}],
    "max_versions": [0, 3],
    "delete_version_after": ["1h", "0s"],
    "cas_required": [False],
    "meta": [{"a": "b"}],
    "num_uses": [0, 5],
    "increment": ["1h", 10],
    "level": ["info", "debug"],
    "interval": ["1h"],
    "max_operations": [1 << 32],
    "depth": [1, 0],
    "algorithm": ["sha2-256"],
    "urlalgorithm": ["sha2-512"],
    "urlbytes": ["16"],
    "bytes": [16],
    "source": ["all", "platform"],
    "allowed_origins": [["https://a.example"]],
    "enabled": [True],
    "hmac": [True],
    "values": [["x"]],
    "header": ["X-A"],
    "subsystem": ["listener", "log", "all"],
    "name": ["a", "default"],
    "role": ["a"],
    "issuer_ref": ["default"],
    "key_ref": ["default"],
    "exported": ["internal", "exported"],
    "key_type": ["ec", "ed25519", "ca"],
    "key_bits": [0, 256],
    "common_name": ["a.example.com"],
    "csr": [REQUEST],
    "not_after": [""],
}


class Request:
    def __init__(self, method, path, body, headers, token, route):
        self.method, self.path, self.body, self.headers, self.token, self.route = (
            method,
            path,
            body,
            headers,
            token,
            route,
        )

    def __repr__(self):
        headers, body = [(name, value[:60]) for name, value in self.headers], (self.body or b"")[:300]
        return f"{self.method} {self.path[:300]!r} token={self.token!r} headers={headers} body={body!r}"


class Generator:
    def __init__(self, document, seed, folder):
        self.random = random.Random(seed)
        self.hostile = Hostility(self.random)
        self.routes = [(path, item) for path, item in document["paths"].items() if path not in LEFT_OUT]
        self.folder, self.limited = folder, None

    def next(self):
        random = self.random
        route, item = random.choice(self.routes)
        if random.random() < 0.5:
            return self.friendly(route, item)
        path = self.path(route)
        method = self.method(item)
        token = random.choices(["root", None, self.limited, "garbage"], [60, 12, 15, 13])[0]
        if token == "garbage":
            token = self.header_text()
        if token == "root" and "revoke" in route:
            token = self.limited
        headers = []
        for _ in range(random.choice([0, 0, 0, 1, 1, 3])):
            headers.append((random.choice(HEADERS), self.header_text()))
        if random.random() < 0.15:
            headers.append(
                ("X-Vault-Wrap-TTL", random.choice(["60", "1h", "-1", "0", "x", "", "99999999999h", "1e9", "60,60"]))
            )
        if random.random() < 0.2:
            headers.append(("Content-Type", random.choice(CONTENT_TYPES)))
        elif method == "PATCH":
            headers.append(("Content-Type", "application/merge-patch+json"))
        path += self.query(item, method)
        body = (
            None
            if method in ("GET", "LIST", "HEAD", "DELETE") and random.random() < 0.9
            else self.body(route, item, method)
        )
        return Request(method, path, body, headers, token, route)

    def friendly(self, route, item):
        """A request that would be right but for, as a rule, one value."""
        random = self.random
        wrong = random.random() < 0.7
        parts = []
        for part in route.split("/"):
            if part.startswith("{"):
                if wrong and random.random() < 0.3:
                    part = urllib.parse.quote(self.hostile.text()[:3000].encode("utf-8", "surrogatepass"), safe="/")
                    wrong = False
                else:
                    part = random.choice(
                        FRIENDLY.get(part[1:-1], ["a"]) if part != "{path}" else ["a", "b", "a/b", "kv1"]
                    )
            parts.append(part)
        known = [name for name in item if name in ("get", "post", "put", "delete", "patch")]
        method = random.choice(known or ["get"]).upper()
        if method == "GET" and random.random() < 0.3:
            method = "LIST"
        members = []
        fields = self.fields(item)
        hostile = random.choice(list(fields)) if fields and wrong else None
        for name, schema in fields.items():
            if name == hostile or random.random() < 0.6:
                known = FRIENDLY.get(name)
                usual = json.dumps(random.choice(known)) if known else self.hostile.fitting(schema.get("type"))
                if name in ("token", "accessor"):
                    usual = json.dumps(self.limited)
                members.append(
                    (
                        name,
                        self.field(route, name, schema)
                        if name == hostile or route.startswith("/sys/audit/")
                        else usual,
                    )
                )
        body = None
        if method in ("POST", "PATCH"):
            body = ("{" + ",".join(json.dumps(name) + ":" + value for name, value in members) + "}").encode(
                "utf-8", "surrogatepass"
            )
        headers = [("Content-Type", "application/merge-patch+json")] if method == "PATCH" else []
        token = self.limited if "revoke" in route else "root"
        return Request(method, "/v1" + "/".join(parts), body, headers, token, route)

    @staticmethod
    def fields(item):
        fields = {}
        for verb in ("post", "patch", "put"):
            for content in item.get(verb, {}).get("requestBody", {}).get("content", {}).values():
                fields.update(content.get("schema", {}).get("properties", {}))
        return fields

    def method(self, item):
        if self.random.random() < 0.15:
            return self.random.choice(METHODS)
        known = [name for name in item if name in ("get", "post", "put", "delete", "patch")]
        method = self.random.choice(known or ["get"]).upper()
        return (
            self.random.choice(["GET", "LIST"])
            if method == "GET"
            else self.random.choice(["POST", "PUT"])
            if method == "POST"
            else method
        )

    def path(self, route):
        parts = []
        for part in route.split("/"):
            if part.startswith("{"):
                text = (
                    self.random.choice(["a", "b", "default", "secret", "x/y", "token"])
                    if self.random.random() < 0.5
                    else self.hostile.text()
                )
                text = text[:3000]
                kind = self.random.random()
                if kind < 0.8:
                    part = urllib.parse.quote(text.encode("utf-8", "surrogatepass"), safe="/" if kind < 0.6 else "")
                else:
                    part = "".join(c for c in text if c not in "\r\n ?#")
            parts.append(part)
        path = "/v1" + "/".join(parts)
        if self.random.random() < 0.06:
            place = self.random.randrange(len(path))
            path = (
                path[:place]
                + self.random.choice(
                    ["//", "/./", "/../", "%2e%2e/", "%2f", "%00", "\\", "?", "#", "%", ";", "\x01", "é"]
                )
                + path[place:]
            )
        return path if path.startswith("/") else "/" + path

    def query(self, item, method):
        pairs = []
        names = [p["name"] for p in item.get("parameters", []) if p.get("in") == "query"]
        for verb in item.values():
            if isinstance(verb, dict):
                names += [p["name"] for p in verb.get("parameters", []) if p.get("in") == "query"]
        chance = 0.5 if names and method in ("GET", "LIST", "DELETE", "HEAD") else 0.08
        if self.random.random() < chance:
            for _ in range(self.random.randrange(1, 4)):
                name = self.random.choice(names + ["list", "help", "scan", "after", "limit", "version", "depth", "x"])
                pairs.append(
                    urllib.parse.quote(name)
                    + "="
                    + urllib.parse.quote(self.hostile.text()[:2000].encode("utf-8", "surrogatepass"))
                )
        return "?" + "&".join(pairs) if pairs else ""

    def header_text(self):
        text = self.hostile.text()[:9000]
        return "".join(c for c in text if c not in "\r\n\0").strip()

    def body(self, route, item, method):
        random = self.random
        fields = self.fields(item)
        kind = random.random()
        if kind < 0.03:
            return b""
        if kind < 0.06:
            return random.randbytes(random.randrange(1, 2000))
        if kind < 0.10:
            return self.hostile.value().encode("utf-8", "surrogatepass")
        if kind < 0.13:
            return urllib.parse.urlencode(
                {name: self.hostile.text()[:500].encode("utf-8", "surrogatepass") for name in fields}
            ).encode()
        members = []
        for name, schema in fields.items():
            if random.random() < 0.65:
                members.append((name, self.field(route, name, schema)))
        if random.random() < 0.1:
            members.append((self.hostile.text(), self.hostile.value()))
        if members and random.random() < 0.06:
            members.append((random.choice(members)[0], self.hostile.value()))
        text = "{" + ",".join(json.dumps(name) + ":" + value for name, value in members) + "}"
        body = text.encode("utf-8", "surrogatepass")
        return self.hostile.damaged(body) if random.random() < 0.05 and not route.startswith("/sys/audit/") else body

    def field(self, route, name, schema):
        random = self.random
        if route.startswith("/sys/audit/"):
            if name == "options":
                path = random.choice(
                    [
                        f"{self.folder}/audit-{random.randrange(3)}.log",
                        self.folder,
                        f"{self.folder}/no/such",
                        "",
                        5,
                        None,
                        ["x"],
                    ]
                )
                return json.dumps(
                    {
                        "file_path": path,
                        random.choice(["mode", "log_raw", "format", "prefix", "x"]): self.hostile.text(),
                    }
                )
            if name == "type":
                # A syslog device would write to the log of the machine.
                return json.dumps(random.choice(["file", "file", "socket", "http", "x", "", 4]))
        if name == "data" and random.random() < 0.3:
            return json.dumps({"password": CANARY, "n": 1})
        return self.hostile.fitting(schema.get("type")) if random.random() < 0.6 else self.hostile.value()
