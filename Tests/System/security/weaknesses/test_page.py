"""The page that lists the classes of weaknesses names tests that exist, and all tests of this folder."""

import functools
import re
from pathlib import Path

import pytest

from harness.paths import ROOT, TRANSCRIPTS


@pytest.fixture(scope="module")
def page():
    return (ROOT / "Tests/System/security/weaknesses/README.md").read_text()


@pytest.fixture(scope="module")
def listed(page):
    """(suite, name) for each test on the page."""
    lists = re.findall(r"(Weaknesses|\w+Tests): (`[^`]+`(?:, `[^`]+`)*)", page)
    return {(suite, name) for suite, names in lists for name in re.findall(r"`([^`]+)`", names)}


@functools.cache
def names_in(suite):
    """The files, types and functions of the unit tests of a module."""
    module, names = suite.removesuffix("Tests"), set()
    folder = f"*/{module}"
    if plugin := re.fullmatch(r"(\w+)(Engine|Method|AuditDevice|Seal)", module):
        folder = f"BuiltIn/*{plugin[2]}s/{plugin[1]}"
    for file in ROOT.glob(f"Tests/Unit/{folder}/**/*.swift"):
        names |= {file.stem, *re.findall(r"\b(?:func|struct|class) (\w+)", file.read_text())}
    return names


def test_the_page_lists_exactly_the_tests_of_this_folder(listed):
    files = set(Path(__file__).parent.glob("test_*.py")) - {Path(__file__)}
    here = {name for file in files for name in re.findall(r"^def test_(\w+)", file.read_text(), re.M)}
    assert {name for suite, name in listed if suite == "Weaknesses"} == here


def test_the_unit_tests_on_the_page_exist(listed):
    """A name is a file, a type, a function, or a type and a function."""
    unit_tests = sorted((suite, name) for suite, name in listed if suite != "Weaknesses")
    assert unit_tests
    assert [f"{suite}: {name}" for suite, name in unit_tests if not set(name.split(".")) <= names_in(suite)] == []


def test_the_paths_on_the_page_exist(page):
    paths = re.findall(r"`((?:own|Tests)/[^`]+)`", page)
    assert [path for path in paths if not ((TRANSCRIPTS if path.startswith("own/") else ROOT) / path).exists()] == []
