"""The operator's resources, from their definitions."""

import json
from collections.abc import Iterator
from typing import Any

from .pages import Pages, code
from .program import Program

Schema = dict[str, Any]


def write(program: Program, pages: Pages) -> None:
    index = pages.new(
        "resources.md",
        "Resources: for Kubernetes",
        "The custom resources that the [operator](../workloads/kubernetes-operator.md) defines. In a cluster,\n"
        "`kubectl explain` shows the same descriptions.",
    )
    rows = []
    for definition in program.reference["resources"]:
        kind, group = definition["names"]["kind"], definition["group"]
        versions = code(f"{group}/{version['name']}" for version in definition["versions"])
        schema = definition["versions"][0]["schema"]["openAPIV3Schema"]
        summary = pages.described(f"resource {kind}", schema.get("description"))
        if "properties" not in schema["properties"]["spec"]:
            rows.append([kind, f"`{group}`", summary])
            continue
        title = f"{kind} (generator)" if group.startswith("generators.") else kind
        name = f"resources/{title.lower().replace(' (', '-').rstrip(')')}.md"
        rows.append([f"[{kind}]({name})", f"`{group}`", summary])
        page = pages.new(name, title, summary, f"API version: {versions}. Scope: {definition['scope'].lower()}.")
        for part in ("spec", "status"):
            if "properties" in schema["properties"][part]:
                page.add(f"## `{part}`")
                page.table(["field", "type", "meaning"], fields(pages, kind, schema["properties"][part], "", {}))
    index.table(["kind", "API group", "purpose"], rows)


def fields(pages: Pages, kind: str, schema: Schema, prefix: str, seen: dict[str, str]) -> Iterator[list[str]]:
    """`seen` has the first path of each set of fields, so that a page lists it once."""
    for name, field in schema.get("properties", {}).items():
        path, inner = prefix + name, field
        meaning = [pages.described(f"resource {kind} {path}", field.get("description"))]
        if name in schema.get("required", []) and "default" not in field:
            meaning.append("Required.")
        if "enum" in field:
            meaning.append(f"Values: {code(field['enum'])}.")
        if (default := field.get("default")) is not None:
            meaning.append(f"Default: `{default if isinstance(default, str) else json.dumps(default)}`.")
        types = []
        while element := inner.get("items") or inner.get("additionalProperties"):
            types.append("list" if "items" in inner else "map")
            inner = element
        first = seen.setdefault(json.dumps([inner.get("properties"), inner.get("required")]), path)
        if "properties" in inner and first != path:
            meaning.append(f"It has the fields of `{first}`.")
        yield [f"`{path}`", " of ".join([*types, inner.get("type", "any")]), " ".join(meaning)]
        if first == path:
            yield from fields(pages, kind, inner, path + "[]" * len(types) + ".", seen)
