package import Cryptography
internal import Primitives

/// Digital signatures of JSON Web Signature by their `alg` (RFC 7518, section 3.1; RFC 8037, section 3.1).
package enum JWSAlgorithm: String, Sendable, CaseIterable {
  case rs256 = "RS256"
  case rs384 = "RS384"
  case rs512 = "RS512"
  case es256 = "ES256"
  case es384 = "ES384"
  case es512 = "ES512"
  case ps256 = "PS256"
  case ps384 = "PS384"
  case ps512 = "PS512"
  case edDSA = "EdDSA"

  /// What OpenID providers sign with; RSA-PSS is only verified.
  package static let forSigning: [JWSAlgorithm] = [.rs256, .rs384, .rs512, .es256, .es384, .es512, .edDSA]

  /// The hash of the signature; of EdDSA with Ed25519 the one that the scheme uses inside.
  package var hash: HashFunction {
    switch self {
    case .rs256, .es256, .ps256: .sha256
    case .rs384, .es384, .ps384: .sha384
    case .rs512, .es512, .ps512, .edDSA: .sha512
    }
  }

  private var curve: AsymmetricKey.Curve? {
    switch self {
    case .es256: .p256
    case .es384: .p384
    case .es512: .p521
    default: nil
    }
  }

  /// How a digest is signed with an RSA key; nil for other keys.
  private var rsaScheme: AsymmetricKey.SignatureScheme? {
    switch self {
    case .rs256, .rs384, .rs512: .pkcs1(hash)
    case .ps256, .ps384, .ps512: .pss(hash, .hash)
    default: nil
    }
  }

  /// Whether a key of this kind can make such signatures.
  package func isFor(_ kind: AsymmetricKey.Kind) -> Bool {
    switch kind {
    case .rsa: rsaScheme != nil
    case .ecdsa(let curve): self.curve == curve
    case .ed25519: self == .edDSA
    case .mlDSA, .mlKEM: false
    }
  }

  /// The shortest that RFC 7518 allows.
  private static let rsaBits = 2048

  package func generateKey() throws(CryptographyError) -> AsymmetricKey {
    if let curve { return try .generate(.ecdsa(curve)) }
    return try .generate(self == .edDSA ? .ed25519 : .rsa(bits: Self.rsaBits))
  }

  /// The signature in the form that belongs between the dots: for ECDSA both numbers side by side.
  package func sign(_ message: [UInt8], with key: AsymmetricKey) throws(CryptographyError) -> [UInt8] {
    if self == .edDSA { return try key.sign(message, .ed25519) }
    let digest = hash.digest(of: message)
    if let rsaScheme { return try key.sign(digest, rsaScheme) }
    guard let curve, key.kind == .ecdsa(curve) else { throw .unsuitableKey }
    let der = try key.sign(digest, .ecdsa)
    guard let signature = (try? ECDSASignature.p1363(der: der, curve: curve)) ?? nil else { throw .library }
    return signature
  }

  /// False for anything but a signature of this algorithm; for a key of another kind too.
  package func verify(_ signature: [UInt8], of message: [UInt8], with key: AsymmetricKey) -> Bool {
    if self == .edDSA { return (try? key.verify(signature, of: message, .ed25519)) ?? false }
    let digest = hash.digest(of: message)
    if let rsaScheme { return (try? key.verify(signature, of: digest, rsaScheme)) ?? false }
    guard let curve, key.kind == .ecdsa(curve), signature.count == 2 * curve.fieldBytes,
      let der = ECDSASignature.der(p1363: signature)
    else { return false }
    return (try? key.verify(der, of: digest, .ecdsa)) ?? false
  }
}
