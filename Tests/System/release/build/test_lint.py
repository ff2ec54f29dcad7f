"""`make lint` refuses unusual forms and words in Swift, and nothing else."""

import re

import pytest

from gate import layers, lint, vocabulary
from harness.paths import ROOT


def in_function(body):
    return f"struct Example {{\n  func run() throws {{\n    {body}\n  }}\n}}\n"


@pytest.mark.parametrize(
    ("body", "advice"),
    [
        ("let batch: WriteBatch = WriteBatch()", "names the type"),
        ("var role: PKI.Role = try PKI.Role(call)", "names the type"),
        ("let names: Set<Int> = Set(numbers)", "names the type"),
        ("let bytes: [UInt8] = [UInt8](repeating: 0, count: 4)", "names the type"),
        ("let latch: Latch =\n      Latch()", "names the type"),
        ("run { let thread: Thread = Thread { work() } }", "names the type"),
        ("if let token: Token = find() { use(token) }", "this condition"),
        ("guard isOpen, let token: Token = find() else { return }", "this condition"),
        ("guard let token: Token else { return }", "this condition"),
        ("while var next: [String] = queue.popFirst() {}", "this condition"),
        ("if isDone { return step = .end }", "assign first"),
        ("return self.counts[name] += 1", "assign first"),
        ("let (a, b) = (first(), second(1, 2))", "one statement"),
        ("var (a, b): (Int, Int) = (0, 0)", "one statement"),
        ("let (a, b) = try (first(), second())", "one statement"),
        ("(self.log, self.path) = (log, path)", "one statement"),
        ("switch x { case (.a, _): (step, count) = (.end, count + 1) }", "one statement"),
        ('print("\\(run { let patience = 1 })")', "timeout"),
        ("let mostWatchers = 20", "max"),
        ("let (answer, count) = receive()", "response"),
        ("for stranger in clients {}", "unauthenticated"),
        ("items.forEach { heldItem in use(heldItem) }", "pending"),
        ("func wait(for patience: TimeSpan) {}", "timeout"),
        ("func standard() {}", "default"),
        ("struct StoredRevocationList {}", "CRL"),
        ("enum State { \n case ready, inDoubt(String) }", "unverified"),
    ],
)
def test_an_unusual_form_is_refused_once(body, advice):
    (problem,) = lint.style_problems(in_function(body))
    assert re.match(rf"[34]: .*{advice}", problem)


@pytest.mark.parametrize(
    "body",
    [
        "let batch = WriteBatch()",
        "let count: Int64 = 0",
        "var names: [String] = []",
        "var last: Token? = Token()",
        "let store: any Store = MemoryStore()",
        "let token: Token\n    token = Token()",
        "struct Local { let batch: WriteBatch = WriteBatch() }",
        "if let token = find() as Token? { use(token) }",
        "return step == .end",
        "return lock.withLock { $0 = nil }",
        "(a, b) = (b, a)",
        "(previous, current) = (current, previous + current)",
        "let (host, port) = split(address)",
        "let pair: (Int, Int) = (1, 2)",
        "if case (1, let b) = (a, next()) {}",
        '// let answer: T = T()\n    print("let answer: T = T()", #"\\(let answer)"#, #""""#)',
        'let text = """\n      return x = "held"\n      """',
        "let standardError = lowest(atMost: 3, atLeast: 1), isWithheld = true, returned = 1",
        "enum Format {\n case standard, json }",
        "let code = ARES_SECTION_ANSWER",
    ],
)
def test_a_usual_form_passes(body):
    assert lint.style_problems(in_function(body)) == []


def test_properties_and_globals_keep_their_types():
    source = (
        "let limit: Limit = Limit()\n"
        "final class Node<T>: Sendable\nwhere T: Sendable {\n  private let mutex: Mutex = Mutex()\n"
        "  class func make() { let a: A = A() }\n}\n"
        "extension [Node] {\n  static let none: Node = Node()\n}\n"
    )
    assert [problem.partition(":")[0] for problem in lint.style_problems(source)] == ["5"]


def test_the_guide_lists_each_usual_word():
    guide = (ROOT / "CONTRIBUTING.md").read_text().partition("## Words")[2]
    assert [word for words in vocabulary.REPLACED.values() for word in words.split(", ") if word not in guide] == []


def test_mypy_checks_new_scripts_and_no_tests():
    checked = lint.typed_scripts()
    assert "Scripts/gate/languages.py" in checked
    assert [file for file in checked if file.startswith("Tests/")] == []


def test_two_types_must_not_share_a_name():
    sources = {"a": "package final class Role {\n  struct Key {}\n}", "b": "struct Role {}\nenum Key {}"}
    (problem,) = layers.shared_names(sources | {"c": "private struct Role {}"})
    assert problem.startswith("b: a has a type Role")


def test_a_border_also_holds_through_other_modules(monkeypatch):
    assert list(layers.crossed_borders()) == []
    monkeypatch.setitem(layers.UNREACHABLE, "Backups", ("Leases",))
    assert list(layers.crossed_borders()) == ["Package.swift: Backups must not depend on Leases"]
