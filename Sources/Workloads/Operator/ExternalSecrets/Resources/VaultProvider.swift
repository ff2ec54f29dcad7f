internal import JSONText
package import Primitives
package import Reconciliation

/// `spec.provider.vault` of a store, and `spec.provider` of a generator: a server and how to log in to it.
package struct VaultProvider: Sendable, Equatable {
  package enum EngineVersion: String, Sendable, CaseIterable { case v1, v2 }

  package let server: String
  /// The path of the KV engine. Without it, keys begin with that path.
  package let path: String?
  package let version: EngineVersion
  package let namespace: String
  /// For the login only.
  package let loginNamespace: String
  /// Certificates in PEM, in base64.
  package let authority: String?
  package let authoritySource: AuthoritySource?
  package let clientCertificate: KeyReference?
  package let clientKey: KeyReference?
  package let headers: StringMap<String>
  /// Requests that would find an outdated standby go to the active node.
  package let forwardsInconsistent: Bool
  package let requiresCheckAndSet: Bool
  package let login: StoreLogin

  /// A Secret or ConfigMap with the certificates of the server's authority.
  package struct AuthoritySource: Sendable, Equatable {
    package enum Kind: String, Sendable, CaseIterable { case secret = "Secret", configMap = "ConfigMap" }
    package let kind: Kind
    package let entry: KeyReference
  }

  init(_ fields: JSONObject) throws(SyncFailure) {
    guard let server = fields.text("server") else { throw SyncFailure("the store needs provider.vault.server") }
    self.server = server
    path = fields.text("path")
    version = try fields.choice("version", default: .v2)
    namespace = fields.text("namespace") ?? ""
    let auth = fields.object("auth") ?? [:]
    // An empty text means the root namespace.
    loginNamespace = auth["namespace"]?.stringValue ?? namespace
    authority = fields.text("caBundle")
    if let source = fields.object("caProvider"), let entry = KeyReference(source) {
      authoritySource = AuthoritySource(kind: try source.choice("type", default: .secret), entry: entry)
    } else {
      authoritySource = nil
    }
    let tls = fields.object("tls") ?? [:]
    clientCertificate = KeyReference(tls.object("certSecretRef"), defaultKey: "tls.crt")
    clientKey = KeyReference(tls.object("keySecretRef"), defaultKey: "tls.key")
    headers = fields.textMap("headers")
    forwardsInconsistent = fields.flag("forwardInconsistent") && fields.flag("readYourWrites")
    requiresCheckAndSet = fields.object("checkAndSet")?.flag("required") ?? false
    login = try StoreLogin(auth)
  }

  /// Nil for a login with a token or a password.
  package var role: LoginRole? {
    switch login {
    case .kubernetes(let path, let role, _), .jwt(let path, let role, _), .certificate(let path, let role, _, _):
      LoginRole(role, mount: path, namespace: loginNamespace)
    case .appRole(let path, _, _): LoginRole("", mount: path, namespace: loginNamespace)
    case .token, .password: nil
    }
  }

  /// The role, if the login is with the ServiceAccount that the operator has for stores.
  package var ownIdentityRole: LoginRole? {
    switch login {
    case .kubernetes(_, _, .ownAccount): role
    case .kubernetes(_, _, .account(let account)), .jwt(_, _, .account(let account, _)):
      account.name == OwnIdentity.defaultAccount ? role : nil
    default: nil
    }
  }

  /// Whether a reference names no namespace. In a ClusterSecretStore it then means that of whoever uses the store.
  package var dependsOnUser: Bool {
    ([authoritySource?.entry, clientCertificate, clientKey].compactMap(\.self).map(\.namespace) + login.namespaces)
      .contains { $0 == nil }
  }
}
