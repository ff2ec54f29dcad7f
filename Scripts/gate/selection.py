"""Finds the tests that a FILTER names by reading files, which is much faster than collecting or compiling them all."""

import dataclasses
import re
from pathlib import Path

from gate import ROOT, package, suites, unit_tests

SYSTEM: Path = ROOT / "Tests/System"
TRANSCRIPTS: Path = ROOT / "Tests/Conformance"
REPLAY: str = "transcripts/test_transcripts.py"


@dataclasses.dataclass(frozen=True)
class SystemTests:
    """Empty if the filter names no file, transcript or function. It may still name a parameter of any test."""

    files: list[str]
    transcripts: list[str]

    @property
    def paths(self) -> list[str]:
        """What pytest has to collect, in Tests/System."""
        return self.files + ([REPLAY] if self.transcripts else []) or [""]

    @property
    def count(self) -> int:
        return len(self.files) + len(self.transcripts)

    @property
    def has_extended(self) -> bool:
        paths = [*self.files, *(f"transcripts/{name}" for name in self.transcripts)]
        return any(map(suites.is_extended, paths))


def normalized(text: str) -> str:
    """Takes a pasted path, too. The name of a transcript's test has only the part after its folder."""
    text = text.strip().removeprefix(f"{ROOT}/").removeprefix("./")
    transcript = text.removeprefix(f"{TRANSCRIPTS.relative_to(ROOT)}/")
    return text if transcript == text else f"test_transcript[{transcript}"


def system_tests(text: str) -> SystemTests:
    def names(file: Path) -> bool:
        if text.partition("::")[0] in str(file.relative_to(ROOT)):
            return True
        function = text.partition("[")[0]
        return any(function in name for name in re.findall(r"(?:def|class) ([Tt]est\w*)", file.read_text()))

    files = sorted(str(file.relative_to(SYSTEM)) for file in SYSTEM.rglob("test_*.py") if names(file))
    named = [name for name in transcripts() if text in f"Tests/System/{REPLAY}::test_transcript[{name}]"]
    if REPLAY in files:
        files.remove(REPLAY)
        named = named or transcripts()
    return SystemTests(files, named)


def transcripts() -> list[str]:
    return [str(path.relative_to(TRANSCRIPTS)) for path in TRANSCRIPTS.rglob("*") if path.suffix in (".wire", ".cli")]


def unit_targets(text: str) -> list[str]:
    """The test targets that can have a test with this text in its name, such as `KVEngineTests.VersionTests`."""
    # A slash stands for a path, and an underscore for Python. Without this, they would wait for the package manager.
    if "/" in text or "test_" in text:
        return []
    words = re.findall(r"\w+", text.partition("(")[0])

    def declares(target: package.Target) -> bool:
        names = [target.name]
        for file in (ROOT / target.path).rglob("*.swift"):
            names += [file.name, *re.findall(r"\b(?:func|struct|class|enum) (\w+)", file.read_text())]
        return all(any(word in name for name in names) for word in words)

    return [target.name for target in unit_tests.targets() if declares(target)]
