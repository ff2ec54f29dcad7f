internal import Cryptography
internal import JOSE
package import JSONText
internal import Primitives
package import SecretMemory

/// The body of an ACME request: a JSON Web Signature in the flattened serialisation (RFC 8555, section 6.2; RFC 7515,
/// section 7.2.2).
///
/// Nothing in it may be used before `verify` has succeeded, except to find the key.
package struct SignedRequest: Sendable {
  package let algorithm: String
  package let nonce: String?
  package let url: String?
  package let signer: Signer
  package let payload: [UInt8]
  private let message: [UInt8]
  private let signature: [UInt8]

  /// How the request names the key that signed it.
  package enum Signer: Sendable, Equatable {
    case key(JSONObject)
    /// The URL of the account, or the ID of an external account.
    case keyID(String)
  }

  package init(_ body: [UInt8]) throws(ACMEProblem) {
    guard let body = try? JSONParser.parse(body) else { throw Self.malformed("the body is not JSON") }
    try self.init(body)
  }

  package init(_ body: JSONValue) throws(ACMEProblem) {
    guard let protected = body["protected"]?.stringValue, let payload = body["payload"]?.stringValue,
      let signature = body["signature"]?.stringValue
    else { throw Self.malformed("the body must have the members protected, payload and signature") }
    guard let header = Self.bytes(protected), let header = try? JSONParser.parse(header).objectValue else {
      throw Self.malformed("the protected header is not valid")
    }
    // The unprotected header could contradict the signed one.
    guard body["header"] == nil, header["crit"] == nil, header["b64"] == nil else {
      throw Self.malformed("the signature has an unsupported header")
    }
    guard let payloadBytes = Self.bytes(payload), let signature = Self.bytes(signature) else {
      throw Self.malformed("payload and signature must be in base64url without padding")
    }
    switch (header["jwk"], header["kid"]) {
    case (let key?, nil):
      guard let key = key.objectValue else { throw Self.malformed("jwk is not a key") }
      signer = .key(key)
    case (nil, let id?):
      guard let id = id.stringValue else { throw Self.malformed("kid is not a text") }
      signer = .keyID(id)
    default: throw Self.malformed("the protected header must have either jwk or kid")
    }
    algorithm = header["alg"]?.stringValue ?? ""
    nonce = header["nonce"]?.stringValue
    url = header["url"]?.stringValue
    self.payload = payloadBytes
    self.signature = signature
    message = Array((protected + "." + payload).utf8)
  }

  /// Checks the signature of an account's key.
  package func verify(_ key: AccountKey) throws(ACMEProblem) {
    guard let algorithm = JWSAlgorithm(rawValue: algorithm), algorithm.isFor(key.key.kind) else {
      throw Self.malformed("the signature algorithm does not fit the key")
    }
    guard algorithm.verify(signature, of: message, with: key.key) else {
      throw ACMEProblem(.unauthorized, "the signature is not valid")
    }
  }

  /// Whether somebody who knows the secret has signed this.
  package func isAuthenticated(by secret: SecretBytes) -> Bool {
    let hashes: StringMap<HashFunction> = ["HS256": .sha256, "HS384": .sha384, "HS512": .sha512]
    guard let hash = hashes[algorithm] else { return false }
    let expected = HMACKey(secret, hash: hash).authenticate(message)
    return expected.withUnsafeBytes { expected in signature.withUnsafeBytes { constantTimeEqual(expected, $0) } }
  }

  private static func malformed(_ detail: String) -> ACMEProblem { ACMEProblem(.malformed, detail) }

  private static func bytes(_ text: String) -> [UInt8]? { try? Base64.decode(text, alphabet: .url, padded: false) }
}
