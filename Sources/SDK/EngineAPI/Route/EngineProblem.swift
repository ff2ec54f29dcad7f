package import Primitives

/// A fault in a mount, such as a failed rotation or a broken connection, for the server's list of problems.
package struct EngineProblem: Sendable, Equatable {
  /// The kind of problem. The raw values are stored and appear in event types, so they must not change.
  package enum Kind: String, Sendable, CaseIterable {
    case rotation = "failed"
    case connection
    /// A probe fails, but no real request has.
    case probe
    case unverified = "unproven"
    case leftover, conflict
    /// The other system refuses a credential that a restore has brought back.
    case outdated
    /// A restored credential could not be tried yet.
    case unchecked
    /// The other system has refused a credential in the daily check.
    case refused
    /// The other system works, but does not tell whether a credential is right.
    case inconclusive
    /// An account without a lease could not be deleted.
    case unleased
    /// A revocation could not end the sessions of its user.
    case sessions
    /// A role can no longer issue credentials, although its system works.
    case role
    /// A credential that the mount uses itself expires soon.
    case expiring
    /// The mount's plugin cannot be started, has crashed or hangs.
    case plugin
    /// A plugin has revoked secrets without all the data that it had stored for that.
    case unconfirmed
    /// A request to a plugin has ended without a known result.
    case interrupted
    /// A stored setting restricts nothing, because of another one.
    case contradiction
    /// The mount has more problems than it lists.
    case omitted
  }

  /// How long before its end a stored credential becomes a problem.
  private static let warningTime: TimeSpan = .hours(21 * 24)

  package let kind: Kind
  /// The name of the role, account or connection that has the problem.
  package let name: String
  package let error: String
  /// Whether the failure of another system, which is a problem of its own, may have caused this one.
  package var isConsequence: Bool = false

  package init(_ kind: Kind, of name: String, error: String) {
    self.kind = kind
    self.name = name
    self.error = error
  }

  /// Warns ahead of the end of the credential in this field of the mount's configuration.
  package static func expiring(_ field: String, at end: Timestamp?, now: Timestamp) -> [EngineProblem] {
    guard let end, end - now < warningTime else { return [] }
    return [EngineProblem(.expiring, of: "config/" + field, error: "it is valid until \(end.rfc3339)")]
  }
}
