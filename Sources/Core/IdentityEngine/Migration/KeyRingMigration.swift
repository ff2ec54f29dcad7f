internal import Cryptography
internal import IdentityTokens
internal import JOSE
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import VaultRecords

/// The public keys that verify identity tokens of a Vault, by ID.
struct PublicKeys {
  private var keys: StringMap<(algorithm: JWSAlgorithm, key: AsymmetricKey)> = [:]

  init(_ folder: VaultFolder) throws {
    var found: StringMap<(algorithm: JWSAlgorithm, key: AsymmetricKey)> = [:]
    try folder.forEachObject { id, jwk in
      guard let algorithm = jwk["alg"]?.stringValue.flatMap(JWSAlgorithm.init(rawValue:)),
        let key = VerificationKey(jwk: jwk)
      else { return }
      found[id] = (algorithm, key.key)
    }
    keys = found
  }

  func retired(_ id: String, until: Timestamp) -> RetiredKey? {
    keys[id].map { RetiredKey(id: id, algorithm: $0.algorithm, publicKey: $0.key, until: until) }
  }
}

extension NamedKey {
  init(vault record: JSONObject) throws {
    self.init(allowedClientIDs: record["allowed_client_ids"]?.strings ?? [])
    guard let algorithm = record["signing_algorithm"]?.stringValue.flatMap(JWSAlgorithm.init(rawValue:)) else {
      throw VaultDataError.damaged("a key for identity tokens has no algorithm")
    }
    self.algorithm = algorithm
    rules = KeyRing.Rules(
      rotationPeriod: record["rotation_period"]?.vaultSpan ?? .hours(24),
      verificationTTL: record["verification_ttl"]?.vaultSpan ?? .hours(24))
  }
}

extension KeyRing {
  /// Nil if the key has never signed anything.
  init?(vault record: JSONObject, _ keys: PublicKeys, now: Timestamp) throws {
    guard let signing = try TokenSigningKey(vault: record["signing_key"]) else { return nil }
    let next = try TokenSigningKey(vault: record["next_signing_key"]) ?? signing
    let ring = record["key_ring"]?.arrayValue ?? []
    // Vault looks for due keys once a minute. Until then it signs with them, and those tokens must stay valid for the
    // whole `verification_ttl`.
    let rotation = max(record["next_rotation"]?.vaultTime ?? now, now + .seconds(60))
    // A change of the algorithm leaves the earlier keys without an end.
    let lastUse = try now + NamedKey(vault: record).rules.verificationTTL
    self.init(
      signing: signing, next: next,
      retired: ring.compactMap { entry in
        guard let id = entry["key_id"]?.stringValue, id != signing.id, id != next.id else { return nil }
        return keys.retired(id, until: entry["expire_at"]?.vaultTime ?? lastUse)
      }, nextRotation: rotation)
  }
}

extension TokenSigningKey {
  /// Nil if there is no key. Vault stores private keys as JWKs (RFC 7517).
  fileprivate init?(vault jwk: JSONValue?) throws {
    guard let id = jwk?["kid"]?.stringValue, let jwk else { return nil }
    guard let algorithm = jwk["alg"]?.stringValue.flatMap(JWSAlgorithm.init(rawValue:)),
      let pair = try? Self.pair(jwk)
    else { throw VaultDataError.damaged("the private key \(id) for identity tokens cannot be read") }
    self.init(id: id, algorithm: algorithm, pair: pair)
  }

  private static func pair(_ jwk: JSONValue) throws -> AsymmetricKey? {
    func bytes(_ name: String) -> [UInt8]? {
      jwk[name]?.stringValue.flatMap { try? Base64.decode($0, alphabet: .url, padded: false) }
    }
    func secret(_ name: String) -> SecretBytes { SecretBytes(copying: bytes(name) ?? []) }
    switch jwk["kty"]?.stringValue {
    case "RSA":
      return try AsymmetricKey(
        rsaModulus: bytes("n") ?? [], exponent: bytes("e") ?? [], secret: (secret("d"), secret("p"), secret("q")))
    case "EC":
      guard let curve = jwk["crv"]?.stringValue.flatMap(AsymmetricKey.Curve.init(rawValue:)) else { return nil }
      return try AsymmetricKey(curve, point: [4] + (bytes("x") ?? []) + (bytes("y") ?? []), scalar: secret("d"))
    case "OKP": return try bytes("d").map { try AsymmetricKey(ed25519Seed: SecretBytes(copying: $0)) }
    default: return nil
    }
  }
}
