internal import JSONText
package import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// The ServiceAccount of stores that name none, and the namespaces that may log in with it.
package struct OwnIdentity: Sendable {
  /// A role of the server.
  struct Role {
    let address: String
    let namespace: String
    let mount: [String]
    let name: String

    init(address: String, namespace: String, mount: String, name: String) {
      self.address = ServerConnection(address: address).address
      self.namespace = namespace
      self.mount = LoginSettings.segments(ofMount: mount)
      self.name = name
    }

    /// Whether no server can tell the two apart.
    func isSurely(_ other: Role) -> Bool {
      address == other.address && namespace == other.namespace && mount == other.mount && name == other.name
    }

    /// Whether a server can take one for the other. Addresses and namespaces say nothing about that: a server has
    /// several addresses, and can ignore the namespace.
    func mayBe(_ other: Role) -> Bool {
      zip(mount, other.mount).allSatisfy { Self.mayBeEqual($0, $1) } && Self.mayBeEqual(name, other.name)
    }

    /// Servers trim names and fold their case. What they make of an empty name or of unusual characters is not known.
    private static func mayBeEqual(_ a: String, _ b: String) -> Bool {
      let names = [a, b].map { $0.trimmingWhitespace() }
      let isUnusual = names.contains { name in
        name.isEmpty || name.containsByte { $0 <= 0x20 || $0 >= 0x7F || "/\\%;?#".utf8.contains($0) }
      }
      return isUnusual || names[0].lowercased() == names[1].lowercased()
    }
  }

  package static let defaultAccount: String = "coffer-operator-stores"

  private let account: ObjectName?
  private let namespaces: [String]

  /// - Parameter namespaces: `*` admits all.
  package init(account: ObjectName? = nil, namespaces: [String] = ["*"]) {
    self.account = account
    self.namespaces = namespaces
  }

  func admits(_ namespace: String) -> Bool { namespaces.contains("*") || namespaces.contains(namespace) }

  /// The role with which the provider uses this identity for an object of the namespace; nil if it uses another one.
  /// - Parameter namespace: tells where the account of a reference is.
  func role(of provider: VaultProvider, _ namespace: (String?) -> String) -> Role? {
    func role(_ mount: String, _ name: String) -> Role {
      Role(address: provider.server, namespace: provider.loginNamespace, mount: mount, name: name)
    }
    switch provider.login {
    case .kubernetes(let mount, let name, .ownAccount): return role(mount, name)
    case .kubernetes(let mount, let name, .account(let named)), .jwt(let mount, let name, .account(let named, _)):
      return ObjectName(namespace: namespace(named.namespace), name: named.name) == account ? role(mount, name) : nil
    default: return nil
    }
  }

  /// The roles that ClusterSecretStores keep for the namespaces of their conditions.
  func reservations(_ attempt: Attempt) -> [(store: String, role: Role, conditions: [NamespaceCondition])] {
    attempt.objects(.clusterSecretStore, namespace: "").compactMap { store in
      let conditions = store.spec.objects("conditions").map(NamespaceCondition.init)
      guard !conditions.isEmpty, let fields = store.spec.object("provider")?.vaultProvider,
        let provider = try? VaultProvider(fields), let role = role(of: provider, { $0 ?? "" })
      else { return nil }
      return (store.name.name, role, conditions)
    }
  }

  /// What `coffer kubernetes check` says about a store that every namespace could imitate.
  package static func warning(about object: KubernetesObject) -> String? {
    guard object.apiVersion.contains("external-secrets.io/"), let spec = object.spec.object("provider"),
      let provider = try? VaultProvider(spec.vaultProvider ?? spec),
      case .kubernetes(_, let role, .ownAccount) = provider.login,
      !object.name.namespace.isEmpty || object.spec.objects("conditions").isEmpty
    else { return nil }
    return "logs in with the operator's own identity, so other namespaces can use the role \(role), too: "
      + "set serviceAccountRef, or limit them with the operator's flag -own-identity-namespaces"
  }
}
