"""The settings that a copy or a move of a KV secret keeps, for the command line and the web interface."""

import json
from typing import Any

from reference_pages.program import Program

HEAD: str = "// `make reference` generates this file from the routes of the KV engine.\n"
COMMENT: str = "The settings in the metadata of a KV secret. A copy or a move keeps them."
SWIFT_PATH: str = "Sources/CLI/Commands/KV/KVSettings.swift"
SCRIPT_PATH: str = "Web/parts/secrets/kv-settings.js"


def names(program: Program) -> list[str]:
    """A setting is what a write of the metadata takes and a read returns."""
    with program.server():
        program.output("kv", "put", "secret/example", "a=b")
        shown: dict[str, Any] = json.loads(program.output("read", "-format=json", "secret/metadata/example"))["data"]
        paths = json.loads(program.output("read", "-format=raw", "sys/internal/specs/openapi"))["paths"]
    (content,) = paths["/secret/metadata/{path}"]["post"]["requestBody"]["content"].values()
    return [name for name in content["schema"]["properties"] if name in shown]


def sources(program: Program) -> dict[str, str]:
    settings = names(program)
    swift = "".join(f'  "{name}",\n' for name in settings)
    script = "".join(f"  '{name}',\n" for name in settings)
    return {
        SWIFT_PATH: f"{HEAD}internal import Primitives\n\n/// {COMMENT}\nlet kvSettings: [String] = [\n{swift}]\n",
        SCRIPT_PATH: f"{HEAD}\n/** {COMMENT} */\nexport const KV_SETTINGS = [\n{script}];\n",
    }
