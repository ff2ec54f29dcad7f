internal import EngineAPI
internal import Primitives
internal import TokenParameters

/// The stored record of a role: which users, roles or machines of AWS can log in, and what tokens they get.
struct AWSRole: Sendable {
  static let folder: String = "role/"
  /// The only `inferred_entity_type`.
  static let inferredType = "ec2_instance"

  enum Kind: String, Choice {
    /// Users and roles log in.
    case iam
    /// Machines log in.
    case ec2
  }

  /// Identifies the entity by default. Empty until the role is stored.
  var id: String = ""
  var kind: Kind = .iam
  /// An asterisk at the end matches any characters.
  var principalARNs: [String] = []
  /// The IDs of those ARNs, if `resolvesIDs`. Then the ARNs alone do not count.
  var principalIDs: [String] = []
  var resolvesIDs = true
  var accounts: [String] = []
  /// The region of the machine whose ID is the name of the session. Empty if a role of AWS need not be a machine's.
  var inferredRegion = ""
  var machines: NamedLists<MachineBound> = NamedLists()
  var reauthentication = Reauthentication()
  /// The tag of machines that restricts their tokens further. Nil if tags do not count.
  var tag: TagSettings?
  var token = TokenParameters()

  /// How often a machine can log in.
  struct Reauthentication: Sendable, Equatable {
    /// Only once.
    var isDisallowed = false
    /// Without its nonce after it was stopped and started, which moves it to another host.
    var allowsMigration = false
  }

  // MARK: Logins

  func admits(account: String) -> Bool { accounts.isEmpty || accounts.contains(account) }

  func binds(id: String, arn: String) -> Bool {
    resolvesIDs ? principalIDs.contains(id) : principalARNs.contains(arn)
  }

  /// Spares requests to IAM for principals of other accounts.
  func hasWildcard(forAccount account: String) -> Bool {
    principalARNs.contains { arn in
      guard arn.hasSuffix("*") else { return false }
      let parts = arn.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
      return parts.count < 6 || String(decoding: parts[4], as: UTF8.self) == account
    }
  }

  func matchesWildcard(_ arn: String) -> Bool {
    principalARNs.contains { $0.hasSuffix("*") && arn.hasPrefix(String($0.dropLast())) }
  }
}
