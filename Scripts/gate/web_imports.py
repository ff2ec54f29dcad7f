"""No module of the web interface leads back to itself, not even by an import on demand."""

import graphlib
import re
from pathlib import Path

from gate import ROOT

WEB: Path = ROOT / "Web"
COMMENT: re.Pattern[str] = re.compile(r"/\*\*.*?\*/", re.DOTALL)
IMPORT: re.Pattern[str] = re.compile(r"(?:from |import |import\()'(\.[^']+\.js)'")


def problems() -> list[str]:
    imports = {
        file: {(file.parent / path).resolve() for path in IMPORT.findall(COMMENT.sub("", file.read_text()))}
        for file in sorted(WEB.resolve().rglob("*.js"))
    }
    try:
        graphlib.TopologicalSorter(imports).prepare()
    except graphlib.CycleError as error:
        cycle = " → ".join(str(file.relative_to(WEB.resolve())) for file in reversed(error.args[1]))
        return [f"Web: these imports are a cycle: {cycle}"]
    return []
