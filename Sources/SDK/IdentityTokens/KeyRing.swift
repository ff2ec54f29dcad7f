package import Cryptography
package import JOSE
package import JSONText
package import Primitives

/// The key pairs of a named key: the one that signs, the next one, and retired ones. The next one is published in
/// advance, so that verifiers already have it when it starts to sign. Retired ones are published until the last tokens
/// that they signed have expired.
///
/// A rotation is due at `nextRotation`. It happens in the background or, at the latest, when the next token is signed.
/// In between, nothing is signed, so the published keys depend only on the time, and reading them writes nothing.
package struct KeyRing: Sendable {
  package struct Rules: Sendable, Equatable {
    package var rotationPeriod: TimeSpan
    /// How long a key remains published after its last signature.
    package var verificationTTL: TimeSpan

    package init(rotationPeriod: TimeSpan, verificationTTL: TimeSpan) {
      self.rotationPeriod = rotationPeriod
      self.verificationTTL = verificationTTL
    }
  }

  /// A public key for verifiers.
  package struct PublishedKey: Sendable {
    package let id: String
    package let algorithm: JWSAlgorithm
    package let publicKey: AsymmetricKey
  }

  /// Manual rotations can add many retired keys. This limits their number.
  package static let maxRetired = 100

  package private(set) var signing: TokenSigningKey
  package private(set) var next: TokenSigningKey
  package private(set) var retired: [RetiredKey] = []
  package private(set) var nextRotation: Timestamp

  package init(signing: TokenSigningKey, next: TokenSigningKey, now: Timestamp, rules: Rules) {
    self.signing = signing
    self.next = next
    nextRotation = now + rules.rotationPeriod
  }

  /// A ring from another server.
  package init(signing: TokenSigningKey, next: TokenSigningKey, retired: [RetiredKey], nextRotation: Timestamp) {
    self.signing = signing
    self.next = next
    self.retired = retired
    self.nextRotation = nextRotation
  }

  package func isDue(_ now: Timestamp) -> Bool { now >= nextRotation }

  /// Performs a rotation that is due. Several missed periods count as one rotation.
  /// - Parameter newKey: becomes the next key.
  package mutating func rotateIfDue(
    at now: Timestamp, rules: Rules, newKey: TokenSigningKey
  ) throws(CryptographyError) {
    guard isDue(now) else { return }
    try retire(signing, until: nextRotation + rules.verificationTTL)
    signing = next
    next = newKey
    let missed = (now - nextRotation).nanoseconds / max(1, rules.rotationPeriod.nanoseconds)
    let (elapsed, overflow) = missed.multipliedReportingOverflow(by: rules.rotationPeriod.nanoseconds)
    nextRotation = (overflow ? now : nextRotation + TimeSpan(nanoseconds: elapsed)) + rules.rotationPeriod
    removeExpired(before: now)
  }

  /// Rotates now. The current signing key remains published for `verificationTTL`.
  package mutating func rotate(
    at now: Timestamp, rules: Rules, verificationTTL: TimeSpan, newKey: TokenSigningKey
  ) throws(CryptographyError) {
    try retire(signing, until: min(now, nextRotation) + verificationTTL)
    signing = next
    next = newKey
    nextRotation = now + rules.rotationPeriod
    removeExpired(before: now)
  }

  /// Replaces the signing key and the next key, for example after a change of the algorithm.
  package mutating func replace(
    at now: Timestamp, rules: Rules, signing newKey: TokenSigningKey, next followingKey: TokenSigningKey
  ) throws(CryptographyError) {
    try retire(signing, until: min(now, nextRotation) + rules.verificationTTL)
    signing = newKey
    next = followingKey
    nextRotation = now + rules.rotationPeriod
    removeExpired(before: now)
  }

  /// Applies a new rotation period. A shorter one starts now, a longer one at the next rotation.
  package mutating func shorten(to period: TimeSpan, now: Timestamp) {
    nextRotation = min(nextRotation, now + period)
  }

  /// When the next rotation is due or a retired key expires, whichever is earlier.
  package var nextChange: Timestamp { retired.map(\.until).min().map { min($0, nextRotation) } ?? nextRotation }

  package var isFull: Bool { retired.count >= Self.maxRetired }

  private mutating func retire(_ key: TokenSigningKey, until: Timestamp) throws(CryptographyError) {
    retired.append(try RetiredKey(key, until: until))
  }

  /// Removes retired keys that have expired.
  package mutating func removeExpired(before now: Timestamp) { retired.removeAll { $0.until <= now } }

  /// The keys that can verify a token at this time.
  package func published(at now: Timestamp, rules: Rules) -> [PublishedKey] {
    var keys: [PublishedKey] = []
    if now < nextRotation || now < nextRotation + rules.verificationTTL { keys.append(Self.publishedKey(signing)) }
    keys.append(Self.publishedKey(next))
    for key in retired where now < key.until {
      keys.append(PublishedKey(id: key.id, algorithm: key.algorithm, publicKey: key.publicKey))
    }
    return keys
  }

  private static func publishedKey(_ key: TokenSigningKey) -> PublishedKey {
    PublishedKey(id: key.id, algorithm: key.algorithm, publicKey: key.pair)
  }

  // MARK: Stored form

  package var record: JSONValue {
    get throws(CryptographyError) {
      var old: [JSONValue] = []
      for key in retired { old.append(try key.record) }
      return [
        "signing": try signing.record, "next": try next.record, "retired": .array(old),
        "rotation": .int(nextRotation.nanoseconds),
      ]
    }
  }

  package init?(record: JSONValue) {
    guard let signing = TokenSigningKey(record: record["signing"]), let next = TokenSigningKey(record: record["next"]),
      let rotation = record["rotation"]?.int64Value, let old = record["retired"]?.arrayValue
    else { return nil }
    retired = old.compactMap(RetiredKey.init(record:))
    guard retired.count == old.count else { return nil }
    self.signing = signing
    self.next = next
    nextRotation = Timestamp(nanoseconds: rotation)
  }
}
