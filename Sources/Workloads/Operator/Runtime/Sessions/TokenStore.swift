internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import SecretMemory

/// Keeps tokens with leases in Secrets of the operator's namespace. The next leader continues with them: the database
/// logins that they made end with them.
final class TokenStore: Sendable {
  private static let prefix = "coffer-login-"
  private static let label = "coffer.dev/login"

  private let api: any KubernetesAPI
  private let namespace: String
  private let keepsTokens: Bool
  private let found = Locked(StringMap<SecretBytes>())

  /// - Parameter keepsTokens: false to store no new tokens.
  init(_ api: any KubernetesAPI, namespace: String, keepsTokens: Bool = true) {
    self.api = api
    self.namespace = namespace
    self.keepsTokens = keepsTokens
  }

  /// Reads the tokens of the last leader.
  func load() throws(KubernetesError) {
    var tokens: StringMap<SecretBytes> = [:]
    for secret in try api.list(.secret, namespace: namespace, selector: "\(Self.label)=true").objects {
      guard secret.name.name.hasPrefix(Self.prefix), let text = secret["data"]?["token"]?.stringValue,
        let token = try? Base64.decode(text)
      else { continue }
      tokens[String(secret.name.name.dropFirst(Self.prefix.count))] = SecretBytes(copying: token)
    }
    found.withLock { $0 = tokens }
  }

  /// The token of the last leader for this login.
  func token(of login: String) -> SecretBytes? { found.withLock { $0[login] } }

  /// This operator has the token, or it is no longer valid.
  func forget(_ login: String) { found.withLock { $0[login] = nil } }

  /// Failures only cost the next leader new database logins.
  func store(_ login: String, _ token: SecretBytes) {
    guard keepsTokens else { return }
    let name = ObjectName(namespace: namespace, name: Self.prefix + login)
    var secret = KubernetesObject(.secret, name)
    secret.labels = [Self.label: "true"]
    secret["data"] = ["token": .string(token.withBytes { Base64.encode(Array($0)) })]
    do throws(KubernetesError) { _ = try api.create(.secret, secret) } catch {
      guard error.isAlreadyExists else { return }
      _ = try? api.replace(.secret, secret, subresource: "")
    }
  }

  func remove(_ login: String) {
    forget(login)
    try? api.delete(.secret, ObjectName(namespace: namespace, name: Self.prefix + login), uid: "", resourceVersion: "")
  }
}
