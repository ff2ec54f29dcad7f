"""Version.swift has the version. Files that must repeat it, because people read or apply them as they are, agree."""

import re
from datetime import date

from harness.paths import ROOT

SOURCE = (ROOT / "Sources/Program/Version.swift").read_text()
[VERSION] = re.findall(r'number = ".*\+coffer\.(.*)"', SOURCE)
[DATE] = re.findall(r'buildDate = "(.*)T', SOURCE)
CHANGELOG = (ROOT / "CHANGELOG.md").read_text()
EARLIER = re.findall(r"^- \[(.*)\]\((docs/releases/.*)\)$", CHANGELOG, re.MULTILINE)
RELEASES = re.findall(r"^## (\d.*)", CHANGELOG, re.MULTILINE) + [title for title, _ in EARLIER]
# The tag of an image, the name of a package or archive, and the fields of a chart.
MENTION = re.compile(
    r"(?:\bcoffer[:_.-](?:static[_-])?|\btag(?:: |=)|--version |[@/]v|^version: |^appVersion: )(0\.\d+\.\d+)",
    re.MULTILINE,
)


def test_the_changelog_begins_with_this_version():
    assert RELEASES[0] == f"{VERSION}, {DATE}"


def test_each_release_has_a_date_and_the_newest_comes_first():
    dates = [date.fromisoformat(release.partition(", ")[2]) for release in RELEASES]
    assert dates == sorted(dates, reverse=True)


def test_each_earlier_release_has_a_page_instead_of_a_section():
    pages = {str(page.relative_to(ROOT)): page.read_text().splitlines()[0] for page in ROOT.glob("docs/releases/*")}
    assert pages == {page: f"# Coffer {title}" for title, page in EARLIER}
    assert len(RELEASES) == len(EARLIER) + 1


def test_chart_manifests_and_docs_name_this_version():
    pages = [page for page in (ROOT / "docs").rglob("*.md") if page.parent.name != "releases"]
    files = [ROOT / "README.md", *pages, *(ROOT / "Deploy").rglob("*.yaml")]
    named = {(str(file.relative_to(ROOT)), version) for file in files for version in MENTION.findall(file.read_text())}
    assert ("Deploy/Helm/coffer/Chart.yaml", VERSION) in named
    assert {pair for pair in named if pair[1] != VERSION} == set()
