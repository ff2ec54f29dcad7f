"""What the last release offered to programs is still there.

The file `*-surface.gz` has a line for each route with its method, each of its fields, each command and each flag.
"""

import gzip
import re

import pytest

from harness.client import Client

from ..command_line import CommandLine
from .archives import HERE

# CHANGELOG.md has the step for those who use these.
REMOVED = "^command token detach-entity|^route \\w+ /auth/token/inherited-entities"
ENGINES = ["kv-v1", "kv-v2", "transit", "pki", "database", "rabbitmq", "kubernetes", "ldap", "aws", "ssh", "totp"]
AUTH_METHODS = ["userpass", "approle", "kubernetes", "jwt", "cert", "ldap", "github", "aws", "azure", "gcp"]


def commands(cli, *words):
    result = cli.run(*words, "-help")
    text = result.stdout + result.stderr
    if words:
        command = " ".join(["command", *words])
        yield command
        yield from (f"{command} {flag}" for flag in re.findall(r"^  (-[a-z][\w-]*)", text, re.MULTILINE))
    if listing := re.search(r"^(?:Commands|Subcommands):\n((?: +\S.*\n)+)", text, re.MULTILINE):
        for name in re.findall(r"^ {4}([a-z][\w-]*)  ", listing[1], re.MULTILINE):
            yield from commands(cli, *words, name)


def fields(document, operation):
    schema = operation.get("requestBody", {}).get("content", {}).get("application/json", {}).get("schema", {})
    if "$ref" in schema:
        schema = document["components"]["schemas"][schema["$ref"].rsplit("/", 1)[1]]
    yield from schema.get("properties", {})
    yield from (parameter["name"] for parameter in operation.get("parameters", []) if parameter.get("in") == "query")


def routes(document):
    for path, item in document["paths"].items():
        for method in item.keys() & {"get", "post", "put", "patch", "delete"}:
            route = f"route {method} " + re.sub(r"\{[^}]*\}", "{}", path)
            yield route
            yield from (f"{route} {field}" for field in fields(document, item[method]))


@pytest.fixture(scope="module")
def offered(module_servers):
    server = module_servers.start(dev=True)
    cli = CommandLine(server)
    for engine in ENGINES:
        cli.output("secrets", "enable", f"-path={engine}", engine)
    for method in AUTH_METHODS:
        cli.output("auth", "enable", method)
    return {*routes(Client(server, server.root).request("GET", "sys/internal/specs/openapi")), *commands(cli)}


@pytest.mark.parametrize("surface", sorted(HERE.glob("*-surface.gz")), ids=lambda path: path.name)
def test_no_route_field_command_or_flag_is_gone(offered, surface):
    promised = set(gzip.decompress(surface.read_bytes()).decode().splitlines())
    gone = sorted(line for line in promised - offered if not re.search(REMOVED, line))
    assert promised
    assert not gone, "\n".join(gone)
