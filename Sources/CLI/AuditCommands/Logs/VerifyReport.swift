internal import AuditAPI
internal import AuditChain
internal import CommandFramework
internal import JSONText
internal import Primitives

/// What `audit verify` prints.
struct VerifyReport {
  /// Further findings are only counted: a log that a program modified can have very many.
  private static let maxShown = 100

  /// The log of one node.
  private struct Log {
    let files: [String]
    var entries = 0
    var first: Int64 = 0
    var head: AuditChainHead?
  }

  private let output: Output
  private var logs: [Log] = []
  private var shown: [JSONValue] = []
  private var problems = 0
  private var unfinished = 0

  init(output: Output) { self.output = output }

  /// The next findings are about these files.
  mutating func begin(_ files: [String]) { logs.append(Log(files: files)) }

  mutating func end(_ verifier: ChainVerifier) {
    let last = logs.count - 1
    logs[last].entries = verifier.entries
    logs[last].first = verifier.first
    logs[last].head = verifier.head
  }

  /// 0 for an intact log, 2 for a changed log, 3 if only the last line is incomplete.
  var status: Int32 { problems > 0 ? 2 : unfinished > 0 ? 3 : 0 }

  mutating func add(_ findings: [ChainVerifier.Finding]) {
    for finding in findings {
      if finding.kind == .unfinished { unfinished += 1 } else if !finding.kind.isRemark { problems += 1 }
      if shown.count == Self.maxShown { continue }
      let files = logs.last?.files ?? []
      let file = files.indices.contains(finding.file) ? files[finding.file] : ""
      let object: JSONObject = [
        "file": .string(file), "kind": .string(finding.kind.rawValue), "line": .int(finding.line),
        "message": .string(finding.message),
      ]
      shown.append(.object(object))
      if output.isTable {
        let location = finding.line > 0 ? "\(file):\(finding.line): " : file.isEmpty ? "" : "\(file): "
        output.line(location + finding.message)
      }
    }
  }

  /// Entries that none of several logs contains.
  mutating func addMissing(_ anchors: [Int64]) {
    add(
      anchors.map {
        ChainVerifier.Finding(
          kind: .anchor, file: -1, line: 0, message: "entry \($0) of the given digest is missing in all logs")
      })
  }

  mutating func addWrongCount(of found: Int, expected: Int64) {
    let reason =
      found < expected
      ? "the log of a node is missing" : "the log of a node has a second beginning, which does not continue the first"
    let message = "the files contain \(found) separate logs instead of \(expected): \(reason)"
    add([ChainVerifier.Finding(kind: found < expected ? .missing : .restarted, file: -1, line: 0, message: message)])
  }

  func finish() {
    let result = problems > 0 ? "altered" : unfinished > 0 ? "unfinished" : "whole"
    let entries = logs.reduce(0) { $0 + $1.entries }
    if !output.isTable {
      var report: JSONObject = [
        "verdict": .string(result), "files": .strings(logs.flatMap(\.files)), "entries": .int(entries),
        "findings": .array(shown), "faults": .int(problems),
      ]
      if logs.count == 1, let log = logs.first {
        for member in Self.end(of: log).members { report[member.name] = member.value }
      } else {
        report["logs"] = .array(
          logs.map { log in
            var object = Self.end(of: log)
            object["files"] = .strings(log.files)
            object["entries"] = .int(log.entries)
            return .object(object)
          })
      }
      return output.structured(.object(report))
    }
    if problems > Self.maxShown { output.line("… and more: \(problems) in total") }
    let isOne = logs.count == 1
    switch result {
    case "altered": output.line(isOne ? "The log was CHANGED." : "The logs were CHANGED.")
    case "unfinished":
      output.line(
        isOne
          ? "The log is intact except for its last line, which is incomplete."
          : "The logs are intact except for last lines, which are incomplete.")
    default: output.line(isOne ? "The log is intact: \(entries) entries." : "All logs are intact: \(entries) entries.")
    }
    for log in logs {
      guard let head = log.head else { continue }
      let name = isOne ? "" : " in \(log.files.last ?? "")"
      output.line("Newest entry\(name): \(head.sequence):\(head.hash)")
    }
  }

  private static func end(of log: Log) -> JSONObject {
    guard let head = log.head else { return [:] }
    return [
      "first": .int(log.first),
      "head": ["id": .string(head.id), "seq": .int(head.sequence), "hash": .string(head.hash)],
    ]
  }
}
