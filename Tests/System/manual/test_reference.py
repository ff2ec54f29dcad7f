"""The generated pages of docs/reference, and the man pages that are made of them."""

import json
import re
import subprocess

import pytest

from harness.paths import ROOT
from harness.programs import find
from reference_pages import api, catalogs, commands, examples, pages, resources


@pytest.fixture(scope="module")
def reference(binary):
    return json.loads(subprocess.check_output([binary, "print", "reference"]))


def sources(*folders):
    files = [path for folder in folders for path in (ROOT / "Sources" / folder).rglob("*.swift")]
    return "\n".join(path.read_text() for path in files if not path.name.endswith("Catalog.swift"))


def names(groups):
    return {name for group in groups.values() for name in group}


def test_everything_has_a_description_and_the_pages_are_current(binary):
    done = subprocess.run([ROOT / "Scripts/reference", "--check", binary], capture_output=True, text=True)
    assert done.returncode == 0, f"`make reference` writes the pages again.\n{done.stdout}{done.stderr}"


def test_each_kind_of_missing_description_is_noticed():
    found, page = pages.Pages(), pages.Blocks()
    body = {"content": {"application/json": {"schema": {"properties": {"ttl": {"description": ""}}}}}}
    api.route(page, found, "a/b", {"description": "", "post": {"requestBody": body}}, {})
    commands.command(page, found, ["a", "b"], "Usage: a b\n\n  .\n", {"Flags": "\n  -c=TEXT\n       Default: d.\n"})
    catalogs.stanzas(page, found, {"seal": {"name": {"description": ""}}})
    list(resources.fields(found, "Kind", {"properties": {"a": {"items": {"properties": {"b": {}}}}}}, "", {}))
    assert found.undescribed == [
        *("route a/b", "route a/b ttl", "coffer a b", "coffer a b -c=TEXT", "setting seal name"),
        *("resource Kind a", "resource Kind a[].b"),
    ]


def test_each_route_for_logins_or_credentials_has_an_example():
    texts = [path.read_text() for path in (ROOT / "docs/reference/subjects").glob("*.md")]
    sections = [section for text in texts for section in re.split(r"^#+ ", text, flags=re.M)]
    main = [section for section in sections if re.match(r"`(auth/\w+/login|\w+/(creds|issue|sign)/\{\w+\}`)", section)]
    assert len(main) > 15
    # Transcripts cannot send a client certificate, and only Microsoft's hosts have the keys of Azure.
    impossible = {"`auth/cert/login`", "`auth/azure/login`"}
    assert {section.partition("\n")[0] for section in main if "```http" not in section} == impossible


def test_an_example_belongs_to_the_route_with_the_most_fixed_text():
    paths = ["ldap/library/", "ldap/library/{name}", "ldap/library/{name}/status"]
    requested = ["ldap/library", "ldap/library/a/b", "ldap/library/a/b/status"]
    assert [examples.route_of(path, paths) for path in requested] == paths


def test_each_table_of_keys_is_in_the_reference():
    """A table is the only way to accept a key, and it needs a description. But it could be left out as a whole."""
    server = (ROOT / "Sources/Server/ServerConfiguration/Keys/ServerStanzas.swift").read_text()
    agent = (ROOT / "Sources/Workloads/Agent/Configuration/AgentStanzas.swift").read_text().partition("\n  }\n")[0]
    for folder, listed in [("Server/ServerConfiguration", server), ("Workloads/Agent", agent)]:
        tables = re.findall(r"static let (\w+) =\s+keySupport\(", sources(folder))
        assert tables
        assert [name for name in tables if tables.count(name) > len(re.findall(rf"\b{name}\b[,)]", listed))] == []


def test_the_annotations_are_those_that_the_code_reads(reference):
    text, described = sources("Workloads/Injector"), names(reference["annotations"])
    read = set(re.findall(r'annotations(?:\[|\.\w+\(\s*)"([^"]+)"', text))
    read |= set(re.findall(r'"((?:agent|template)-[a-z-]+[a-z])"', text))
    # The code composes some names, and reads some as a group.
    patterns = [re.sub(r"\\\(\w+\)|(?<=-)$", "[A-Za-z]+", name) for name in read - {"auth-config-role"}]
    assert [each for each in patterns if not any(re.fullmatch(each, name) for name in described)] == []

    unread = [name for name in described if not any(re.fullmatch(each, name) for each in patterns)]
    assert [name for name in unread if '"' + re.sub(r"-(X|cpu|mem|ephemeral)$", "-", name) not in text] == []


def test_the_metrics_are_those_that_the_code_reports(reference):
    text, described = sources("."), names(reference["metrics"])
    # Names of metrics have three parts or more. So have some host names, and prefixes of metrics.
    literals = set(re.findall(r'"(vault\.\w+\.[^" ]+|process_\w+)"', text))
    literals = {name for name in literals if not re.search(r"\.(net|cn|com/.*)$|\.$", name)}
    # Two types add a prefix to their names.
    injector = re.findall(r'prefix \+ "(\w+)"', sources("Workloads/InjectorServer"))
    literals |= {f"vault_agent_injector_{name}" for name in injector}
    watch = re.findall(r'(?<!\.)\b(?:counter|gauge)\("(\w+)"', sources("CLI", "Program"))
    literals = literals - {r"vault.config.\(name)"} | {f"vault.config.{name}" for name in watch}
    assert {re.sub(r"\\\(.*[()]", "*", name) for name in literals} == {
        re.sub(r"\b[A-Z][A-Z.]*[A-Z]\b", "*", name) for name in described
    }


def test_man_pages_show_each_flag_without_warnings(binary, tmp_path):
    subprocess.run([ROOT / "Scripts/Release/man-pages", tmp_path], check=True)
    command = [find("groff"), "-man", "-t", "-ww", "-Tutf8", "-P-cbou", "-rLL=200n"]
    done = subprocess.run([*command, *sorted(tmp_path.iterdir())], capture_output=True, text=True, check=True)
    assert done.stderr == ""
    shown = " ".join(done.stdout.split())
    assert "coffer-kv - Manage secrets" in shown and "coffer-server(1)" in shown
    for words in (["server"], ["kv", "find"], ["exec"]):
        help_text = subprocess.check_output([binary, *words, "-help"], text=True)
        # Markdown turns these marks into formatting.
        for line in help_text.replace("`", "").splitlines()[1:]:
            assert line.endswith(":") or " ".join(line.split()) in shown


def test_the_page_on_extending_shows_the_engine_that_unit_tests_run():
    engine = (ROOT / "Tests/Support/ExampleEngine/APIKeys.swift").read_text()
    assert f"```swift\n{engine}```" in (ROOT / "docs/internals/extending.md").read_text()
