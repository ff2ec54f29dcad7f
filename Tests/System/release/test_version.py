"""Version.swift has the version. Files that must repeat it, because people read or apply them as they are, agree."""

import re

from harness.paths import ROOT

SOURCE = (ROOT / "Sources/Program/Version.swift").read_text()
[VERSION] = re.findall(r'number = ".*\+coffer\.(.*)"', SOURCE)
[DATE] = re.findall(r'buildDate = "(.*)T', SOURCE)
CHANGELOG = (ROOT / "CHANGELOG.md").read_text()
RELEASES = re.findall(r"^## (\d.*)", CHANGELOG, re.MULTILINE)
PAGES = [ROOT / "README.md", ROOT / "SECURITY.md", *(ROOT / "docs").rglob("*.md")]
# The tag of an image, the name of a package or archive, and the fields of a chart.
MENTION = re.compile(
    r"(?:\bcoffer[:_.-](?:static[_-])?|\btag(?:: |=)|--version |[@/]v|^version: |^appVersion: )(0\.\d+\.\d+)",
    re.MULTILINE,
)
# Coffer with any number, or a bare number as Coffer has them. Addresses and the versions of plugins look different.
RELEASE = re.compile(r"\bCoffer\s0\.\d[.\d]*\b|(?<![\w./-])0\.\d\.0(?!\.?\w)(?:\s(?:or|and)\s(?:earlier|older))?")


def old_releases(text):
    return [found for found in RELEASE.findall(text) if found.removeprefix("Coffer").strip() != VERSION]


def test_this_version_is_the_only_release_in_the_changelog():
    assert [f"{VERSION}, {DATE}"] == RELEASES


def test_only_the_page_on_upgrading_names_old_releases():
    pages = [page for page in PAGES if page.parent.name != "internals" and page.name != "upgrade.md"]
    assert [f"{page.relative_to(ROOT)}: {found}" for page in pages for found in old_releases(page.read_text())] == []


def test_old_releases_are_told_from_other_numbers():
    old = ["Coffer 0.4", "Coffer\n0.1.0", "0.2.0", f"{VERSION} or earlier"]
    others = [f"Coffer {VERSION}", f"coffer:{VERSION}", "0.0.0.0", "10.0.1.0/24", "0.3 s", "v0.3.0", "0.12.0"]
    assert old_releases(". ".join(old + others)) == old


def test_chart_manifests_and_docs_name_this_version():
    files = [*PAGES, *(ROOT / "Deploy").rglob("*.yaml")]
    named = {(str(file.relative_to(ROOT)), version) for file in files for version in MENTION.findall(file.read_text())}
    assert ("Deploy/Helm/coffer/Chart.yaml", VERSION) in named
    assert {pair for pair in named if pair[1] != VERSION} == set()
