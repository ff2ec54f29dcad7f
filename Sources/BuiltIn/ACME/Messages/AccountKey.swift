package import Cryptography
internal import JOSE
package import JSONText
internal import Primitives

/// The public key of an ACME account.
package struct AccountKey: Sendable {
  package let key: AsymmetricKey
  /// Identifies the key (RFC 7638).
  package let thumbprint: String
  /// The key as a JSON Web Key, with the members that its type requires.
  package let jwk: JSONObject

  package init(jwk: JSONObject) throws(ACMEProblem) {
    guard let read = VerificationKey(jwk: jwk), let canonical = Self.canonical(read.key) else {
      throw ACMEProblem(.malformed, "jwk must be an RSA key of 2048 to 8192 bits, an EC key or an Ed25519 key")
    }
    key = read.key
    self.jwk = canonical
    thumbprint = Base64.encode(
      HashFunction.sha256.digest(of: JSONText(sorting: .object(canonical)).bytes), alphabet: .url, padded: false)
  }

  /// Written anew from the key, so that one key has one thumbprint.
  private static func canonical(_ key: AsymmetricKey) -> JSONObject? {
    let names: [String]
    switch key.kind {
    // A check with a longer key takes long, and anybody can ask for one.
    case .rsa(let bits) where (2048...8192).contains(bits): names = ["e", "kty", "n"]
    case .ecdsa: names = ["crv", "kty", "x", "y"]
    case .ed25519: names = ["crv", "kty", "x"]
    default: return nil
    }
    guard let whole = try? JSONWebKey.publicKey(key, id: "", algorithm: .rs256) else { return nil }
    return JSONObject(members: whole.members.filter { names.contains($0.name) })
  }

  /// What the client publishes so that the server can validate that it controls an identifier (RFC 8555, section 8.1).
  package static func authorization(token: String, thumbprint: String) -> String { token + "." + thumbprint }
}
