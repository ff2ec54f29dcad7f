"""Settings, annotations, metrics and problems, from `coffer print reference`."""

from collections.abc import Callable

from .pages import Blocks, Pages, code, prose
from .program import Program

Keys = dict[str, dict[str, str]]

VARIABLES: str = "An environment variable after “Variable” overrides the file."


def write(program: Program, pages: Pages) -> None:
    reference = program.reference
    page = pages.new(
        "server-settings.md",
        "Server settings",
        f"All keys of the server's configuration file. {VARIABLES}\n"
        "[Configuration](configuration.md) explains the files, and links to the guide for each stanza.",
    )
    stanzas(page, pages, reference["server"])

    page = pages.new(
        "annotations.md",
        "Annotations: for pods",
        "The annotations that the [injector](../workloads/injector.md) reads. All names begin with\n"
        "`vault.hashicorp.com/`. `X` is a name of your choice, which becomes the name of the file. The flags of\n"
        "`coffer kubernetes injector` change defaults for all pods.",
    )
    for title, annotations in reference["annotations"].items():
        page.add(f"## {title}")
        page.table(
            ["annotation", "meaning"],
            ([f"`{name}`", pages.described(f"annotation {name}", text)] for name, text in annotations.items()),
        )

    page = pages.new(
        "metrics.md",
        "Metrics",
        "For Prometheus, dots and dashes in names become underscores: `vault_core_unsealed`. A summary has the number\n"
        "of events and their duration in milliseconds. Many metrics appear with their first event.\n"
        "[Monitoring](../operate/monitor.md#collect-metrics) explains how to collect them.",
    )
    for title, metrics in reference["metrics"].items():
        page.add(f"## {title}")
        rows = []
        for name, text in metrics.items():
            kind, _, meaning = text.partition(": ")
            rows.append([f"`{name}`", kind.lower(), pages.described(f"metric {name}", meaning)])
        page.table(["metric", "type", "meaning"], rows)


def agent_settings(blocks: Blocks, pages: Pages, program: Program) -> None:
    blocks.add("## Settings", VARIABLES)
    stanzas(blocks, pages, program.reference["agent"], heading="###")


def problems(blocks: Blocks, pages: Pages, program: Program) -> None:
    rows = []
    for problem in program.reference["problems"]:
        runbook = problem["runbook"].replace("docs/", "../../")
        summary = pages.described(f"problem {problem['kind']}", problem["summary"]).removesuffix(".")
        rows.append([f"`{problem['kind']}`", problem["severity"], problem["alert"], f"[{summary}]({runbook})"])
    blocks.table(["kind", "severity", "alert", "meaning"], rows)


# The parts that the page of a subject can ask for, beside its routes.
PARTS: dict[str, Callable[[Blocks, Pages, Program], None]] = {"agent-settings": agent_settings, "problems": problems}


def stanzas(page: Blocks, pages: Pages, all_keys: dict[str, Keys], heading: str = "##") -> None:
    for index, (title, keys) in enumerate(all_keys.items()):
        name = " in ".join(f"`{name}`" for name in reversed(title.split(" > "))) if title else "Top level"
        page.add(f"{heading} {name}")
        # Both types of listeners have most keys in common.
        for other, common in list(all_keys.items())[:index]:
            if sum(keys.get(key) == support for key, support in common.items()) > 20:
                page.add(f"The same keys as `{other}`, with these differences:")
                keys = {key: support for key, support in keys.items() if common.get(key) != support}
        used = {key: support["description"] for key, support in keys.items() if "description" in support}
        page.table(
            ["key", "meaning"],
            ([f"`{key}`", pages.described(f"setting {title} {key}", text)] for key, text in used.items()),
        )
        others: dict[str, list[str]] = {}
        for key, support in keys.items():
            for kind, effect in [("without_effect", "Ignored, with a warning"), ("unsupported", "An error")]:
                if kind in support:
                    others.setdefault(f"{effect}: {prose(support[kind])}.", []).append(key)
        page.table(["keys of Vault", "in Coffer"], ([code(names), reason] for reason, names in sorted(others.items())))
