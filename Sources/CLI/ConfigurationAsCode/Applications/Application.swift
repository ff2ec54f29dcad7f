internal import FieldCopies
internal import HCL
internal import JSONText
internal import Primitives

/// An application as files declare it.
package struct Application: Sendable {
  /// What its paths, policies, roles and manifests are named after: its `slug`, or else its `label`.
  package let name: String
  /// The name of its block.
  package let label: String
  package let position: FilePosition
  var namespaces: [String]
  var serviceAccounts: [String]
  /// For the pipeline role; empty for none.
  var repository = ""
  /// Nil for `main`.
  var branch: String?
  var environment = ""
  /// The database connection; empty for none.
  var database = ""
  /// For its database logins; nil for the default.
  var databaseTTL: TimeSpan?
  var databaseMaxTTL: TimeSpan?
  /// Applications whose PostgreSQL roles the database users get.
  var grants: [String] = []
  /// Whether the first login that is granted the application's PostgreSQL role creates it.
  var createsRole = false
  /// Applications that can have this one's PostgreSQL role in `grants`.
  var sharesRoleWith: [String] = []
  /// Paths of other applications, as `APP/NAME`.
  var reads: [String] = []
  var shares: [(name: String, with: [String])] = []
  /// Those of the secret at `kv_path`.
  var values: SecretValues = SecretValues()
  /// Further secrets and folders of its own, by their paths in the KV engine.
  var secrets: [(path: String, values: SecretValues)] = []
  var folders: [String] = []
  var rotations: [DeclaredRotation] = []
  var certificates: [ApplicationCertificate] = []
  var staticRoles: [ApplicationStaticRole] = []
  var transitKeys: [ApplicationTransitKey] = []
  /// What its pods get beside its own policy.
  var policies: [String] = []

  var loginLifetime: (ttl: TimeSpan, max: TimeSpan) {
    let longest = databaseMaxTTL ?? max(.hours(24), databaseTTL ?? .zero)
    return (databaseTTL ?? min(.hours(1), longest), longest)
  }

  /// Whether its database users get roles of other applications.
  var getsSharedRoles: Bool { grants.contains { $0 != name } }

  init(_ name: String, label: String, at position: FilePosition) {
    self.name = name
    self.label = label
    self.position = position
    namespaces = [name]
    serviceAccounts = [name]
  }

  /// Lets its fields name applications by `name`, where the files may have a `label`.
  /// - Parameter names: by labels.
  mutating func resolveLabels(_ names: StringMap<String>) {
    func resolved(_ label: String) -> String { names[label] ?? label }
    grants = grants.map(resolved)
    sharesRoleWith = sharesRoleWith.map(resolved)
    shares = shares.map { ($0.name, $0.with.map(resolved)) }
    reads = reads.map { path in
      guard case (let owner, let secret?) = path.cut(at: "/") else { return path }
      return "\(resolved(String(owner)))/\(secret)"
    }
  }
}

/// The values that are declared for one secret.
struct SecretValues: Sendable {
  var generated: [GeneratedValue] = []
  var entered: [EnteredValue] = []
  var copies: [(key: String, source: FieldAddress)] = []

  var keys: [String] { generated.map(\.key) + entered.map(\.key) + copies.map(\.key) }
}

/// A value that is created once.
package struct GeneratedValue: Sendable, Equatable {
  package enum Format: String, Sendable {
    case password, hex, base64, uuid
  }
  package let key: String
  package let format: Format
  /// Characters of a password, and bytes of a key.
  package let length: Int
}

/// A value that a person has to enter.
package struct EnteredValue: Sendable, Equatable {
  package enum Kind: String, Sendable {
    case text, number, port, url, email, hostname, boolean, json
  }
  package let key: String
  package let description: String
  package let kind: Kind
}
