internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import SecretMemory

/// Keeps tokens with leases in Secrets of the operator's namespace. The next leader continues with them: the database
/// logins that they made end with them.
final class LoginSecrets: Sendable {
  private struct Found: Sendable {
    let token: SecretBytes
    /// See `LoginSettings.identity`. Nil if the Secret has no such annotation.
    let identity: String?
  }

  private static let prefix = "coffer-login-"
  private static let label = "coffer.dev/login"
  private static let identityAnnotation: String = "coffer.dev/login-identity"

  private let api: any KubernetesAPI
  private let namespace: String
  private let keepsTokens: Bool
  /// The tokens of the last leader that no login has adopted yet, by the id of their login.
  private let found: Locked<StringMap<Found>> = Locked([:])
  /// The logins whose Secret exists, although this operator has no use for it so far.
  private let unclaimed: Locked<StringSet> = Locked([])

  /// - Parameter keepsTokens: false to store no new tokens.
  init(_ api: any KubernetesAPI, namespace: String, keepsTokens: Bool = true) {
    self.api = api
    self.namespace = namespace
    self.keepsTokens = keepsTokens
  }

  /// Reads the tokens of the last leader.
  func load() throws(KubernetesError) {
    var tokens: StringMap<Found> = [:]
    for secret in try api.list(.secret, namespace: namespace, selector: "\(Self.label)=true").objects {
      guard let login = secret.name.name.after(prefix: Self.prefix), let text = secret["data"]?["token"]?.stringValue,
        let token = try? Base64.decode(text)
      else { continue }
      tokens[String(login)] = Found(
        token: SecretBytes(copying: token), identity: secret.annotations[Self.identityAnnotation])
    }
    found.withLock { $0 = tokens }
    unclaimed.withLock { $0 = StringSet(tokens.keys) }
  }

  /// The token of the last leader for this login, or else for one with the same identity.
  func token(of login: String, identity: String) -> SecretBytes? {
    found.withLock { found in (found[login] ?? found.values.first { $0.identity == identity })?.token }
  }

  func hasOwnToken(_ login: String) -> Bool { found.withLock { $0[login] != nil } }

  /// A login goes on with a token of the last leader.
  func adopt(_ token: SecretBytes, as login: String, identity: String) {
    let own = found.withLock { $0.removeValue(forKey: login) }
    let hasSecret = unclaimed.withLock { $0.remove(login) != nil }
    if own?.identity != identity || !hasSecret { store(login, identity: identity, token) }
  }

  /// A token of the last leader is no longer valid.
  func discard(_ token: SecretBytes) {
    for (login, entry) in found.withLock({ $0 }) where entry.token == token { remove(login) }
  }

  /// Deletes the Secrets of the last leader that no login has asked for. Their tokens stay in memory, for a resource
  /// that is repaired later.
  /// - Parameter logins: those that exist. They may wait for their server.
  func removeUnclaimed(except logins: StringSet) {
    for login in unclaimed.withLock({ $0 }).sorted() where !logins.contains(login) { delete(login) }
  }

  /// Failures only cost the next leader new database logins.
  func store(_ login: String, identity: String, _ token: SecretBytes) {
    guard keepsTokens else { return }
    unclaimed.withLock { _ = $0.remove(login) }
    var secret = KubernetesObject(.secret, name(login))
    secret.labels = [Self.label: "true"]
    secret.annotations = [Self.identityAnnotation: identity]
    secret["data"] = ["token": .string(token.withBytes { Base64.encode(Array($0)) })]
    do throws(KubernetesError) { _ = try api.create(.secret, secret) } catch {
      guard error.isAlreadyExists else { return }
      _ = try? api.replace(.secret, secret, subresource: "")
    }
  }

  /// After a failure, `removeUnclaimed` tries again.
  func remove(_ login: String) {
    found.withLock { $0[login] = nil }
    delete(login)
  }

  private func delete(_ login: String) {
    let isDeleted = (try? api.delete(.secret, name(login), uid: "", resourceVersion: "")) != nil
    unclaimed.withLock { if isDeleted { _ = $0.remove(login) } else { _ = $0.insert(login) } }
  }

  private func name(_ login: String) -> ObjectName { ObjectName(namespace: namespace, name: Self.prefix + login) }
}
