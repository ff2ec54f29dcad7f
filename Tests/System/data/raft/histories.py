"""Secrets and credentials that record each request about them, in the form that the checker reads."""

import itertools
import time
from typing import NamedTuple

OK, REFUSED, UNKNOWN = "ok", "refused", "unknown"
# A response that is neither a success, nor the refusal that the model knows, nor a failure of the server.
UNEXPECTED = "unexpected"

POLICY = 'path "ssh/sign/any" { capabilities = ["update"] }'


def prepare(cluster):
    """Mounts what the histories use. Returns a public key that tokens can have signed."""

    def call(method, path, body=None):
        status, response = cluster.leader().call(method, f"/v1/{path}", body)
        assert status in (200, 204), f"{path}: {response}"
        return response and response["data"]

    call("POST", "sys/mounts/versions", {"type": "kv", "options": {"version": "2"}})
    call("POST", "versions/config", {"max_versions": 1000})
    call("POST", "sys/mounts/ssh", {"type": "ssh"})
    public_key = call("POST", "ssh/config/ca", {"key_type": "ssh-ed25519"})["public_key"]
    call("POST", "ssh/roles/any", {"key_type": "ca", "allow_user_certificates": True, "allowed_users": "*"})
    call("PUT", "sys/policies/acl/signer", {"policy": POLICY})
    call("POST", "sys/auth/approle", {"type": "approle"})
    # Logins with destroyed SecretIDs would lock the role for the valid ones.
    call("POST", "sys/auth/approle/tune", {"user_lockout_config": {"lockout_disable": True}})
    # A login that gets a batch token commits nothing, unless its SecretID counts uses.
    for role, token_type in ("unlimited", "batch"), ("limited", "service"):
        call("POST", f"auth/approle/role/{role}", {"token_type": token_type})
        call("POST", f"auth/approle/role/{role}/role-id", {"role_id": role})
    return public_key


class Exchange(NamedTuple):
    operation: dict
    node: int
    status: int
    response: dict | None


class History:
    """One object, and what all clients did with it. Any number of threads may call `perform`."""

    # The name of the model in the checker.
    model: str
    # The kinds of operations that clients choose from. One that is listed twice is twice as likely.
    kinds: tuple[str, ...]
    # The kind that shows at the end what has become of the object.
    final_kind: str
    # The number of operations after which clients go on to a new object.
    length = 12

    def __init__(self):
        self.exchanges, self.is_created = [], False

    def create(self, node):
        """Whether the object can be used. Without a response, nobody knows a new credential."""
        raise NotImplementedError

    def perform(self, kind, node, random=None, timeout=30):
        """Returns the operation."""
        raise NotImplementedError

    def send(self, kind, node, method, path, body=None, *, refusals=(), fields=None, **options):
        """`refusals` are pairs of a status and a text in the response. Returns the operation and the response."""
        call = time.monotonic_ns()
        status, response = node.call(method, f"/v1/{path}", body, **options)
        operation = {"kind": kind, "call": call, "return": time.monotonic_ns(), **(fields or {})}
        if status == 0 or status >= 500:
            operation["outcome"] = UNKNOWN
        elif any(status == expected and text in str(response) for expected, text in refusals):
            operation["outcome"] = REFUSED
        else:
            operation["outcome"] = OK if status in (200, 204) else UNEXPECTED
        self.exchanges.append(Exchange(operation, node.number, status, response))
        return operation, response

    @property
    def operations(self):
        return [exchange.operation for exchange in self.exchanges]

    def is_finished(self):
        """Each unknown outcome multiplies the orders that the checker must try, so a history gets only a few."""
        outcomes = [operation["outcome"] for operation in self.operations]
        return len(outcomes) >= self.length or outcomes.count(UNKNOWN) >= 3

    def describe(self):
        """One line for each operation, with seconds since the first."""
        exchanges = sorted(self.exchanges, key=lambda exchange: exchange.operation["call"])
        lines = []
        for operation, node, status, response in exchanges:
            fields = dict(operation)
            began, ended = ((fields.pop(name) - exchanges[0].operation["call"]) / 1e9 for name in ("call", "return"))
            text = f"{fields.pop('kind')} {fields.pop('outcome')} {fields or ''}"
            errors = (response or {}).get("errors") or ""
            lines.append(f"  {began:8.4f} to {ended:8.4f}  node {node}  status {status:3}  {text} {errors}".rstrip())
        return "\n".join(lines)


class Secret(History):
    model, final_kind, length = "kv", "read", 30
    kinds = ("write", "check-and-set", "check-and-set", "read", "read", "read", "destroy")
    numbers = itertools.count(1)

    def __init__(self):
        super().__init__()
        self.name = f"secret{next(self.numbers)}"

    def create(self, node):
        return True

    def perform(self, kind, node, random=None, timeout=30):
        """Without `random`, an operation concerns the latest version that a response has named."""
        version = max((operation.get("reported", 0) for operation in self.operations), default=0)
        if random and version and random.random() < 0.25:
            version -= 1
        if kind == "read":
            return self.read(node, version if random and random.random() < 0.3 else 0, timeout)
        if kind == "destroy":
            fields, path = {"version": max(version, 1)}, f"versions/destroy/{self.name}"
            body = {"versions": [fields["version"]]}
            return self.send(kind, node, "POST", path, body, fields=fields, timeout=timeout)[0]
        return self.write(kind, node, {"cas": version} if kind == "check-and-set" else {}, timeout)

    def read(self, node, version, timeout):
        path, fields = f"versions/data/{self.name}?version={version}", {"version": version}
        operation, response = self.send("read", node, "GET", path, refusals=[(404, "")], fields=fields, timeout=timeout)
        if data := (response or {}).get("data"):
            operation["reported"] = data["metadata"]["version"]
        if operation["outcome"] == OK:
            operation["value"] = data["data"]["value"]
        return operation

    def write(self, kind, node, options, timeout):
        value, path = next(self.numbers), f"versions/data/{self.name}"
        body, fields = {"data": {"value": value}, "options": options}, {"value": value, **options}
        refusals = [(400, "did not match the current version")]
        operation, response = self.send(
            kind, node, "POST", path, body, refusals=refusals, fields=fields, timeout=timeout
        )
        if operation["outcome"] == OK:
            operation["reported"] = response["data"]["version"]
        return operation


class Credential(History):
    def requests(self):
        """For each kind: the path, the body, the token unless it is the root token, and the refusals."""
        raise NotImplementedError

    def perform(self, kind, node, random=None, timeout=30):
        path, body, token, refusals = self.requests()[kind]
        method = "GET" if body is None else "POST"
        return self.send(kind, node, method, path, body, refusals=refusals, token=token, timeout=timeout)[0]


def revocation_by(accessor):
    return "auth/token/revoke-accessor", {"accessor": accessor}, None, [(200, "No token found with this accessor")]


class Token(Credential):
    model, final_kind = "token", "lookup-self"
    kinds = (*("lookup-self", "sign", "write") * 3, "revoke", "revoke-accessor")

    def __init__(self, public_key, uses=0):
        super().__init__()
        self.public_key, self.uses = public_key, uses

    def create(self, node):
        body, fields = {"policies": ["signer"], "ttl": "5h", "num_uses": self.uses}, {"uses": self.uses}
        operation, response = self.send("create", node, "POST", "auth/token/create", body, fields=fields)
        if operation["outcome"] == OK:
            self.token, self.accessor = response["auth"]["client_token"], response["auth"]["accessor"]
        return operation["outcome"] == OK

    def requests(self):
        denied = [(403, "permission denied")]
        return {
            # The token is "bad" if it is revoked between the check of the request and the lookup.
            "lookup-self": ("auth/token/lookup-self", None, self.token, [*denied, (403, "bad token")]),
            # Signing is a write that commits nothing.
            "sign": ("ssh/sign/any", {"public_key": self.public_key, "valid_principals": "app"}, self.token, denied),
            "write": ("cubbyhole/note", {"a": "b"}, self.token, denied),
            "revoke": ("auth/token/revoke", {"token": self.token}, None, []),
            "revoke-accessor": revocation_by(self.accessor),
        }


class SecretID(Credential):
    model, final_kind = "secret-id", "login"
    kinds = (*("login", "login", "lookup") * 3, "destroy", "destroy-accessor")

    def __init__(self, uses=0):
        super().__init__()
        self.uses, self.role = uses, "limited" if uses else "unlimited"
        self.path = f"auth/approle/role/{self.role}/secret-id"

    def create(self, node):
        body, fields = {"num_uses": self.uses}, {"uses": self.uses}
        operation, response = self.send("create", node, "POST", self.path, body, fields=fields)
        if operation["outcome"] == OK:
            self.secret_id, self.accessor = response["data"]["secret_id"], response["data"]["secret_id_accessor"]
        return operation["outcome"] == OK

    def requests(self):
        by_id, by_accessor = {"secret_id": self.secret_id}, {"secret_id_accessor": self.accessor}
        not_valid, no_accessor = [(400, "invalid role or secret ID")], [(400, "failed to find accessor entry")]
        return {
            "login": ("auth/approle/login", {"role_id": self.role, **by_id}, None, not_valid),
            "lookup": (f"{self.path}/lookup", by_id, None, [(204, "")]),
            "destroy": (f"{self.path}/destroy", by_id, None, []),
            "destroy-accessor": (f"{self.path}-accessor/destroy", by_accessor, None, no_accessor),
        }


class WrappingToken(Credential):
    model, final_kind, length = "wrapping", "unwrap", 6
    kinds = ("unwrap", "unwrap", "lookup", "lookup", "revoke-accessor")

    def create(self, node):
        headers = {"X-Vault-Wrap-TTL": "5h"}
        operation, response = self.send("create", node, "POST", "sys/wrapping/wrap", {"a": "b"}, headers=headers)
        if operation["outcome"] == OK:
            self.token, self.accessor = response["wrap_info"]["token"], response["wrap_info"]["accessor"]
        return operation["outcome"] == OK

    def requests(self):
        not_valid = [(400, "wrapping token is not valid or does not exist")]
        return {
            "unwrap": ("sys/wrapping/unwrap", {"token": self.token}, None, not_valid),
            "lookup": ("sys/wrapping/lookup", {"token": self.token}, None, not_valid),
            "revoke-accessor": revocation_by(self.accessor),
        }
