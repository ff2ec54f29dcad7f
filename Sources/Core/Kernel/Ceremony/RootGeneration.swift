package import EngineAPI
internal import OpenPGP
internal import Primitives
internal import SecretMemory

/// Generates a root token with the approval of the key shares. Only the client that started the operation can read the
/// token in the response.
package struct RootGeneration: Sendable {
  /// How the response hides the token.
  enum Protection: Sendable {
    case oneTimePassword(String)
    case pgpKey(PGPPublicKey)
  }

  package let nonce: String
  private let protection: Protection
  private var shares: ShareCollection

  /// The length of a root token.
  package static let passwordLength = 28

  init(nonce: String, protection: Protection, threshold: Int) throws(EngineError) {
    if case .oneTimePassword(let password) = protection, password.utf8.count != Self.passwordLength {
      throw .invalid("OTP string is wrong length")
    }
    self.nonce = nonce
    self.protection = protection
    shares = ShareCollection(threshold: threshold)
  }

  package var progress: Int { shares.progress }
  package var required: Int { shares.threshold }

  var pgpFingerprint: String { if case .pgpKey(let key) = protection { key.fingerprint } else { "" } }

  func encode(_ token: String) throws -> String {
    switch protection {
    case .pgpKey(let key): return try key.encrypt(token: token)
    case .oneTimePassword(let password):
      guard let encoded = PaddedToken.encode(token, pad: password) else {
        throw EngineError(status: 500, messages: ["internal error"])
      }
      return encoded
    }
  }

  /// Returns the shares if this was the last one needed, otherwise nil.
  mutating func add(_ share: SecretBytes, nonce suppliedNonce: String) throws(EngineError) -> [SecretBytes]? {
    try ShareCollection.check(share)
    guard constantTimeEqual(suppliedNonce, nonce) else {
      throw .invalid("incorrect nonce supplied; nonce for this root generation operation is \"\(nonce)\"")
    }
    switch shares.add(share) {
    case .repeated: throw .invalid("given key has already been provided during this generation operation")
    case .progress: return nil
    case .complete(let shares): return shares
    }
  }
}

/// A token combined with a one-time password of the same length, as `generate-root` returns it: base64 of their XOR.
package enum PaddedToken {
  package static func encode(_ token: String, pad: String) -> String? {
    combined(Array(token.utf8), pad).map { Base64.encode($0, padded: false) }
  }

  /// - Throws: an `EngineError` with status 400 that says which of the two is wrong.
  package static func decode(_ encoded: String, pad: String) throws(EngineError) -> String {
    guard let bytes = (try? Base64.decode(encoded, padded: false)) ?? (try? Base64.decode(encoded)) else {
      throw .invalid("error decoding base64'd token: illegal base64 data")
    }
    guard let token = combined(bytes, pad) else {
      throw .invalid("error xoring token: length of byte slices is not equivalent: \(bytes.count) != \(pad.utf8.count)")
    }
    return String(decoding: token, as: UTF8.self)
  }

  private static func combined(_ bytes: [UInt8], _ pad: String) -> [UInt8]? {
    guard bytes.count == pad.utf8.count else { return nil }
    return zip(bytes, pad.utf8).map { $0 ^ $1 }
  }
}
