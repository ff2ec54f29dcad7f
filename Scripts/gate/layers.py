"""The rules for imports, which the compiler does not check if a module is built already, and for names of types."""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping

from gate import ROOT, package
from gate.package import Target

LAYERS: list[str] = [
    *("CLibraries", "Base", "Crypto", "Formats", "Network", "Clients", "SDK"),
    *("BuiltIn", "Core", "Server", "Workloads", "CLI", "Program", "coffer"),
]
IMPORT: re.Pattern[str] = re.compile(r"^(?:@\w+ |\w+ )*?import (?:\w+ )?(\w+)(?:\.\w+)*$", re.MULTILINE)
TYPE = re.compile(r"^(?:package |public )?(?:final |indirect )?(?:struct|class|enum|protocol|typealias) (\w+)", re.M)
# Borders within a folder: what a module must not reach, not even through another one.
UNREACHABLE: dict[str, tuple[str, ...]] = {
    "Kernel": ("Backups", "Schedules", "SnapshotStorageAPI"),
    "OpenAPI": ("Kernel",),
    "Backups": ("SystemEngine",),
}


def upward_dependencies(targets: Mapping[str, Target]) -> Iterator[str]:
    def layer(target: Target) -> int:
        """Tests and benchmarks come after all layers."""
        return LAYERS.index(target.path.parts[1]) if target.path.parts[0] == "Sources" else len(LAYERS)

    for target in targets.values():
        for name in sorted(target.dependencies):
            if layer(targets[name]) > layer(target):
                yield f"Package.swift: {target.path} depends on {targets[name].path}, which is in a later folder"


def undeclared_imports(targets: Mapping[str, Target]) -> Iterator[str]:
    for target in targets.values():
        declared = package.reachable(target.name) if target.is_test else target.dependencies
        for file in sorted((ROOT / target.path).rglob("*.swift")):
            imported = IMPORT.findall(file.read_text())
            shown = file.relative_to(ROOT)
            for name in imported:
                if name in targets and name not in declared:
                    yield f"{shown}: imports {name}, which Package.swift does not list for {target.name}"
            # See Sources/Base/Primitives/Strings.
            is_exempt = target.path.parts[0] != "Sources" or target.name in ("Primitives", "SecretMemory")
            if not is_exempt and "Primitives" not in imported:
                yield f'{shown}: add "import Primitives", or strings are not searched and split by their bytes'


def crossed_borders() -> Iterator[str]:
    for name, forbidden in UNREACHABLE.items():
        for other in sorted(set(forbidden) & set(package.reachable(name))):
            yield f"Package.swift: {name} must not depend on {other}"


def shared_names(sources: Mapping[str, str]) -> Iterator[str]:
    """Takes the texts of files by their paths. Private and nested types may share a name."""
    files: defaultdict[str, list[str]] = defaultdict(list)
    for path, text in sorted(sources.items()):
        for name in TYPE.findall(text):
            files[name].append(path)
    for name, (first, *others) in files.items():
        for path in others:
            yield f"{path}: {first} has a type {name}, too; give one of them a name that says how they differ"


def problems() -> list[str]:
    strays = sorted(path.name for path in (ROOT / "Sources").iterdir() if path.name not in LAYERS)
    if strays:
        return [f"Sources/{name}: not one of the layers {', '.join(LAYERS)}" for name in strays]
    sources = {str(path.relative_to(ROOT)): path.read_text() for path in (ROOT / "Sources").rglob("*.swift")}
    targets = package.targets()
    return [*upward_dependencies(targets), *undeclared_imports(targets), *crossed_borders(), *shared_names(sources)]
