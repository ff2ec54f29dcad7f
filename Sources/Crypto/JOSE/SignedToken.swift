package import Cryptography
package import JSONText
internal import Primitives

/// A JSON Web Token (RFC 7519) in the compact serialisation of JSON Web Signature (RFC 7515, section 7.1).
///
/// Don't use its contents before `isSigned(by:algorithm:)` has returned true.
package struct SignedToken: Sendable {
  package let header: JSONObject
  package let claims: JSONObject
  private let message: [UInt8]
  private let signature: [UInt8]

  /// - Parameter header: the members besides `alg`.
  package static func sign(
    _ claims: JSONObject, header: JSONObject, algorithm: JWSAlgorithm, key: AsymmetricKey
  ) throws(CryptographyError) -> String {
    var header = header
    header["alg"] = .string(algorithm.rawValue)
    let message = part(JSONText(sorting: .object(header))) + "." + part(JSONText(sorting: .object(claims)))
    let signature = try algorithm.sign(Array(message.utf8), with: key)
    return message + "." + Base64.encode(signature, alphabet: .url, padded: false)
  }

  private static func part(_ text: JSONText) -> String { Base64.encode(text.bytes, alphabet: .url, padded: false) }

  private static let maximumBytes = 1 << 20

  /// Nil if the text is not a token in this form.
  package init?(_ text: String) {
    guard text.utf8.count <= Self.maximumBytes else { return nil }
    let bytes = Array(text.utf8)
    let dot = UInt8(ascii: ".")
    guard let first = bytes.firstIndex(of: dot), let second = bytes[(first + 1)...].firstIndex(of: dot),
      let header = Self.object(bytes[..<first]), let claims = Self.object(bytes[(first + 1)..<second]),
      let signature = Self.bytes(bytes[(second + 1)...])
    else { return nil }
    self.header = header
    self.claims = claims
    self.signature = signature
    message = Array(bytes[..<second])
  }

  /// - Parameter algorithm: the key's algorithm. The token must name the same one (RFC 8725, section 3.1).
  package func isSigned(by key: AsymmetricKey, algorithm: JWSAlgorithm) -> Bool {
    // No critical extension is supported (RFC 7515, section 4.1.11).
    header["alg"]?.stringValue == algorithm.rawValue && header["crit"] == nil
      && algorithm.verify(signature, of: message, with: key)
  }

  /// Tries the keys with the token's key ID and those without an ID, or all keys if the token has no key ID.
  /// - Parameter algorithms: the algorithms that the verifier allows.
  package func isSigned(byOneOf keys: [VerificationKey], algorithms: [JWSAlgorithm]) -> Bool {
    guard let algorithm = header["alg"]?.stringValue.flatMap(JWSAlgorithm.init), algorithms.contains(algorithm)
    else { return false }
    let id = header["kid"]?.stringValue
    return keys.contains { key in
      (id == nil || key.id == nil || key.id == id) && key.canVerify(algorithm)
        && isSigned(by: key.key, algorithm: algorithm)
    }
  }

  private static func bytes(_ part: ArraySlice<UInt8>) -> [UInt8]? {
    try? Base64.decode(String(decoding: part, as: UTF8.self), alphabet: .url, padded: false)
  }

  private static func object(_ part: ArraySlice<UInt8>) -> JSONObject? {
    bytes(part).flatMap { try? JSONParser.parse($0).objectValue }
  }
}
