internal import Files
internal import Glibc
internal import Primitives

/// Keeps the agent's current problems in a file. In a pod this is the termination log, which `kubectl describe` shows
/// after the agent has ended, and which the startup probe prints. The agent has no right to write Events.
final class ProblemFile: Sendable {
  enum Subject: Sendable, Equatable {
    case login
    case secret(SecretQuery)
    case template(Int)
  }

  /// Names the file. It must exist.
  static let variable = "COFFER_AGENT_PROBLEM_FILE"
  /// Kubernetes shows no more.
  private static let maxBytes = 4096

  private let path: String?
  private let problems = FiberMutex<[(subject: Subject, text: String)]>([])

  init(_ variables: StringMap<String>) { path = variables[Self.variable] }

  /// - Parameter text: without values of secrets; nil if the problem is over.
  /// - Parameter log: called for a new text before the file has it, because its reader may end the agent at once.
  func set(_ subject: Subject, _ text: String?, log: (String) -> Void = { _ in }) {
    problems.withLock { problems in
      guard problems.first(where: { $0.subject == subject })?.text != text else { return }
      text.map(log)
      problems.removeAll { $0.subject == subject }
      if let text { problems.append((subject, text)) }
      write(problems.map { $0.text + "\n" }.joined())
    }
  }

  /// Forgets the problems of all other secrets.
  func keepSecrets(_ isNeeded: (SecretQuery) -> Bool) {
    for case .secret(let query) in problems.withLock({ $0.map(\.subject) }) where !isNeeded(query) {
      set(.secret(query), nil)
    }
  }

  /// In place, because the file is a mount. The log has the same texts, so errors don't matter.
  private func write(_ text: String) {
    guard let path else { return }
    let file = try? OpenFile(path, flags: O_WRONLY | O_TRUNC | O_NONBLOCK | O_NOFOLLOW)
    try? file?.write(Array(text.utf8.prefix(Self.maxBytes)))
  }
}
