"""Each field that a schema stores is read by some code, or is listed as one that restricts nothing."""

import re
import tomllib
from pathlib import Path

from harness.paths import ROOT

HERE = Path(__file__).parent
# `role.field(\.domains.allowsAnyName, "allow_any_name", …)`, or the same through a local function.
DECLARATION = re.compile(r"\(\s*(?:\.\w+,\s*)?\\((?:\.\w+)*)\.(\w+),\s")
SCHEMA = re.compile(r"RecordSchema\(|SchemaBuilder<")


def code_of(text):
    """Without comments and plain texts, and without the contradictions, which read a field only to refuse it."""
    text = re.sub(r'"""[^\0]*?"""|"(?:[^"\\\n]|\\[^(])*"|//.*', '""', text)
    return re.sub(r"(?m)^( *)(?:\w+\.contradiction\()(?:.*\n(?:\1[ )].*\n)*(?:\1}\n)?)", "", text)


def is_read(name, code):
    """Its own declarations, assignments and labels do not count."""
    code = DECLARATION.sub("(", code)
    return re.search(rf"(?<!var )(?<!let )\b{name}\b(?! = |:)", code) is not None


def unread(sources):
    """The declared properties that nothing reads, as `FILE PROPERTY`. `sources` has the texts by their paths."""
    code = {path: code_of(text) for path, text in sources.items() if "Migration" not in str(path)}
    found = set()
    for path, text in code.items():
        if not SCHEMA.search(text):
            continue
        states = re.findall(r"\.(?:state|include)\(\s*\\(?:\.\w+)*\.(\w+)", text)
        for owner, name in DECLARATION.findall(text):
            # Only an engine reads its own records, but a value inside one can have a type of the SDK.
            homes = (
                [Path(*path.parts[:3]), *([Path("SDK")] if owner else [])] if path.parts[0] == "BuiltIn" else [Path()]
            )
            readers = (
                other for place, other in code.items() if name in other and any(map(place.is_relative_to, homes))
            )
            if name not in states and not any(is_read(name, other) for other in readers):
                found.add(f"{path.as_posix()} {name}")
    return found


def test_each_declared_field_is_read_or_restricts_nothing():
    folder = ROOT / "Sources"
    paths = [path for part in ("SDK", "BuiltIn", "Core") for path in (folder / part).rglob("*.swift")]
    listed = tomllib.loads((HERE / "unread-fields.toml").read_text())
    assert all(reason for fields in listed.values() for reason in fields.values())
    harmless = {f"{file} {name}" for file, fields in listed.items() for name in fields}
    assert unread({path.relative_to(folder): path.read_text() for path in paths}) == harmless


def test_a_restriction_that_is_only_stored_is_found():
    role = """
struct Role: Record {
  var blocks: [String] = []
  var limit = 0
  static let schema: RecordSchema<Role> = RecordSchema("a role") { role in
    role.field(\\.blocks, "bound_cidrs", "The blocks.")
    role.field(
      \\.limit, "limit", "The limit.")
    role.contradiction("bound_cidrs", "with limit", cure: "remove it") {
      !$0.blocks.isEmpty
    }
  }
  // Nothing checks the blocks.
  mutating func clear() { blocks = [] }
}
"""
    home = Path("BuiltIn/Engines/Example")
    sources = {home / "Role.swift": role, home / "Login.swift": "if role.limit > 0 { return }"}
    assert unread(sources) == {"BuiltIn/Engines/Example/Role.swift blocks"}
    assert unread(sources | {home / "Check.swift": "role.blocks.contains(address)"}) == set()
