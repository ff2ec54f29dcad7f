internal import Cryptography
internal import JSONText
package import KubernetesClient
package import Primitives

/// How to reach a server.
package struct ServerConnection: Sendable, Equatable {
  /// With scheme and port, without a slash at the end.
  package var address: String
  /// PEM certificates; empty for the system's.
  package var authorities = ""
  /// A file with PEM certificates in the operator's own file system.
  package var authorityFile = ""
  package var serverName = ""
  package var skipsVerification = false
  /// The client's certificate and key, from a Secret.
  package var clientCertificate: Credential?
  package var headers: StringMap<String> = [:]
  /// For one request; nil for the default.
  package var timeout: TimeSpan?
  /// Only those who install the operator can change these settings.
  package var isOfInstallation = false
  /// `authorities` are those of the operator's own server, so no tenant has chosen them.
  package var hasOwnServersAuthority: Bool = false

  package init(address: String) {
    var address = address
    while address.hasSuffix("/") { address.removeLast() }
    self.address = address
  }
}

/// Where the operator gets the secret of a login. The uid tells an account or Secret from a later one with its name.
package enum Credential: Sendable, Equatable {
  case account(ObjectName, uid: String, audiences: [String], lifetime: TimeSpan)
  /// A key of a Secret. The digest makes another value a new login.
  case secret(ObjectName, key: String, uid: String, digest: String)
  /// The ServiceAccount of stores that name none.
  case operatorAccount

  /// - Parameter companion: a further key that the login uses.
  package init(_ secret: KubernetesObject, key: String, companion: String? = nil) {
    let values: [String] = [key, companion].compactMap { $0.flatMap { secret["data"]?[$0]?.stringValue } }
    let digest = HashFunction.sha256.digest(of: Array(CompoundKey.of([secret.uid] + values).utf8))
    self = .secret(secret.name, key: key, uid: secret.uid, digest: Hex.encode(digest))
  }
}

/// Everything that two resources must have in common to share a login.
package struct LoginSettings: Sendable, Equatable {
  package enum Method: Sendable, Equatable {
    /// Auth methods that take a role and a JWT: kubernetes and jwt.
    case jwt(role: String, Credential)
    case appRole(roleID: String, secretID: Credential?)
    case userpass(username: String, password: Credential)
    case ldap(username: String, password: Credential)
    /// The client's certificate of the connection.
    case certificate(role: String)
    /// A token that somebody else made. It is renewed, and never revoked.
    case token(Credential)
  }

  package var connection: ServerConnection
  /// The namespace of the server in which the auth method is mounted.
  package var namespace = ""
  package var mount: String
  package var method: Method
  /// Sent with the login only.
  package var headers: StringMap<String> = [:]
  /// False if the token must not be kept in a Secret without encryption.
  package var mayBeStored = true

  package init(connection: ServerConnection, mount: String, method: Method) {
    self.connection = connection
    self.mount = mount
    self.method = method
  }

  /// The path of an auth method below `auth/`. `kubernetes`, `auth/kubernetes` and `/auth/kubernetes/` are the same.
  package static func segments(ofMount mount: String) -> [String] {
    let segments = mount.split(separator: "/").map(String.init)
    return segments.count > 1 && segments[0] == "auth" ? Array(segments.dropFirst()) : segments
  }

  /// Without `auth/`.
  package var mountPath: String { Self.segments(ofMount: mount).joined(separator: "/") }

  /// Where the ServiceAccount or Secret of the login is. Nil for the operator's own identity.
  var credentialNamespace: String? {
    let credential: Credential? =
      switch method {
      case .jwt(_, let credential), .userpass(_, let credential), .ldap(_, let credential), .token(let credential):
        credential
      case .appRole(_, let credential): credential
      case .certificate: connection.clientCertificate
      }
    switch credential {
    case .account(let name, _, _, _), .secret(let name, _, _, _): return name.namespace
    case .operatorAccount, nil: return nil
    }
  }

  /// Like `id`, but without the settings that only say how the server is reached. Logins with the same identity have
  /// the same rights, so one can go on with the token of the other.
  package var identity: String {
    var plain = self
    plain.connection = ServerConnection(address: connection.address)
    plain.connection.clientCertificate = connection.clientCertificate
    plain.connection.headers = connection.headers
    return plain.id
  }

  /// A digest that identifies the login in the status of resources, without telling the settings.
  package var id: String {
    var fields: [String] = [
      connection.address, connection.authorities, connection.authorityFile, connection.serverName,
      String(connection.skipsVerification), Self.text(connection.clientCertificate), namespace, mount,
      connection.timeout?.goDescription ?? "",
    ]
    for map in [connection.headers, headers] {
      fields += map.sorted { $0.key < $1.key }.flatMap { [Self.word($0.key), $0.value] } + ["end"]
    }
    switch method {
    case .jwt(let role, let credential): fields += ["jwt", role, Self.text(credential)]
    case .appRole(let role, let credential): fields += ["approle", role, Self.text(credential)]
    case .userpass(let name, let credential): fields += ["userpass", name, Self.text(credential)]
    case .ldap(let name, let credential): fields += ["ldap", name, Self.text(credential)]
    case .certificate(let role): fields += ["cert", role]
    case .token(let credential): fields += ["token", Self.text(credential)]
    }
    return Hex.encode(HashFunction.sha256.digest(of: Array(CompoundKey.of(fields).utf8)).prefix(16))
  }

  /// Encodes a text that could be taken for a separator. Others stay as they are, because stored tokens and the status
  /// of resources have ids.
  private static func word(_ text: String) -> String {
    let isPlain = !text.isEmpty && text != "end" && !text.hasPrefix("%") && !text.contains(" ")
    return isPlain ? text : "%" + Hex.encode(Array(text.utf8))
  }

  private static func text(_ credential: Credential?) -> String {
    switch credential {
    case nil: ""
    case .account(let name, let uid, let audiences, let lifetime):
      "account \(name) \(uid) \(audiences.map(word).joined(separator: " ")) \(lifetime.goDescription)"
    case .secret(let name, let key, let uid, let digest): "secret \(name) \(word(key)) \(uid) \(digest)"
    case .operatorAccount: "operator"
    }
  }
}
