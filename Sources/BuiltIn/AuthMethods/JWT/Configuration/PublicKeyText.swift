internal import EngineAPI
internal import JOSE
internal import Primitives

/// Public keys in PEM. A certificate counts as its key.
enum PublicKeyText {
  static let invalid = EngineError.invalid(
    "error parsing public key: data does not contain any valid public keys")

  static func keys(in text: String) throws(EngineError) -> [VerificationKey] {
    guard let keys = VerificationKey.keys(pem: text) else { throw invalid }
    return keys
  }
}
