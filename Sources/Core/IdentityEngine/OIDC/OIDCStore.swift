internal import Cryptography
internal import EngineAPI
internal import IdentityTokens
internal import JSONText
internal import Primitives
internal import StorageAPI

/// A named configuration object of the OIDC provider.
protocol OIDCRecord: Record {
  /// The prefix of its storage keys, ending with "/".
  static var folder: String { get }
  /// The built-in objects, which exist without having been written.
  static var builtin: StringMap<Self> { get }
}

extension OIDCRecord {
  static var builtin: StringMap<Self> { [:] }
}

/// The state for identity tokens and the OIDC provider. The configuration is in storage, key rings are in storage and
/// cached in memory, and authorisation codes are only in memory. Changes are serialised, so that references between
/// records stay valid.
final class OIDCStore: Sendable {
  let random: RandomSource
  private let storage: StorageView
  private let requestWork: @Sendable (_ at: Timestamp) -> Void
  private let changing = FiberMutex(())
  private let rings = Locked<StringMap<KeyRing>>([:])
  private let accessTokens = Locked<UserInfoTokens?>(nil)
  let codes = Locked(AuthorizationCodes())
  var replayedCodes: ReplayedCodes { ReplayedCodes(storage: storage) }

  init(storage: StorageView, random: RandomSource, requestWork: @escaping @Sendable (_ at: Timestamp) -> Void) {
    self.storage = storage
    self.random = random
    self.requestWork = requestWork
  }

  // MARK: Reading

  func read<R: OIDCRecord>(_ type: R.Type, _ name: String) throws -> R? {
    try StoredRecord<R>(storage, R.folder + name).get() ?? R.builtin[name]
  }

  /// The response to a read of the record that the path names.
  func response<R: OIDCRecord>(_ type: R.Type, _ call: Call) throws -> Reply {
    try read(type, call.capture("name")).map { .data($0.responseFields) } ?? .none
  }

  /// The record that the path names, or a new one, with the fields of the request. It is not stored yet.
  func updated<R: OIDCRecord>(by call: Call) throws -> R {
    guard var record = try read(R.self, call.capture("name")) else { return try R(from: call) }
    try record.update(from: call)
    return record
  }

  func names<R: OIDCRecord>(_ type: R.Type) throws -> [String] {
    let stored = try storage.list(R.folder)
    return R.builtin.isEmpty ? stored : StringSet(stored).union(R.builtin.keys).sorted()
  }

  func all<R: OIDCRecord>(_ type: R.Type) throws -> [(name: String, value: R)] {
    var found: [(name: String, value: R)] = []
    for name in try names(type) { if let value = try read(type, name) { found.append((name, value)) } }
    return found
  }

  func client(id: String) throws -> (name: String, client: OIDCClient)? {
    guard OIDCClient.isID(id), let stored = try storage.get(Self.clientIDs + id) else { return nil }
    let name = String(decoding: stored.bytes, as: UTF8.self)
    return try read(OIDCClient.self, name).map { (name, $0) }
  }

  var issuer: String {
    get throws {
      guard let stored = try storage.get(Self.configuration) else { return "" }
      return String(decoding: stored.bytes, as: UTF8.self)
    }
  }

  private static let configuration = "config"
  private static let clientIDs = "client-id/"
  private static let ringFolder = "ring/"
  private static let accessTokenKey = "access-token-key"

  // MARK: Changing

  /// The changes of a request, committed together.
  struct Changes {
    fileprivate var batch = WriteBatch()
    fileprivate var rings: StringMap<KeyRing?> = [:]

    mutating func put<R: OIDCRecord>(_ name: String, _ value: R) { batch.put(R.folder + name, value.encoded) }
    mutating func delete<R: OIDCRecord>(_ type: R.Type, _ name: String) { batch.delete(R.folder + name) }
    mutating func put(_ name: String, ring: KeyRing) throws {
      batch.put(OIDCStore.ringFolder + name, JSONText(try ring.record).bytes)
      rings[name] = .some(ring)
    }
    mutating func deleteRing(_ name: String) {
      batch.delete(OIDCStore.ringFolder + name)
      rings[name] = .some(nil)
    }
    mutating func put(clientID id: String, of name: String) { batch.put(OIDCStore.clientIDs + id, Array(name.utf8)) }
    mutating func delete(clientID id: String) { batch.delete(OIDCStore.clientIDs + id) }
    mutating func put(issuer: String) { batch.put(OIDCStore.configuration, Array(issuer.utf8)) }
  }

  func change<R>(_ body: (inout Changes) throws -> R) throws -> R {
    try changing.withLock { (_) throws in
      var changes = Changes()
      let result = try body(&changes)
      if changes.batch.isEmpty { return result }
      _ = try storage.commit(changes.batch)
      rings.withLock { rings in for (name, ring) in changes.rings { rings[name] = ring } }
      if let next = changes.rings.values.compactMap({ $0?.nextChange }).min() { requestWork(next) }
      return result
    }
  }

  // MARK: Key rings

  /// The key ring of a named key. Nil if it was never used. Must not be called inside `change`.
  func ring(_ name: String) throws -> KeyRing? {
    if let cached = rings.withLock({ $0[name] }) { return cached }
    // Take the lock, so that an older ring cannot replace a newer one in the cache.
    return try changing.withLock { (_) throws in
      let ring = try loadRing(name)
      rings.withLock { $0[name] = ring }
      return ring
    }
  }

  /// Returns the cached or stored ring. Must be called inside `change`.
  func loadRing(_ name: String) throws -> KeyRing? {
    if let cached = rings.withLock({ $0[name] }) { return cached }
    guard let stored = try storage.get(Self.ringFolder + name) else { return nil }
    guard let ring = try? KeyRing(record: JSONParser.parse(stored.bytes, limits: .unlimited)) else {
      throw StoreError.damaged("the signing keys of a named key cannot be read; restore a snapshot")
    }
    return ring
  }

  func newKey(of key: NamedKey) throws -> TokenSigningKey {
    try TokenSigningKey.generate(key.algorithm, random: random)
  }

  /// The current ring, created or rotated if necessary.
  func currentRing(_ name: String, _ key: NamedKey, now: Timestamp, _ changes: inout Changes) throws -> KeyRing {
    guard var ring = try loadRing(name) else {
      let newRing = KeyRing(signing: try newKey(of: key), next: try newKey(of: key), now: now, rules: key.rules)
      try changes.put(name, ring: newRing)
      return newRing
    }
    guard ring.isDue(now) else { return ring }
    // The clock may have jumped ahead, so no key is dropped here. `maintainRings` waits until the time is trusted.
    let publicKey = try AsymmetricKey(subjectPublicKeyInfo: ring.signing.pair.subjectPublicKeyInfo())
    let until = ring.nextRotation + key.rules.verificationTTL
    let retired =
      ring.retired + [
        RetiredKey(id: ring.signing.id, algorithm: ring.signing.algorithm, publicKey: publicKey, until: until)
      ]
    try ring.rotateIfDue(at: now, rules: key.rules, newKey: newKey(of: key))
    ring = KeyRing(signing: ring.signing, next: ring.next, retired: retired, nextRotation: ring.nextRotation)
    try changes.put(name, ring: ring)
    return ring
  }

  /// The current signing key.
  func signingKey(_ name: String, now: Timestamp) throws -> TokenSigningKey? {
    if let cached = rings.withLock({ $0[name] }), !cached.isDue(now) { return cached.signing }
    return try change { changes in
      guard let key = try read(NamedKey.self, name) else { return nil }
      let ring = try currentRing(name, key, now: now, &changes)
      if changes.batch.isEmpty { rings.withLock { $0[name] = ring } }
      return ring.signing
    }
  }

  /// Rotates keys that are due and deletes expired ones, so that private keys are not kept for too long if no tokens
  /// are requested. Generates at most one key per call, because this takes a while.
  /// - Returns: when to call this again.
  func maintainRings(now: Timestamp) throws -> Timestamp? {
    let used = StringSet(try all(OIDCRole.self).map(\.value.key) + [NamedKey.defaultName])
      .union(try all(OIDCClient.self).map(\.value.key))
    var next: Timestamp?
    for name in used.sorted() {
      guard let ring = try ring(name), let rules = try read(NamedKey.self, name)?.rules else { continue }
      // The last rotation was while the clock was ahead.
      let isAhead = ring.nextRotation.isAhead(of: now + rules.rotationPeriod)
      if isAhead || ring.nextChange <= now {
        try change { changes in
          guard let key = try read(NamedKey.self, name), var ring = try loadRing(name) else { return }
          if isAhead { ring.shorten(to: .zero, now: now) }
          if ring.isDue(now) { try ring.rotateIfDue(at: now, rules: key.rules, newKey: newKey(of: key)) }
          ring.removeExpired(before: now)
          try changes.put(name, ring: ring)
        }
        return now
      }
      next = min(next ?? ring.nextChange, ring.nextChange)
    }
    return next
  }

  // MARK: Access tokens

  /// The encryption of access tokens. Its key is generated at the first use.
  func loadAccessTokens() throws -> UserInfoTokens {
    if let cached = accessTokens.withLock({ $0 }) { return cached }
    let newKey = random.bytes(UserInfoTokens.keyBytes)
    let bytes = try storage.transaction { transaction in
      if let stored = try transaction.get(Self.accessTokenKey) { return stored }
      transaction.put(Self.accessTokenKey, newKey)
      return newKey
    }
    let seal = UserInfoTokens(key: bytes, random: random)
    accessTokens.withLock { $0 = seal }
    return seal
  }
}
