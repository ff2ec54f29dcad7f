"""Settings, annotations and metrics, from `coffer print reference`."""

from .pages import Page, Pages, code, prose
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
        "agent-settings.md",
        "Agent and proxy settings",
        f"All keys of the configuration of [`coffer agent` and `coffer proxy`](../workloads/agent.md).\n{VARIABLES}",
    )
    stanzas(page, pages, reference["agent"])

    page = pages.new(
        "annotations.md",
        "Pod annotations",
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
        "[Monitoring](../operate/monitoring.md#collect-metrics) explains how to collect them.",
    )
    for title, metrics in reference["metrics"].items():
        page.add(f"## {title}")
        rows = []
        for name, text in metrics.items():
            kind, _, meaning = text.partition(": ")
            rows.append([f"`{name}`", kind.lower(), pages.described(f"metric {name}", meaning)])
        page.table(["metric", "type", "meaning"], rows)


def stanzas(page: Page, pages: Pages, all_keys: dict[str, Keys]) -> None:
    for index, (title, keys) in enumerate(all_keys.items()):
        page.add("## " + (" in ".join(f"`{name}`" for name in reversed(title.split(" > "))) if title else "Top level"))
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
