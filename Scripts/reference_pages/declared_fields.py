"""The table from which `coffer config` takes the fields of roles and configurations."""

import itertools
import json
import re
import textwrap
from typing import Any

Object = dict[str, Any]

PATH: str = "Sources/CLI/ConfigurationAsCode/Model/DeclaredFields.swift"
HEAD: str = """\
// `make reference` generates this file from the schemas of records.
// swift-format-ignore-file
internal import Primitives

/// The fields that a write sets and a read returns, in the notation of `FieldList`, by their path at the default mount.
let declaredFields: StringMap<String> = [
"""
TYPES: dict[str, str] = {
    "string": "text",
    "integer": "number",
    "number": "number",
    "boolean": "flag",
    "array": "list",
    "object": "map",
}


def source(document: Object) -> str:
    entries: list[str] = []
    for path, item in sorted(document["paths"].items()):
        if lines := notation(item):
            key: str = re.sub(r"\{\w+\}", "{name}", path[1:])
            entries.append(f'  "{key}": """\n' + "".join(f"    {line}\n" for line in lines) + '    """,\n')
    return HEAD + "".join(entries) + "]\n"


def notation(item: Object) -> list[str]:
    fields: list[tuple[str, str]] = sorted(
        (type_of(field), word(name, field))
        for content in item.get("post", {}).get("requestBody", {}).get("content", {}).values()
        for name, field in content["schema"]["properties"].items()
        if "get" in item and field.get("x-coffer-read-as") == name and "type" in field and not field.get("deprecated")
    )
    return [
        f"{kind} {line}"
        for kind, group in itertools.groupby(fields, key=lambda field: field[0])
        for line in textwrap.wrap(" ".join(w for _, w in group), 104, break_long_words=False, break_on_hyphens=False)
    ]


def type_of(field: Object) -> str:
    return ("fixed " if field.get("x-coffer-fixed") else "") + field.get("format", TYPES[field["type"]])


def word(name: str, field: Object) -> str:
    default: Any = field.get("default", "")
    if isinstance(default, list):
        default = ",".join(default)
    text: str = default if isinstance(default, str) else json.dumps(default)
    # The notation has no quotes. `config export` writes such a default like any other value.
    return f"{name}={text}" if re.fullmatch(r'[^\s"\\]+', text) else name
