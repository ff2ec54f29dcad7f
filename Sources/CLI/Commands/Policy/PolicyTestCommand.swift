internal import AccessPolicy
internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct PolicyTestCommand: Command {
  let words = ["policy", "test"]
  let synopsis = "Test policies with the cases in a file"
  let usage = "FILE"
  let details = """
    The file contains policies, or the names of policy files next to it, and cases that say what
    should be allowed or denied. The format is HCL, YAML (.yaml, .yml) or JSON (.json);
    docs/concepts/policies.md describes it. No server is needed. With -server, the command reads policies
    that are not in the file from the server.

        policy "team" { file = "team.hcl" }
        case "the team reads its secrets" {
          policies  = ["team", "default"]
          operation = "read"
          path      = "secret/data/team/db"
          expect    = "allow"
        }

        $ coffer policy test team_test.hcl

    "expect" is allow, deny or approval. "namespace" sets the namespace of a case's requests, and
    "a/b/:dev" names the policy dev of the namespace a/b.

    The exit status is 0 if all cases pass, 2 if one fails, and 1 if the file cannot be used.

    Paths and parameters are compared as written, so 3600 differs from 1h. The policy "default" is that
    of a new server. Paths that need no token are always allowed, but a login is recognized only if its
    mount has one segment. YAML can use anchors, aliases and <<. Unknown tags, multiple documents,
    duplicate keys and unquoted yes, no, on and off are errors.

    A case has these keys:

    - policies: policy names; required.
    - operation, operations: read, list, scan, create, update, patch, delete.
    - path, paths: paths without /v1/; required.
    - namespace: of the requests. a/b/:dev names the policy dev of the namespace a/b, also in policy
    blocks.
    - expect: allow, deny or approval, for all operations on all paths.
    - capabilities: the exact capabilities, as coffer token capabilities shows them.
    - parameters, wrap_ttl: the request's body or query, and the requested wrapping.
    - sudo: whether the path needs sudo; the server's own paths are known.
    - entity: values for templates: id, name, metadata, aliases by mount accessor, groups.
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client, .format]
  private let server = Flag<Bool>("server", "Read policies that are not in the file from the server.")
  var flags: [any AnyFlag] { [server] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let path = call.environment.expanded(call.argument(0))
    let bytes: [UInt8]
    do throws(FileError) { bytes = try call.environment.files.read(path).get() } catch {
      throw .local("Error reading cases: \(error)")
    }
    let file: PolicyCaseFile
    do throws(PolicyCaseFile.FormatError) { file = try PolicyCaseFile(bytes, path: path) } catch {
      throw .local("Error reading cases from \(call.argument(0)): \(error)")
    }
    var sources = PolicySources(client: call[server] ? try call.client() : nil)
    for (name, text) in file.policies {
      switch text {
      case .inline(let text): try sources.add(name, text: text, from: call.argument(0))
      case .file(let named): try sources.add(name, file: Self.resolve(path, call.environment.expanded(named)), call)
      }
    }
    var results: [CaseResult] = []
    for testCase in file.cases { results += try Self.results(testCase, &sources, call) }
    Self.report(results, output)
    if results.contains(where: { !$0.passed }) { throw CommandFailure(status: 2) }
  }

  /// Policy files in a test file are relative to its folder.
  private static func resolve(_ testFile: String, _ path: String) -> String {
    guard !path.hasPrefix("/"), let slash = testFile.lastIndex(of: "/") else { return path }
    return String(testFile[...slash]) + path
  }

  private static func results(
    _ testCase: PolicyCaseFile.Case, _ sources: inout PolicySources, _ call: Invocation
  ) throws(CommandFailure) -> [CaseResult] {
    // As for a token of the top namespace, to which groups of each namespace give their policies.
    let (set, unknown): (PolicySet, PolicyName?) = try sources.set(
      testCase.policies, home: "", target: testCase.namespace, subject: testCase.subject, call)
    if let unknown {
      throw .local(
        "Error in \"\(testCase.name)\": the policy \"\(unknown.qualified)\" is not in the file. "
          + "Use -server to read it from the server")
    }
    return CaseResult.all(testCase, set)
  }

  private static func report(_ results: [CaseResult], _ output: Output) {
    let failed = results.count { !$0.passed }
    if !output.isTable {
      return output.structured([
        "passed": .int(results.count - failed), "failed": .int(failed), "checks": .array(results.map(\.json)),
      ])
    }
    for result in results {
      output.line("\(result.passed ? "ok  " : "FAIL")  \(result.name): \(result.question)")
      if result.passed { continue }
      let note = result.note.isEmpty ? "" : ": \(result.note)"
      output.line("      expected \(result.expected), got \(result.found)\(note)")
      for line in result.explanation.map({ ExplanationText.lines($0.json) }) ?? [] {
        for part in line.split(separator: "\n", omittingEmptySubsequences: false) {
          output.line(part.isEmpty ? "" : "      \(part)")
        }
      }
    }
    output.line("\(results.count) check\(results.count == 1 ? "" : "s"), \(failed) failed")
  }
}

/// The result of one check of a case.
struct CaseResult {
  let name: String
  let question: String
  let passed: Bool
  let expected: String
  let found: String
  /// Why the policies do not apply. Empty if they decided.
  var note = ""
  /// Nil for a check of capabilities.
  let explanation: Explanation?

  static func all(_ testCase: PolicyCaseFile.Case, _ set: PolicySet) -> [CaseResult] {
    var results: [CaseResult] = []
    for path in testCase.paths {
      if let expected = testCase.expected {
        for operation in testCase.operations {
          results.append(decision(testCase, operation, path, expected: expected, set))
        }
      }
      if let capabilities = testCase.capabilities {
        let found = set.capabilities(path)
        results.append(
          CaseResult(
            name: testCase.name, question: "capabilities of \(set.target)\(path)",
            passed: found == capabilities.sorted(),
            expected: "[\(capabilities.sorted().joined(separator: ", "))]",
            found: "[\(found.joined(separator: ", "))]", explanation: nil))
      }
    }
    return results
  }

  private static func decision(
    _ testCase: PolicyCaseFile.Case, _ operation: AccessOperation, _ path: String, expected: Verdict, _ set: PolicySet
  ) -> CaseResult {
    let rights = RouteAccess.of(operation, path: path)
    if rights == .open {
      return CaseResult(
        name: testCase.name, question: "\(operation.rawValue) \(set.target)\(path)", passed: expected == .allow,
        expected: expected.rawValue, found: "allow", note: RouteAccess.openReason, explanation: nil)
    }
    let explanation = set.explain(
      AccessRequest(
        operation, path: path, parameters: testCase.parameters, wrapTTL: testCase.wrapTTL,
        needsSudo: testCase.needsSudo ?? (rights == .policies(needsSudo: true))))
    let found: Verdict = explanation.isAllowed ? .allow : explanation.needsApproval ? .approval : .deny
    return CaseResult(
      name: testCase.name, question: "\(operation.rawValue) \(set.target)\(path)", passed: found == expected,
      expected: expected.rawValue, found: found.rawValue, explanation: explanation)
  }

  var json: JSONValue {
    var out: JSONObject = [
      "name": .string(name), "question": .string(question), "ok": .bool(passed), "expected": .string(expected),
      "found": .string(found),
    ]
    if !note.isEmpty { out["note"] = .string(note) }
    if !passed, let explanation { out["explanation"] = .object(explanation.json) }
    return .object(out)
  }
}
