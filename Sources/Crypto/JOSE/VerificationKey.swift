package import Cryptography
package import JSONText
internal import Primitives

/// A public key of somebody else's, by which the signatures of tokens are verified.
package struct VerificationKey: Sendable {
  /// Its `kid` in a JSON Web Key Set.
  package let id: String?
  /// The only algorithm that it may be used with; nil for all that fit the key.
  package let algorithm: JWSAlgorithm?
  package let key: AsymmetricKey

  package init(_ key: AsymmetricKey, id: String? = nil, algorithm: JWSAlgorithm? = nil) {
    self.key = key
    self.id = id
    self.algorithm = algorithm
  }

  package func canVerify(_ algorithm: JWSAlgorithm) -> Bool {
    // RFC 7518, section 3.3.
    if case .rsa(let bits) = key.kind, bits < 2048 { return false }
    return algorithm.isFor(key.kind) && (self.algorithm == nil || self.algorithm == algorithm)
  }
}

extension VerificationKey {
  /// Reads a JSON Web Key (RFC 7517). Nil for keys that sign nothing we can verify: keys for encryption, symmetric keys
  /// and unknown types, which a set may contain beside others.
  package init?(jwk: JSONObject) {
    if let use = jwk["use"]?.stringValue, use != "sig" { return nil }
    if let uses = jwk["key_ops"]?.arrayValue, !uses.isEmpty, !uses.contains("verify"), !uses.contains("sign") {
      return nil
    }
    var algorithm: JWSAlgorithm?
    if let name = jwk["alg"]?.stringValue {
      guard let named = JWSAlgorithm(rawValue: name) else { return nil }
      algorithm = named
    }
    guard let key = try? Self.key(jwk) else { return nil }
    self.init(key, id: jwk["kid"]?.stringValue, algorithm: algorithm)
  }

  private static func key(_ jwk: JSONObject) throws -> AsymmetricKey? {
    switch jwk["kty"]?.stringValue {
    case "RSA":
      guard let modulus = bytes(jwk["n"]), let exponent = bytes(jwk["e"]) else { return nil }
      return try AsymmetricKey(rsaModulus: modulus, exponent: exponent, secret: nil)
    case "EC":
      guard let curve = jwk["crv"]?.stringValue.flatMap(AsymmetricKey.Curve.init), let x = bytes(jwk["x"]),
        let y = bytes(jwk["y"]), max(x.count, y.count) <= curve.fieldBytes
      else { return nil }
      // Some issuers leave out leading zeros.
      func padded(_ number: [UInt8]) -> [UInt8] {
        [UInt8](repeating: 0, count: curve.fieldBytes - number.count) + number
      }
      return try AsymmetricKey(curve, point: [4] + padded(x) + padded(y), scalar: nil)
    case "OKP":
      guard jwk["crv"]?.stringValue == "Ed25519", let x = bytes(jwk["x"]) else { return nil }
      return try AsymmetricKey(ed25519Public: x)
    default: return nil
    }
  }

  private static func bytes(_ value: JSONValue?) -> [UInt8]? {
    value?.stringValue.flatMap { try? Base64.decode($0, alphabet: .url, padded: false) }
  }

  /// The usable keys of a JSON Web Key Set; nil where the text is none.
  package static func keys(inSet text: [UInt8]) -> [VerificationKey]? {
    guard let set = try? JSONParser.parse(text).objectValue, let keys = set["keys"]?.arrayValue else { return nil }
    return keys.compactMap { $0.objectValue.flatMap(VerificationKey.init(jwk:)) }
  }
}
