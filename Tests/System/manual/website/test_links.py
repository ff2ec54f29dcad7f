"""Each link leads somewhere, and the menu leads to each page for users."""

import os
import re
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

from harness.paths import ROOT


class Page(HTMLParser):
    """The anchors of a page, and the links of its text. The menu around the text is the same on all pages."""

    def __init__(self, text):
        super().__init__()
        self.anchors, self.links = set(), set()
        self.feed(text.partition("<main>")[2].partition("</main>")[0])

    def handle_starttag(self, tag, attributes):
        for name, value in attributes:
            if name == "id":
                self.anchors.add(value)
            elif name in ("href", "src", "srcset"):
                self.links.add(value)


def dead_links(site):
    pages = {path: Page(path.read_text()) for path in site.rglob("*.html")}

    def is_dead(path, link):
        url = urlsplit(link)
        if url.scheme:
            return False
        target = Path(os.path.normpath(path.parent / unquote(url.path))) if url.path else path
        if not target.is_file() or site not in target.parents:
            return True
        return bool(url.fragment) and (target not in pages or unquote(url.fragment) not in pages[target].anchors)

    return sorted(
        f"{path.relative_to(site)}: {link}"
        for path, page in pages.items()
        for link in page.links
        if is_dead(path, link)
    )


def test_no_link_is_dead(site):
    dead = dead_links(site)
    assert not dead, "\n".join(dead)


def test_missing_pages_pictures_and_anchors_are_noticed(tmp_path):
    links = '<a href="#here"><a href="a.html#here"><a href="a.html#gone"><a href="b.html"><img src="c.svg">'
    (tmp_path / "a.html").write_text(f'<main><h1 id="here">{links}</main>')
    assert dead_links(tmp_path) == ["a.html: a.html#gone", "a.html: b.html", "a.html: c.svg"]


def test_the_menu_names_each_page(site):
    pages = [path.relative_to(ROOT) for path in (ROOT / "docs").rglob("*.md") if path.parent.name != "internals"]
    menu = set(re.findall(r'href="([^"]+)"', (site / "toc.html").read_text()))
    absent = {str(page.with_suffix(".html")) for page in pages} - menu
    assert absent == set()


def test_the_site_leaves_out_the_pages_for_contributors(site):
    assert [name for name in ("docs/internals", "CONTRIBUTING.html", "Tests") if (site / name).exists()] == []
