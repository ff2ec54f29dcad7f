internal import Primitives

/// A fault in a mount, such as a failed rotation or a broken connection, for the server's list of problems.
package struct EngineProblem: Sendable, Equatable {
  /// The kind of problem. The raw values are stored and appear in event types, so they must not change.
  package enum Kind: String, Sendable, CaseIterable {
    case rotation = "failed"
    case connection
    case unverified = "unproven"
    case leftover, conflict
    /// The other system refuses a credential that a restore has brought back.
    case outdated
    /// A restored credential could not be tried yet.
    case unchecked
    /// The other system has refused a credential in the daily check.
    case refused
  }

  package let kind: Kind
  /// The name of the role, account or connection that has the problem.
  package let name: String
  package let error: String

  package init(_ kind: Kind, of name: String, error: String) {
    self.kind = kind
    self.name = name
    self.error = error
  }
}
