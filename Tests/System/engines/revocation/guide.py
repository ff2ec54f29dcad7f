"""The statements of the manual, so that tests have only the rights that it recommends."""

import re

from harness.paths import ROOT

HEADINGS = {
    "postgresql": "Get started",
    "mysql": "MySQL and MariaDB",
    "redis": "Redis and Valkey",
    "mongodb": "MongoDB",
}


def passage(database, pattern):
    """The first group of the first match below the database's heading, without the prompts of continued lines."""
    page = (ROOT / "docs/secrets/databases.md").read_text().replace("\n> ", "\n")
    return re.search(pattern, page[page.index(f"\n## {HEADINGS[database]}\n") :], re.S)[1]


def first_script(database):
    return passage(database, r"<<'END'\n(.*?)\nEND")
