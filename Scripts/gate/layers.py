"""The rules for imports. The compiler would let a module import whatever happens to be built already."""

import re
from collections.abc import Iterator, Mapping

from gate import ROOT, package
from gate.package import Target

LAYERS: list[str] = [
    *("CLibraries", "Base", "Crypto", "Formats", "Network", "Clients", "SDK"),
    *("BuiltIn", "Core", "Server", "Workloads", "CLI", "Program", "coffer"),
]
IMPORT: re.Pattern[str] = re.compile(r"^(?:@\w+ |\w+ )*?import (?:\w+ )?(\w+)(?:\.\w+)*$", re.MULTILINE)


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
                yield f'{shown}: add "internal import Primitives", or strings are not searched and split by their bytes'


def problems() -> list[str]:
    strays = sorted(path.name for path in (ROOT / "Sources").iterdir() if path.name not in LAYERS)
    if strays:
        return [f"Sources/{name}: not one of the layers {', '.join(LAYERS)}" for name in strays]
    return [*upward_dependencies(package.targets()), *undeclared_imports(package.targets())]
