"""The links outside the site: those of the pages for contributors, and those in the program and the chart."""

import json
import re
import subprocess

from harness.paths import ROOT

INTERNALS = sorted((ROOT / "docs/internals").glob("*.md"))
FOR_CONTRIBUTORS = [*INTERNALS, ROOT / "README.md", ROOT / "CONTRIBUTING.md", ROOT / "Tests/System/README.md"]
# With its folders or without. The names of files beside the manual, such as README.md, have capitals.
NAMED_PAGE = re.compile(r"(?<![\w/*.-])((?:[a-z]+/)*[a-z0-9][a-z0-9.-]*\.md)\b(?:#([\w-]+))?")


def prose(path):
    return re.sub(r"^ *```.*?^ *```$", "", path.read_text(), flags=re.S | re.M)


def anchors(path):
    text = prose(path)
    headings = {re.sub(r"[^\w -]", "", each.lower()).replace(" ", "-") for each in re.findall(r"^#+ (.*)", text, re.M)}
    return headings | set(re.findall(r'<a id="([^"]+)"', text))


def exists(path, anchor):
    return path.exists() and (not anchor or anchor in anchors(path))


def links(page):
    """The file and the anchor of each relative link."""
    found = re.findall(r"\]\((?!\w+:)([^)#]*)#?([^)]*)\)", prose(page))
    return [((page.parent / name).resolve() if name else page, anchor) for name, anchor in found]


def missing_pages(text):
    """A name that does not begin with `docs/` may be in any of its folders."""

    def candidates(name):
        return [ROOT / name] if name.startswith("docs/") else (ROOT / "docs").rglob(name)

    return [
        f"{name}#{anchor}".rstrip("#")
        for name, anchor in dict.fromkeys(NAMED_PAGE.findall(text))
        if not any(exists(path, anchor) for path in candidates(name))
    ]


def test_no_link_of_a_page_for_contributors_is_dead():
    dead = [f"{page.name}: {link}" for page in FOR_CONTRIBUTORS for link in links(page) if not exists(*link)]
    assert dead == []


def test_the_architecture_links_to_all_other_internals():
    entrance = ROOT / "docs/internals/architecture.md"
    linked = {entrance, *(path for path, _ in links(entrance))}
    assert [page.name for page in INTERNALS if page not in linked] == []


def test_the_pages_that_messages_and_comments_name_exist():
    folders = ("Sources", "Deploy", "Scripts", "Web", ".github")
    files = [ROOT / "Containerfile", *(path for each in folders for path in (ROOT / each).rglob("*") if path.is_file())]
    # The generator's names are relative to its pages, whose links the site's test follows.
    written = (path for path in files if "reference_pages" not in path.parts)
    texts = {path.relative_to(ROOT): path.read_text(errors="replace") for path in written}
    assert [f"{name}: {page}" for name, text in texts.items() if ".md" in text for page in missing_pages(text)] == []


def test_the_runbook_of_each_problem_exists(binary):
    """The program composes these links, so its sources do not have them."""
    problems = json.loads(subprocess.check_output([binary, "print", "reference"]))["problems"]
    runbooks = " ".join(problem["runbook"] for problem in problems)
    assert len(NAMED_PAGE.findall(runbooks)) == len(problems) > 0
    assert missing_pages(runbooks) == []


def test_missing_pages_and_anchors_are_noticed():
    present = ["docs/operate/upgrade.md#helm", "upgrade.md", "operate/upgrade.md#helm", "README.md", "state/data.mdb"]
    missing = ["docs/upgrade.md", "backup.md", "upgrade.md#gone", "start/upgrade.md"]
    assert missing_pages(", ".join(present + missing)) == missing
