"""The pages of docs/reference/subjects. People write their rules, and mark the places of generated parts:

    <!-- make reference: routes database/ -->
    <!-- end -->

`routes` takes the beginnings of paths. Each route goes to the page with the longest one that fits.
"""

import re
from collections.abc import Callable
from pathlib import Path

from . import api, catalogs, examples
from .pages import Blocks, Pages, code
from .program import Program

PART = re.compile(r"^(<!-- make reference: (\S+) ?(.*) -->\n)(?s:.*?)^(<!-- end -->)$", re.M)


class Subject:
    def __init__(self, path: Path) -> None:
        self.path: Path = path
        self.name: str = f"subjects/{path.name}"
        self.text: str = path.read_text()
        self.title: str = self.text.partition("\n")[0].removeprefix("# ")
        self.prefixes: list[str] = [
            prefix for part in PART.finditer(self.text) if part[2] == "routes" for prefix in part[3].split()
        ]

    @property
    def linked_pages(self) -> list[str]:
        """The pages of commands and resources that the introduction names."""
        introduction = re.split(r"^(?:## |<!--)", self.text, maxsplit=1, flags=re.M)[0]
        return re.findall(r"\]\(\.\./((?:commands|resources)/[\w-]+\.md)", introduction)

    @property
    def later_headings(self) -> list[str]:
        """Of the sections below the routes."""
        routes = next(part for part in PART.finditer(self.text) if part[2] == "routes")
        return re.findall(r"^## (.*)", self.text[routes.end() :], re.M)


def filled(text: str, write: Callable[[Blocks, str, str], None]) -> str:
    """`write` gets the kind of each part, and its argument."""

    def replace(part: re.Match[str]) -> str:
        blocks = Blocks()
        write(blocks, part[2], part[3])
        return f"{part[1]}\n{blocks.text}\n{part[4]}"

    return PART.sub(replace, text)


def write(program: Program, pages: Pages, subjects: list[Subject]) -> dict[Path, str]:
    """Returns the subjects' new texts. The pages of commands and resources must exist."""
    subjects = sorted(subjects, key=lambda subject: subject.title.casefold())
    index = pages.new("subjects.md", "Subjects", "Each page has the routes, fields, examples and rules of one subject.")
    index.add("\n".join(f"- [{subject.title}]({subject.name})" for subject in subjects))
    pages.new("api.md", "API: requests over HTTP", api.INTRODUCTION).table(
        ["paths that begin with", "subject"],
        sorted(
            [code(subject.prefixes), f"[{subject.title}]({subject.name})"] for subject in subjects if subject.prefixes
        ),
    )
    for name in {name for subject in subjects for name in subject.linked_pages}:
        links = ", ".join(f"[{each.title}](../{each.name})" for each in subjects if name in each.linked_pages)
        pages.all[name].blocks.insert(2, f"Rules: {links}.")

    owners = {prefix: subject for subject in subjects for prefix in subject.prefixes}
    routes = api.routes(program)
    items: dict[Subject, api.Object] = {}
    for path, item in routes.items():
        if fitting := [prefix for prefix in owners if path.startswith(prefix)]:
            items.setdefault(owners[max(fitting, key=len)], {})[path] = item
        else:
            pages.undescribed.append(f"route {path}, which no page of docs/reference/subjects takes")

    def text_of(subject: Subject) -> str:
        def write_part(blocks: Blocks, kind: str, _argument: str) -> None:
            if kind == "routes":
                write_routes(blocks, pages, subject, items[subject], examples.read(subject.path.stem, list(routes)))
            else:
                catalogs.PARTS[kind](blocks, pages, program)

        return filled(subject.text, write_part)

    return {subject.path: text_of(subject) for subject in subjects}


def write_routes(
    blocks: Blocks, pages: Pages, subject: Subject, items: api.Object, listings: dict[str, list[str]]
) -> None:
    def link(heading: str) -> str:
        return f"[{heading}](#{re.sub(r'[^a-z0-9_ -]', '', heading.lower()).replace(' ', '-')})"

    if subject.later_headings:
        blocks.add("Rules below the routes: " + "; ".join(map(link, subject.later_headings)) + ".")
    blocks.add("## Routes", "[HTTP API](../api.md) explains how to send requests, and how to read the examples.")
    if not items.keys() & listings.keys():
        pages.undescribed.append(f"{subject.name}, which has no example in {examples.FOLDER}")
    seen: dict[str, str] = {}
    for path, item in items.items():
        api.route(blocks, pages, path, item, seen)
        blocks.add(*listings.get(path, []))
