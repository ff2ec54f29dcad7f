internal import Files
internal import Glibc
internal import Primitives

/// Keeps the agent's current problems in a file. In a pod this is the termination log, which `kubectl describe` shows
/// after the agent has ended, and which the startup probe prints. The agent has no right to write Events.
final class ProblemFile: Sendable {
  enum Subject: Sendable, Hashable {
    case login
    case secret(SecretQuery)
    case template(Int)
  }

  /// Names the file. It must exist.
  static let variable = "COFFER_AGENT_PROBLEM_FILE"
  /// Kubernetes shows no more.
  private static let maxBytes = 4096
  /// So many fill the file.
  private static let maxShown = 100

  private let path: String?
  private let problems = FiberMutex<(all: [Subject: (place: Int, text: String)], changes: Int)>(([:], 0))

  init(_ variables: StringMap<String>) { path = variables[Self.variable] }

  /// - Parameter text: without values of secrets; nil if the problem is over.
  /// - Parameter log: called for a new text before the file has it, because its reader may end the agent at once.
  func set(_ subject: Subject, _ text: String?, log: (String) -> Void = { _ in }) {
    problems.withLock { problems in
      guard problems.all[subject]?.text != text else { return }
      text.map(log)
      problems.changes += 1
      let place = problems.changes
      problems.all[subject] = text.map { (place, $0) }
      write(problems.all.values.prefix(Self.maxShown).sorted { $0.place < $1.place }.map { $0.text + "\n" }.joined())
    }
  }

  /// In place, because the file is a mount. The log has the same texts, so errors don't matter.
  private func write(_ text: String) {
    guard let path else { return }
    let file = try? OpenFile(path, flags: O_WRONLY | O_TRUNC | O_NONBLOCK | O_NOFOLLOW)
    try? file?.write(Array(text.utf8.prefix(Self.maxBytes)))
  }
}
