"""What the rows of the benchmark are made of: requests, commands, and the server that gets them."""

import http.client
import itertools
import json
import re
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from servers.nodes import Node


@dataclass
class Request:
    method: str
    path: str
    body: Any = None
    headers: Mapping[str, str] = field(default_factory=dict)


class Command:
    """A whole process of the server's own program."""

    def __init__(self, *words: str | Path) -> None:
        self.words = [str(word) for word in words]


type Work = Request | Command


@dataclass
class Row:
    """`prepare` gets a site and a size. It returns the work, or a function for work that cannot be repeated."""

    name: str
    size: int
    unit: str
    prepare: Callable[[Site, int], Work | Callable[[], Work]]
    in_vault: bool = True
    # The seconds that the library alone needs, for work that is slow on purpose.
    library: Callable[[], float] | None = None


def get(path: str) -> Request:
    return Request("GET", path)


def keys(path: str) -> Request:
    return Request("LIST", path)


def post(path: str, **body: Any) -> Request:
    return Request("POST", path, body)


class Site:
    """A running node, with a token that has a policy. A root token would skip the policies."""

    def __init__(self, node: Node, system: Any = None, tls_port: int = 0) -> None:
        """`system` is what the server works with, such as a database. With `tls_port`, it is the certificate."""
        self.node, self.system, self.tls_port, self.token = node, system, tls_port, node.token
        self.numbers: Iterator[int] = itertools.count()
        rights = '["create", "read", "update", "patch", "delete", "list", "sudo"]'
        self.post("sys/policies/acl/all", policy=f'path "*" {{ capabilities = {rights} }}')
        self.token = self.post("auth/token/create", policies=["all"])["auth"]["client_token"]

    def connect(self) -> closing[http.client.HTTPConnection]:
        if self.tls_port:
            return closing(
                http.client.HTTPSConnection("127.0.0.1", self.tls_port, timeout=120, context=self.system.context)
            )
        return closing(http.client.HTTPConnection("127.0.0.1", self.node.port, timeout=120))

    def exchange(self, connection: http.client.HTTPConnection, request: Request) -> bytes:
        body = None if request.body is None else json.dumps(request.body, ensure_ascii=False).encode()
        token = {} if re.match(r"auth/\w+/login", request.path) else {"X-Vault-Token": self.token}
        connection.request(request.method, f"/v1/{request.path}", body, {**token, **request.headers})
        response = connection.getresponse()
        content = response.read()
        if response.status >= 300:
            raise ConnectionError(f"{request.path}: {response.status} {content[:300]!r}")
        return content

    def send(self, request: Request) -> Any:
        with self.connect() as connection:
            return json.loads(self.exchange(connection, request) or "{}")

    def post(self, path: str, /, **body: Any) -> Any:
        return self.send(Request("POST", path, body))

    def fill(self, count: int, request: Callable[[int], Request]) -> None:
        clients = 8

        def send_share(first: int) -> None:
            with self.connect() as connection:
                for number in range(first, count, clients):
                    self.exchange(connection, request(number))

        with ThreadPoolExecutor(clients) as pool:
            list(pool.map(send_share, range(clients)))

    def name(self) -> str:
        return f"n{next(self.numbers)}"

    def mount(self, kind: str) -> str:
        path = self.name()
        self.post(f"sys/mounts/{path}", type=kind, config={"max_lease_ttl": "87600h"})
        if kind == "kv-v2":
            # Vault refuses requests until it has converted the empty mount.
            self.node.await_answer(f"{path}/config")
        return path

    def enable(self, kind: str) -> str:
        path = f"auth/{self.name()}"
        self.post(f"sys/{path}", type=kind)
        return path

    def save(self, text: str, suffix: str = ".hcl") -> Path:
        file = self.node.folder / (self.name() + suffix)
        file.write_text(text)
        return file
