internal import Client
internal import CommandFramework
internal import Primitives

/// The descendants whose contents a command cannot read. It goes on without them, so that one tenant cannot hold up
/// all others.
struct SkippedNamespaces {
  private var skipped: [(path: String, reason: String)] = []

  /// Nil if there are none.
  var list: String? { skipped.isEmpty ? nil : skipped.map { "\($0.path) (\($0.reason))" }.joined(separator: ", ") }

  /// Also true below a skipped namespace.
  func contains(_ path: String) -> Bool { skipped.contains { path.hasPrefix($0.path) } }

  mutating func add(locked path: String) { skipped.append((path, "locked")) }

  /// - Throws: the error, unless the server has refused a request to a descendant, or left it pending for approval.
  mutating func add(_ path: String, after error: APIError) throws(APIError) {
    let isPending: Bool = if case .needsApproval = error { true } else { false }
    guard !path.isEmpty, error.isFromServer || isPending else { throw error }
    skipped.append((path, PlainText.oneLine(error.summary)))
  }
}
