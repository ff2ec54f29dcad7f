"""The statements of the manual, so that tests have only the rights that it recommends."""

import re

from harness.paths import ROOT


def passage(page, pattern):
    """The first group of the first match, without the prompts of continued lines."""
    text = (ROOT / f"docs/secrets/{page}.md").read_text().replace("\n> ", "\n")
    return re.search(pattern, text, re.S)[1]


def first_script(page):
    return passage(page, r"<<'END'\n(.*?)\nEND")
