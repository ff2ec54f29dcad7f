internal import Cryptography
internal import Primitives
internal import SecretMemory

/// The key of one version.
enum KeyMaterial: Sendable, Equatable {
  /// For ciphers, HMAC and CMAC.
  case secret(SecretBytes)
  /// The seed is nil if only the public key was imported.
  case ed25519(seed: SecretBytes?, publicKey: [UInt8])
  /// For ECDSA, RSA, ML-DSA and ML-KEM. `pkcs8` is nil if only the public key was imported.
  case pair(pkcs8: SecretBytes?, subjectPublicKeyInfo: [UInt8])

  init(_ key: AsymmetricKey) throws(CryptographyError) {
    if key.kind == .ed25519 {
      self = .ed25519(seed: key.hasPrivatePart ? try key.rawPrivateKey() : nil, publicKey: try key.rawPublicKey())
    } else {
      self = .pair(
        pkcs8: key.hasPrivatePart ? try key.pkcs8() : nil, subjectPublicKeyInfo: try key.subjectPublicKeyInfo())
    }
  }

  static func generate(_ type: KeyType, size: Int, random: RandomSource) throws(CryptographyError) -> KeyMaterial {
    switch type.family {
    case .cipher(_, let count): .secret(random.secret(count))
    case .hmac: .secret(random.secret(size))
    case .cmac(let count): .secret(random.secret(count))
    case .pair(let kind): try KeyMaterial(AsymmetricKey.generate(kind))
    }
  }

  var hasPrivatePart: Bool {
    switch self {
    case .secret: true
    case .ed25519(let seed, _): seed != nil
    case .pair(let pkcs8, _): pkcs8 != nil
    }
  }

  /// The key pair, or nil for a secret.
  func asymmetricKey() throws(CryptographyError) -> AsymmetricKey? {
    switch self {
    case .secret: return nil
    case .ed25519(let seed?, _): return try AsymmetricKey(ed25519Seed: seed)
    case .ed25519(nil, let publicKey): return try AsymmetricKey(ed25519Public: publicKey)
    case .pair(let pkcs8?, _): return try AsymmetricKey(pkcs8: pkcs8)
    case .pair(nil, let info): return try AsymmetricKey(subjectPublicKeyInfo: info)
    }
  }

  /// The public key in the form of the API: base64 for Ed25519, PEM for others; nil for a secret.
  var publicText: String? {
    switch self {
    case .secret: nil
    case .ed25519(_, let publicKey): Base64.encode(publicKey)
    case .pair(_, let info): PEM.encode("PUBLIC KEY", info)
    }
  }
}

extension KeyMaterial {
  /// The seed, followed by the public key. Ed25519 private keys are exported in this form, and keys are derived from
  /// it.
  static func ed25519PrivateKey(seed: SecretBytes, publicKey: [UInt8]) -> SecretBytes {
    SecretBytes(count: seed.count + publicKey.count) { out in
      seed.withBytes { out.copyMemory(from: $0) }
      UnsafeMutableRawBufferPointer(rebasing: out[seed.count...]).copyBytes(from: publicKey)
    }
  }
}

struct KeyVersion: Sendable, Equatable {
  var created: Timestamp
  /// The key of the `hmac` endpoint for all types but `hmac`, which uses `material`.
  var hmacKey: SecretBytes
  var material: KeyMaterial
  /// How a convergent version derives its nonces; 0 if the key is not convergent.
  var convergence: Int64 = 0
  /// In DER, the leaf certificate first.
  var certificates: [[UInt8]] = []

  static let hmacKeyBytes = 32

  /// A version from a backup can lack it. Anybody could compute an HMAC with the empty key.
  var hasHMACKey: Bool { hmacKey.count > 0 }
}

extension RandomSource {
  func secret(_ count: Int) -> SecretBytes { SecretBytes(count: count) { fill($0) } }
}
