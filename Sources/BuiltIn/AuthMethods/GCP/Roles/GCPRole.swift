internal import EngineAPI
internal import Primitives
internal import TokenParameters

/// The stored record of a role: which service accounts or machines can log in, and what tokens they get.
struct GCPRole: Sendable {
  static let folder: String = "role/"
  static let defaultExpiration = TimeSpan.minutes(15)

  enum Kind: String, Choice {
    /// Service accounts log in.
    case iam
    /// Machines of Compute Engine log in.
    case gce
  }

  /// Identifies the entity. Empty until the role is stored.
  var id: String = ""
  var kind: Kind = .iam
  /// Email addresses and IDs, or only `*` for all accounts of the projects.
  var accounts: [String] = []
  var projects: [String] = []
  /// How long a client's own token may still be valid.
  var maximumExpiration = defaultExpiration
  /// Whether a service account can also log in with the token that Google gives to its machines.
  var allowsInference = true
  var addsGroupAliases = false
  var machines = MachineBounds()
  var token = TokenParameters()

  // MARK: Logins

  func admits(project: String?) -> Bool { projects.isEmpty || project.map { projects.contains($0) } ?? false }

  /// Whether the role admits all accounts of its projects. Without projects, `*` would mean all customers of Google.
  var admitsAllAccounts: Bool { accounts == ["*"] && !projects.isEmpty }

  /// Whether it names an account by its ID, which the account's own tokens do not contain.
  var namesAccountIDs: Bool { accounts.contains(where: Self.isAccountID) }

  static func isAccountID(_ text: String) -> Bool {
    (1...32).contains(text.utf8.count) && text.utf8.allSatisfy { (0x30...0x39).contains($0) }
  }
}
