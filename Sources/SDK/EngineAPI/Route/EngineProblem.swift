internal import Primitives

/// Something of a mount that does not work, for the server's list of problems.
package struct EngineProblem: Sendable, Equatable {
  /// The raw values are stored, and are in the types of events.
  package enum Kind: String, Sendable, CaseIterable {
    case rotation = "failed"
    case connection
    case unverified = "unproven"
    case leftover, conflict
  }

  package let kind: Kind
  /// Of the role, account or connection.
  package let name: String
  package let error: String

  package init(_ kind: Kind, of name: String, error: String) {
    self.kind = kind
    self.name = name
    self.error = error
  }
}
