import JSONText
import Primitives
import Testing

@testable import Agent

@Suite struct FileVariablesTests {
  private static let environment: StringMap<String> = [
    "HOME": "/home/ada", "EMPTY": "", "STAGE": "prod", "TRICK": "vault:secret/prod#password",
  ]

  /// The value of `A`, and the warnings.
  private func read(_ texts: String...) throws -> (value: String?, warnings: [String]) {
    var files = FileVariables(environment: Self.environment, fields: [try VariableSource("FLAG=secret/prod#password")])
    let warnings = try texts.flatMap { try files.add(file: "a.env", text: $0) }
    var variables = ProgramVariables()
    variables.add(files)
    let values = try variables.resolve { (query) throws(ExecError) in
      guard query.path == "secret/prod" else { throw ExecError("no secret") }
      return ["password": "p${HOME}$w", "none": ""]
    }.values
    return (values["A"], warnings)
  }

  @Test(arguments: [
    ("A=${HOME}/x", "/home/ada/x"), ("HOME=own\nA=${HOME}", "own"), ("A=${HOME}\nHOME=own", "/home/ada"),
    ("A='${HOME}'", "${HOME}"), ("A=\"${NO:-a b}\"", "a b"), ("A=${EMPTY:-${NO:-${STAGE}}}", "prod"),
    ("A=${STAGE:-${NO}}", "prod"), ("A=${NO:-}", ""), ("A=${TRICK}", "vault:secret/prod#password"),
    ("P=vault:secret/${STAGE}#password\nA=pg://u:${P}@db", "pg://u:p${HOME}$w@db"),
    ("P=vault:secret/prod#password\nB=<$P>\nA=${B}", "<p${HOME}$w>"), ("A=${FLAG}.", "p${HOME}$w."),
    ("P=vault:secret/prod#none\nA=${P:-other}", "other"), ("A=${NO:-vault:secret/prod#password}", "p${HOME}$w"),
    ("A=https://example.com/docs#top", "https://example.com/docs#top"), ("A=vault:8200", "vault:8200"),
    ("A=\"#fff\"", "#fff"), ("A=pass#word", "pass#word"),
  ])
  func variablesAreInserted(text: String, value: String) throws {
    let result = try read(text)
    #expect(result.value == value && result.warnings.isEmpty)
  }

  @Test func aFileSeesEarlierFiles() throws { #expect(try read("STAGE=dev", "A=${STAGE}").value == "dev") }

  @Test(arguments: [
    "A=${NO}", "A=${NO:?}", "A=${NO:-x", "A=${}", "A=$(id)", "A=pg://vault:secret/prod#password",
    "A=vault:secret/${FLAG}#password", "A=x\n" + String(repeating: "A=${A}${A}\n", count: 30),
  ])
  func mistakesAreRefused(text: String) { #expect(throws: ExecError.self) { try read(text) } }

  @Test(arguments: [
    "secret/shop/db#password", "coffer:secret/shop#password", "bao:secret/shop#a", "VAULT:secret/shop#a",
    "Vault:secret/shop", "op://shop/db/password",
  ])
  func aNearMissOfAReferenceIsNamed(value: String) throws {
    let result = try read("\nA=" + value)
    #expect(result.value == value)
    #expect(
      result.warnings == ["a.env, line 2: A is passed as text. If it should refer to a secret, write vault:PATH#FIELD"])
  }
}
