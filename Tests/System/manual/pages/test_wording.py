"""Rules for the text of the manual."""

import re

from harness.paths import ROOT
from reference_pages import subjects
from reference_pages.pages import MARK

from .settings import PAGES

README = (ROOT / "README.md").read_text()
FOLDERS = ("start", "concepts", "auth", "secrets", "workloads", "operate")
FOR_USERS = [path for path in PAGES.values() if path.parent.name in FOLDERS]


def test_the_readme_is_short():
    assert len(README.splitlines()) <= 100


def test_the_readme_quotes_its_figures_from_the_page_that_has_their_method():
    rows = re.findall(r"^\|.*\| [\d,]+ [\w ]+ \|$", README, re.M)
    assert rows
    assert [row for row in rows if row not in PAGES["performance"].read_text()] == []


def test_pages_for_users_have_nothing_that_only_the_tests_need():
    lines = (line for path in FOR_USERS for line in path.read_text().splitlines())
    assert [line for line in lines if re.search(r"Tests/|\|\| true", line)] == []


def test_the_manual_and_the_notes_of_each_release_are_short():
    assert sum(len(path.read_text().split()) for path in FOR_USERS) <= 55_000
    texts = [path.read_text() for name, path in PAGES.items() if name != "SUMMARY"]
    assert sum(len(subjects.handwritten(text).split()) for text in texts if not text.startswith(MARK)) <= 97_000
    releases = (ROOT / "CHANGELOG.md").read_text().split("\n## ")
    assert max(len(release.split()) for release in releases) <= 1_500
