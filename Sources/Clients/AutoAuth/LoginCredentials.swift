package import JSONText
internal import Primitives
package import SecretMemory

/// What a program authenticates with, for each auth method. Where it comes from (a file, a variable, a request to
/// Kubernetes) is the caller's concern.
package enum LoginCredentials: Sendable, Equatable {
  case appRole(roleID: String, secretID: SecretBytes?)
  /// The client certificate goes with the connection. Without a name, the server tries all roles.
  case certificate(role: String?)
  case jwt(role: String, token: SecretBytes)
  case kubernetes(role: String, serviceAccountToken: SecretBytes)
  case ldap(username: String, password: SecretBytes)
  case userpass(username: String, password: SecretBytes)

  /// The auth method's name, which is also the path where it is mounted by default.
  package var method: String {
    switch self {
    case .appRole: "approle"
    case .certificate: "cert"
    case .jwt: "jwt"
    case .kubernetes: "kubernetes"
    case .ldap: "ldap"
    case .userpass: "userpass"
    }
  }

  /// The request that exchanges the credentials for a token.
  /// - Parameter mount: where the auth method is mounted, with or without `auth/`. Nil for its default path.
  package func request(mount: String? = nil) -> LoginRequest {
    let mount = Self.mountPath(mount ?? method)
    switch self {
    case .appRole(let roleID, let secretID):
      var body: JSONObject = ["role_id": .string(roleID)]
      if let secretID { body["secret_id"] = .string(secretID.text) }
      return LoginRequest(path: "\(mount)/login", body: body)
    case .certificate(let role):
      return LoginRequest(path: "\(mount)/login", body: role.map { ["name": .string($0)] } ?? [:])
    case .jwt(let role, let token), .kubernetes(let role, let token):
      return LoginRequest(path: "\(mount)/login", body: ["role": .string(role), "jwt": .string(token.text)])
    case .ldap(let username, let password), .userpass(let username, let password):
      return LoginRequest(path: "\(mount)/login/\(username)", body: ["password": .string(password.text)])
    }
  }

  /// The same for the agent's `mount_path`, which can begin with a namespace: `team/auth/approle`.
  package func request(mountPath path: String?) -> LoginRequest {
    let segments = path?.split(separator: "/") ?? []
    guard let start = segments.dropLast().firstIndex(of: "auth") else { return request(mount: path) }
    let inner = request(mount: segments[start...].joined(separator: "/"))
    return LoginRequest(path: segments[..<start].map { $0 + "/" }.joined() + inner.path, body: inner.body)
  }

  /// `kubernetes`, `auth/kubernetes` and `/auth/kubernetes/` are the same mount.
  private static func mountPath(_ path: String) -> String {
    let segments = path.split(separator: "/")
    return (segments.first == "auth" && segments.count > 1 ? segments : ["auth"] + segments).joined(separator: "/")
  }
}

/// A request without a token. `PUT` or `POST`.
package struct LoginRequest: Sendable, CustomStringConvertible, CustomReflectable {
  /// Below `/v1`, not percent-encoded.
  package let path: String
  /// Contains secrets.
  package let body: JSONObject

  package var description: String { path }
  package var customMirror: Mirror { Mirror(self, children: ["path": path]) }
}

extension SecretBytes {
  fileprivate var text: String { withBytes { String(decoding: $0, as: UTF8.self) } }
}
