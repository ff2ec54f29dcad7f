"""Rules for the text of the manual."""

import re

from harness.paths import ROOT

from .settings import PAGES

README = (ROOT / "README.md").read_text()
FOLDERS = ("start", "concepts", "auth", "secrets", "workloads", "operate")
FOR_USERS = [path for path in PAGES.values() if path.parent.name in FOLDERS]


def test_the_readme_quotes_its_figures_from_the_page_that_has_their_method():
    rows = re.findall(r"^\|.*\| [\d,]+ [\w ]+ \|$", README, re.M)
    assert rows
    assert [row for row in rows if row not in PAGES["performance"].read_text()] == []


def test_pages_for_users_have_nothing_that_only_the_tests_need():
    lines = (line for path in FOR_USERS for line in path.read_text().splitlines())
    assert [line for line in lines if re.search(r"Tests/|\|\| true", line)] == []


def test_each_file_is_named_after_its_title():
    def name(path):
        title = re.search(r"^# ([^:\n]+)", path.read_text(), re.M)[1]
        return "-".join(re.findall(r"\w+", title.lower()))

    assert {path.name: name(path) for path in PAGES.values() if path.stem not in (name(path), "SUMMARY")} == {}
