"""The HTTP API, from the OpenAPI document of a server on which every engine and auth method is enabled."""

import functools
import json
import re
from typing import Any

from .pages import Blocks, Pages, code, prose
from .program import Program

Object = dict[str, Any]

INTRODUCTION: str = """\
All paths begin with `/v1/`. Send the token in the `X-Vault-Token` header, and fields as a JSON object. `GET` and `LIST`
take their fields in the query. `PUT` is the same as `POST`, and `GET` with `?list=true` the same as `LIST`. A duration
is a number of seconds, or a string such as `90s` or `24h`.

A write with the header `If-None-Match: *` only creates. If the object exists, the status is 412 and nothing changes.
That needs no right to read it. A path that cannot tell, such as an action or a path of a plugin, responds with 400.

A failure has its messages in `errors`. Where these hide the cause, as for a provider that cannot be reached during its
configuration, the response also has `reason`.

The examples leave out the header with the token, and what all responses have in common: `request_id`, `mount_type`, and
the empty ones of `lease_id`, `lease_duration`, `renewable`, `data`, `auth`, `wrap_info` and `warnings`. A placeholder
such as `<uuid>` stands for a value that differs each time, or comes from an earlier response.

The pages show each engine at its default path. A running server describes its own mounts with `coffer path-help PATH`,
and as an OpenAPI document at `sys/internal/specs/openapi`."""

# These repeat other routes, whose pages say so.
REPETITIONS = re.compile(r"auth/oidc/|pki/((issuer|roles)/\{\w+\}/)+acme/")

# These accept LIST only to say that it belongs to secret/metadata.
ONLY_WARN_OF_LIST: set[str] = {
    "secret/config",
    *(f"secret/{name}/{{path}}" for name in ("data", "delete", "destroy", "undelete")),
}


def routes(program: Program) -> Object:
    """By their paths, without the first slash."""
    items = sorted(document(program)["paths"].items())
    return {path[1:]: item for path, item in items if not REPETITIONS.match(path[1:])}


@functools.cache
def document(program: Program) -> Object:
    with program.server():
        catalog = json.loads(program.output("read", "-format=json", "sys/plugins/catalog"))["data"]
        for command, kind in [("secrets", "secret"), ("auth", "auth")]:
            enabled = {mount["type"] for mount in json.loads(program.output(command, "list", "-format=json")).values()}
            # The development server has only version 2 of kv.
            for name in set(catalog[kind]) - (enabled - {"kv"}):
                program.output(command, "enable", name)
        return json.loads(program.output("read", "-format=raw", "sys/internal/specs/openapi"))


def route(page: Blocks, pages: Pages, path: str, item: Object, seen: dict[str, str]) -> None:
    """`seen` has the first path of each long table, so that a page shows it once."""
    operations = {method.upper(): item[method] for method in ("get", "post", "patch", "delete") if method in item}
    query = {each["name"]: each for each in item.get("get", {}).get("parameters", [])}
    methods = list(operations)
    if lists := query.pop("list", None):
        methods[:1] = ["LIST"] if lists.get("required") else ["GET", "LIST"]
    if path in ONLY_WARN_OF_LIST:
        methods.remove("LIST")
    facts = [f"{code(methods)}: {pages.described(f'route {path}', item['description'])}"]
    # These check the token themselves.
    if item.get("x-vault-unauthenticated") and not path.endswith(("ui/search", "ui/secret-summaries")):
        facts.append("Needs no `X-Vault-Token`.")
    if item.get("x-vault-sudo"):
        facts.append("Needs the `sudo` capability.")
    elif sudo := [method for method, operation in operations.items() if operation.get("x-coffer-sudo")]:
        facts.append(f"Needs the `sudo` capability for {code(sudo)}.")
    page.add(f"### `{path}`", " ".join(facts), prose(next(iter(operations.values()), {}).get("description", "")))

    # A part of the path, such as {name}, needs no description if the route's own says what it names.
    fields = {
        each["name"]: each | {"type": "in the path"} for each in item.get("parameters", []) if each["description"]
    }
    has_body = any("requestBody" in operation for operation in operations.values())
    fields |= {name: each | each["schema"] | {"only_in_query": has_body} for name, each in query.items()}
    for operation in operations.values():
        for content in operation.get("requestBody", {}).get("content", {}).values():
            fields |= content["schema"]["properties"]
    rows = [
        [f"`{name}`", type_of(field), pages.described(f"route {path} {name}", field["description"])]
        for name, field in sorted(fields.items())
    ]
    if len(rows) > 5 and (first := seen.setdefault(json.dumps(rows), path)) != path:
        page.add(f"It has the fields of `{first}`.")
    else:
        page.table(["field", "type", "meaning"], rows)


def type_of(field: Object) -> str:
    name = f"list of {field['items']['type']}" if "items" in field else field.get("format", field.get("type", "any"))
    notes = [note for key, note in [("only_in_query", "in the query"), ("deprecated", "deprecated")] if field.get(key)]
    return ", ".join([name, *notes])
