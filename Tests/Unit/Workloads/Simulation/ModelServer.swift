import JSONText
import Primitives

/// A model of the Coffer server: tokens, leases that end with their token, KV secrets, a static role and certificates.
final class ModelServer: @unchecked Sendable {
  // `Sendable` is unchecked because `Lockstep` lets only one thread run at a time.
  struct Grant {
    var end: Timestamp
    let maximum: Timestamp
    /// For a lease, the token that owns it. Empty if this record describes a token and not a lease.
    var owner = ""
    var serial = ""
  }

  /// The part of the server's state that a snapshot saves and a restore brings back.
  struct Storage {
    var secrets: StringMap<(version: Int64, fields: JSONObject)> = [:]
    var marked: StringSet = []
    var tokens: StringMap<Grant> = [:]
    var leases: StringMap<Grant> = [:]
    var password = (value: "first", rotated: Timestamp(seconds: 1_700_000_000))
    /// The value of a secret in an engine that sends no change events.
    var unreported = "first" { didSet { states.append(unreported) } }
    /// Every value that the KV secret or the secret without events has had, in order.
    var states = ["first"]
  }

  static let staticRole = "db/static-creds/app"
  static let unreportedPath = "other/value"

  private(set) var now = Timestamp(seconds: 1_800_000_000)
  var storage = Storage()
  var database = ModelDatabase()
  var isSealed = false { didSet { if isSealed { watches.cut() } } }
  let watches: ModelWatches
  /// The seconds that tokens and leases last without a renewal. Their maximum TTL is twice as long.
  let tokenTTL: Int64
  let leaseTTL: Int64
  /// Called before a client revokes a lease or a certificate.
  var willRevoke: (String) -> Void = { _ in }
  /// Called before a lease ends because its token has expired.
  var willExpire: (String) -> Void = { _ in }
  /// The most recent requests, which are printed when an invariant is violated.
  private(set) var requests: [String] = []
  private(set) var lastRequest = Timestamp(seconds: 0)
  private var certificates: StringMap<(end: Timestamp, isRevoked: Bool, hasLease: Bool)> = [:]
  private var count = 0

  init(_ random: RandomSource) {
    tokenTTL = [30, 3600][Int(random.below(2))]
    leaseTTL = [40, 3600][Int(random.below(2))]
    watches = ModelWatches(isEnabled: random.below(5) > 0)
  }

  func note(_ text: String) {
    requests = requests.suffix(29) + ["\(now.seconds % 1000): \(text)"]
    lastRequest = now
  }

  func unique(_ prefix: String) -> String {
    count += 1
    return "\(prefix)\(count)"
  }

  func advance() {
    now = now + .seconds(1)
    if isSealed { return }
    for (token, grant) in storage.tokens where grant.end <= now {
      for (lease, grant) in storage.leases where grant.owner == token { willExpire(lease) }
      revoke(token: token)
    }
    for (lease, grant) in storage.leases where grant.end <= now { revoke(lease: lease) }
    watches.confirm(now: now)
  }

  // MARK: What administrators do

  func write(_ path: String, _ fields: JSONObject) {
    storage.secrets[path] = ((storage.secrets[path]?.version ?? 0) + 1, fields)
    if path == Origin.kvPath { storage.states.append(fields["value"]?.stringValue ?? "") }
    watches.changed(path)
  }

  func rotate() {
    storage.password = (unique("password-"), now)
    database.password = storage.password.value
    watches.changed(Self.staticRole)
  }

  func revoke(token: String) {
    storage.tokens[token] = nil
    watches.cut(token: token)
    for (lease, grant) in storage.leases where grant.owner == token { revoke(lease: lease) }
  }

  func revoke(lease: String) {
    guard let grant = storage.leases.removeValue(forKey: lease) else { return }
    database.users[lease] = nil
    watches.ended(lease, of: grant.owner)
    if !grant.serial.isEmpty { revoke(certificate: grant.serial) }
  }

  func revoke(certificate serial: String) {
    certificates[serial]?.isRevoked = true
    watches.changed("pki/cert/" + serial)
  }

  func restore(_ snapshot: Storage) {
    storage = snapshot
    watches.cut()
    // The server tries each static password before it serves it again.
    if storage.password.value != database.password { rotate() }
  }

  /// Whether a credential is dead, forgotten by the server, or near an end that no renewal can put off.
  /// - Parameter isRenewed: false for a holder that never renews leases.
  func needsReplacement(_ id: String, isRenewed: Bool) -> Bool {
    if let certificate = certificates[id] {
      if certificate.isRevoked || certificate.end - now < .seconds(leaseTTL) { return true }
      if !certificate.hasLease { return false }
    } else if !isValid(user: id) {
      return true
    }
    guard let lease = storage.leases[id], let token = storage.tokens[lease.owner] else { return true }
    let reserve = TimeSpan.seconds(isRenewed ? max(2, leaseTTL / 20) + 2 : leaseTTL / 2)
    return lease.end - now <= reserve || lease.maximum - now < .seconds(leaseTTL)
      || token.end - now <= .seconds(2) || token.maximum - now < .seconds(tokenTTL)
  }

  func isValid(user: String) -> Bool { database.users[user].map { $0 > now } ?? false }
  func isValid(serial: String) -> Bool { certificates[serial].map { !$0.isRevoked && $0.end > now } ?? false }

  // MARK: Requests

  typealias Response = (status: Int, body: JSONObject)

  func respond(_ method: String, _ path: String, token: String, _ body: JSONValue) -> Response {
    if isSealed { return refusal(503, "Vault is sealed") }
    if path == "sys/health" || path == "sys/seal-status" {
      return (200, ["sealed": false, "version": watches.isEnabled ? "1.21.0+coffer.0.3.0" : "1.21.0"])
    }
    if path == "auth/approle/login" {
      let token = unique("token-")
      storage.tokens[token] = grant(tokenTTL)
      return auth(token)
    }
    guard let grant = storage.tokens[token], grant.end > now else { return refusal(403, "permission denied") }
    switch path {
    case "auth/token/lookup-self":
      return data(["accessor": .string(token), "ttl": .int((grant.end - now).seconds), "renewable": true])
    case "auth/token/renew-self":
      storage.tokens[token]?.end = min(now + .seconds(tokenTTL), grant.maximum)
      return auth(token)
    case "auth/token/revoke-self":
      for (lease, grant) in storage.leases where grant.owner == token { willRevoke(lease) }
      revoke(token: token)
      return data([:])
    case "sys/data-state":
      // The model names each state of its data after a written value. A write can repeat an old value, so identify the
      // current state by the last new value and not by the last write.
      let state = storage.states.reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }.last ?? ""
      return data(["state": .string(state), "included": .strings(storage.states)])
    case _ where path.hasPrefix("sys/leases/"): return lease(path, body["lease_id"]?.stringValue ?? "", token)
    case _ where path.hasPrefix("sys/internal/ui/mounts/secret/"):
      return data(["type": "kv", "path": "secret/", "options": ["version": "2"]])
    case _ where path.hasPrefix("sys/"): return refusal(403, "permission denied")
    case _ where path.hasPrefix("secret/"): return secret(method, path, body)
    case _ where path.hasPrefix("pki/"): return certificate(path, body, token)
    case Self.unreportedPath: return data(["value": .string(storage.unreported)])
    case Self.staticRole:
      return data([
        "value": .string(storage.password.value), "last_vault_rotation": .string(storage.password.rotated.rfc3339),
        "rotation_period": 86400, "ttl": .int(86400 - now.seconds % 3600),
      ])
    default:
      if database.refusesNewUsers { return refusal(500, "the database is away") }
      let id = unique(path + "/")
      storage.leases[id] = self.grant(leaseTTL, owner: token)
      database.users[id] = storage.leases[id]?.end
      return leased(id, ["value": .string(id)])
    }
  }

  private func lease(_ path: String, _ id: String, _ token: String) -> Response {
    guard let grant = storage.leases[id], grant.end > now else { return refusal(400, "invalid lease") }
    switch path {
    case "sys/leases/lookup": return data(["ttl": .int((grant.end - now).seconds)])
    case "sys/leases/renew":
      // The status is that for a lease that has ended.
      if !database.refusesRenewals, database.users[id] == nil { revoke(lease: id) }
      guard !database.refusesRenewals, database.users[id] != nil else { return refusal(400, "failed to renew entry") }
      storage.leases[id]?.end = min(now + .seconds(leaseTTL), grant.maximum)
      database.users[id] = storage.leases[id]?.end
      return leased(id, [:])
    case "sys/leases/revoke-self" where grant.owner == token:
      willRevoke(id)
      revoke(lease: id)
      return data([:])
    default: return refusal(403, "permission denied")
    }
  }

  private func secret(_ method: String, _ path: String, _ body: JSONValue) -> Response {
    let key = path.replacing("/metadata/", with: "/data/")
    switch (method, key == path) {
    case ("DELETE", _):
      storage.secrets[key] = nil
      storage.marked.remove(key)
      watches.changed(key)
    case ("PUT", true): write(key, body["data"]?.objectValue ?? [:])
    case ("PUT", false): storage.marked.insert(key)
    case (_, true):
      guard let secret = storage.secrets[key] else { return (404, ["errors": []]) }
      return data(["data": .object(secret.fields), "metadata": ["version": .int(secret.version)]])
    case (_, false):
      guard storage.marked.contains(key) else { return (404, ["errors": []]) }
      let version = storage.secrets[key]?.version ?? 0
      return data(["current_version": .int(version), "custom_metadata": ["managed-by": "external-secrets"]])
    }
    return data([:])
  }

  private func certificate(_ path: String, _ body: JSONValue, _ token: String) -> Response {
    if let serial = path.after(prefix: "pki/cert/") {
      return data(["revocation_time": certificates[String(serial)]?.isRevoked == true ? 1 : 0])
    }
    if let serial = body["serial_number"]?.stringValue {
      willRevoke(serial)
      revoke(certificate: serial)
      return data([:])
    }
    let (serial, end) = (unique("serial-"), now + .seconds(leaseTTL * 2))
    certificates[serial] = (end, false, path == "pki/issue/leased")
    let fields: JSONObject = [
      "certificate": "text", "serial_number": .string(serial), "value": .string(serial),
      "expiration": .int(end.seconds),
    ]
    guard path == "pki/issue/leased" else { return data(fields) }
    storage.leases[serial] = Grant(end: end, maximum: end, owner: token, serial: serial)
    return leased(serial, fields)
  }

  private func grant(_ ttl: Int64, owner: String = "") -> Grant {
    Grant(end: now + .seconds(ttl), maximum: now + .seconds(2 * ttl), owner: owner)
  }

  private func auth(_ token: String) -> Response {
    let auth: JSONObject = [
      "client_token": .string(token), "accessor": .string(token), "renewable": true,
      "lease_duration": .int(((storage.tokens[token]?.end ?? now) - now).seconds),
    ]
    return (200, ["lease_id": "", "auth": .object(auth)])
  }

  private func leased(_ id: String, _ fields: JSONObject) -> Response {
    let body: JSONObject = [
      "lease_id": .string(id), "renewable": .bool(storage.leases[id]?.serial == ""), "data": .object(fields),
      "lease_duration": .int(((storage.leases[id]?.end ?? now) - now).seconds),
    ]
    return (200, body)
  }

  private func data(_ fields: JSONObject) -> Response { (200, ["lease_id": "", "data": .object(fields)]) }
  private func refusal(_ status: Int, _ text: String) -> Response { (status, ["errors": [.string(text)]]) }
}
