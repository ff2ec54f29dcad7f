"""The commands, from their `-help`."""

import itertools
import re
import textwrap
from collections.abc import Iterator

from .pages import Page, Pages, code, prose, sentence
from .program import Program

FLAG = re.compile(r"^  (-\S+(?:, \S+)*)(?:\n      |  +)(.*)$", re.M)
SECTION = re.compile(r"^(Flags|Output|Connection):$", re.M)


def write(program: Program, pages: Pages) -> None:
    index = pages.new(
        "commands.md",
        "Commands",
        "`coffer` is the server, the agent, the Kubernetes operator and the client. `-help` prints the same texts\n"
        "as these pages. [The command line](command-line.md) has the rules for flags, hints and help.",
    )
    rows, connection = [], ""
    for word, synopsis in sorted(re.findall(r"^    (\S+) +(.*)$", program.output("-help"), re.M)):
        name = f"commands/coffer-{word}.md"
        rows.append([f"[`coffer {word}`]({name})", pages.described(f"command {word}", synopsis)])
        page = pages.new(name, f"coffer {word}", prose(sentence(synopsis)))
        for words, text in helps(program, [word]):
            head, *parts = SECTION.split(text)
            sections = dict(zip(parts[::2], parts[1::2], strict=True))
            command(page, pages, words, head, sections)
            connection = sections.get("Connection", connection)
    index.table(["command", "purpose"], rows)
    index.add("## Connection flags", "All commands that talk to a server have these flags.")
    flags(index, pages, "coffer", connection)


def helps(program: Program, words: list[str]) -> Iterator[tuple[list[str], str]]:
    text = program.output("-help", *words)
    if "<subcommand>" in text.partition("\n")[0]:
        further = re.findall(r"^    (\S+) ", text, re.M)
    else:
        yield words, text
        # A command can have subcommands, too. Only completion tells, and it also offers flags and arguments.
        offered = program.output(COMP_LINE=" ".join(["coffer", *words, ""])).split()
        further = [word for word in offered if word[0].isalpha() and program.output("-help", *words, word) != text]
    for word in sorted(further):
        yield from helps(program, [*words, word])


def command(page: Page, pages: Pages, words: list[str], head: str, sections: dict[str, str]) -> None:
    name = " ".join(["coffer", *words])
    usage, _, body = head.partition("\n\n")
    synopsis, *details = textwrap.dedent(body).strip("\n").split("\n\n")
    if len(words) > 1:
        page.add(f"## {name}", pages.described(name, synopsis))
    page.add(f"```text\n{usage.removeprefix('Usage: ')}\n```")
    for paragraph in details:
        # Indented or aligned lines are examples and tables.
        for is_laid_out, lines in itertools.groupby(paragraph.splitlines(), lambda line: "  " in line):
            text = textwrap.dedent("\n".join(lines))
            page.add(f"```text\n{text}\n```" if is_laid_out else prose(text))
    flags(page, pages, name, sections.get("Flags", "") + sections.get("Output", ""))
    if "Connection" in sections:
        page.add("It also has the [connection flags](../commands.md#connection-flags).")


def flags(page: Page, pages: Pages, name: str, text: str) -> None:
    rows = []
    for names, help_text in FLAG.findall(text):
        # The program appends these two, also to an empty description.
        own = re.split(r"(?:^| )(?:Default|Environment variable): ", help_text)[0]
        pages.described(f"{name} {names}", own)
        rows.append([code(names.split(", ")), prose(help_text)])
    page.table(["flag", "meaning"], rows)
