"""Layout, style and layers."""

import os
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

from gate import ROOT, cache, changes, idioms, layers, mounts, vocabulary, web_imports
from gate.summary import Summary
from gate.swift_code import code_only

LINE_LENGTH: int = 120
SWIFT_RULES: frozenset[str] = frozenset({".swift-format", "Scripts/gate/idioms.py", "Scripts/gate/vocabulary.py"})


def run(summary: Summary) -> None:
    with summary.step("lint"):
        lint_swift(summary)
        report(summary, "lint: layers", layers.problems())
        report(summary, "lint: mounts", list(mounts.problems()))
        report(summary, "lint: imports of Web", web_imports.problems())
        report(summary, "lint: names", names_that_differ_by_case())
        python, shell = scripts("python"), scripts("sh")
        linter(summary, "ruff", ["check", "--quiet", "--no-cache", *python])
        linter(summary, "ruff", ["format", "--quiet", "--no-cache", "--check", *python])
        # One at a time, because several scripts have the same name.
        for file in typed_scripts():
            linter(summary, "mypy", ["--no-error-summary", file])
        linter(summary, "shellcheck", ["--external-sources", *shell])
        linter(summary, "actionlint", [str(path) for path in (ROOT / ".github/workflows").iterdir()])


def reformat(summary: Summary) -> None:
    swift = ["Scripts/toolchain", "swift", "format", "--in-place", "--parallel", "--recursive"]
    summary.command("format", [*swift, "Sources", "Tests", "Package.swift"])
    linter(summary, "ruff", ["format", "--quiet", "--no-cache", *scripts("python")])


def report(summary: Summary, name: str, problems: Sequence[str]) -> None:
    for problem in problems:
        print(problem)
    if problems:
        summary.fail(name, problems[0])
    else:
        summary.passed += 1


def lint_swift(summary: Summary) -> None:
    """Only files that have changed since it last passed, because all of them take minutes."""
    stamp = changes.Stamp("lint")
    paths = stamp.changed()
    if any(str(path) in SWIFT_RULES for path in paths):
        paths = changes.all_paths()
    files = [str(path) for path in paths if path.suffix == ".swift" and path.parts[0] != "Benchmarks"]
    # `swift format` wraps code, not comments.
    problems = [
        f"{file}:{number}: a comment with more than {LINE_LENGTH} characters"
        for file in files
        for number, line in enumerate((ROOT / file).read_text().split("\n"), 1)
        if len(line.lstrip()) > LINE_LENGTH and line.lstrip().startswith("//")
    ]
    for file in files:
        if file.startswith("Sources/"):
            problems += (f"{file}:{problem}" for problem in style_problems((ROOT / file).read_text()))
    if files:
        command = ["Scripts/toolchain", "swift", "format", "lint", "--strict", "--parallel", *files]
        done = subprocess.run(command, cwd=ROOT, stderr=subprocess.PIPE, text=True)
        if done.returncode != 0:
            problems += done.stderr.splitlines() or [f"swift format ended with status {done.returncode}"]
    report(summary, "lint: Swift", problems)
    if not problems:
        stamp.passed()


def style_problems(source: str) -> list[str]:
    """Each is a line number and advice."""
    code = code_only(source)
    found = sorted([*idioms.problems(code), *vocabulary.problems(code)])
    return [f"{len(code[: offset + 1].splitlines())}: {advice}" for offset, advice in found]


def names_that_differ_by_case() -> list[str]:
    first: dict[str, Path] = {}
    pairs = ((first.setdefault(str(path).lower(), path), path) for path in changes.all_paths())
    return [f"{path}: macOS and Windows cannot check it out beside {other}" for other, path in pairs if other != path]


def scripts(language: str) -> list[str]:
    """The files in "python" or "sh", by their suffix or first line, without those of Scripts/unlinted.txt."""
    exempt = (ROOT / "Scripts/unlinted.txt").read_text().splitlines()
    suffix = ".py" if language == "python" else ".sh"

    def matches(file: Path) -> bool:
        if file.suffix or file.is_symlink() or not file.is_file():
            return file.suffix == suffix
        with file.open("rb") as content:
            first = content.readline(100)
        return first.startswith(b"#!") and language.encode() in first

    return [str(path) for path in changes.all_paths() if str(path) not in exempt and matches(ROOT / path)]


def typed_scripts() -> list[str]:
    """Tests need no types."""
    exempt = (ROOT / "Scripts/untyped.txt").read_text().splitlines()
    return [file for file in scripts("python") if file.startswith(("Scripts/", "Benchmarks/")) and file not in exempt]


def linter(summary: Summary, program: str, arguments: Sequence[str]) -> None:
    # actionlint runs ShellCheck for the steps of a workflow.
    path = f"{cache()}/programs/linters/bin:{cache()}/programs/workflows/bin:{os.environ['PATH']}"
    found = shutil.which(program, path=path)
    name = f"lint: {program}"
    if found is None:
        summary.skip(name, f"{program} is missing")
    elif subprocess.run([found, *arguments], cwd=ROOT, env=os.environ | {"PATH": path}).returncode == 0:
        summary.passed += 1
    else:
        summary.fail(name)
