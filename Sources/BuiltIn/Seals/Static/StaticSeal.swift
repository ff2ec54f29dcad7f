internal import Cryptography
package import Primitives
package import SealAPI
package import SecretMemory

/// Wraps the root key with a key from a file, an environment variable or the configuration, so the server unseals
/// itself at each start.
///
/// To rotate that key, configure the old one as the previous key. It still unwraps the root key, and `isRewrapDue` then
/// says that the root key must be wrapped again.
package struct StaticSeal: Seal {
  /// The parameters of the `seal "static"` stanza.
  package struct Configuration: Sendable, Equatable {
    package var currentKeyID: String
    package var currentKey: String
    package var previousKeyID: String
    package var previousKey: String

    package init(currentKeyID: String, currentKey: String, previousKeyID: String = "", previousKey: String = "") {
      self.currentKeyID = currentKeyID
      self.currentKey = currentKey
      self.previousKeyID = previousKeyID
      self.previousKey = previousKey
    }
  }

  /// Returns the key that a parameter refers to, if another system has it. Nil for all other parameters.
  package typealias Fetch = @Sendable (_ parameter: String) throws(SealError) -> SecretBytes?

  private struct Key: Sendable {
    let id: String
    let ciphers: StaticKeySource.Ciphers
    var purpose: String { "seal/static/" + id }
  }

  private let current: Key
  private let previous: Key?
  private let random: RandomSource

  /// Reads the keys. Later changes of a key file have no effect. Throws `.refused` with a message for the operator.
  package init(
    _ configuration: Configuration, random: RandomSource,
    environment: @escaping @Sendable (String) -> String? = { ProcessEnvironment.variable($0) },
    fetch: @escaping Fetch = { _ in nil }
  ) throws(SealError) {
    guard !configuration.currentKeyID.isEmpty else { throw .refused("current_key_id must be set") }
    guard !configuration.currentKey.isEmpty else { throw .refused("current_key must be set") }
    guard configuration.previousKeyID.isEmpty == configuration.previousKey.isEmpty else {
      throw .refused("previous_key and previous_key_id must be set together")
    }
    guard configuration.previousKeyID != configuration.currentKeyID else {
      throw .refused("previous_key_id must differ from current_key_id")
    }
    self.random = random
    let source = StaticKeySource(environment: environment, fetch: fetch)
    current = Key(
      id: configuration.currentKeyID,
      ciphers: try source.ciphers(configuration.currentKey, parameter: "current_key"))
    if configuration.previousKeyID.isEmpty {
      previous = nil
    } else {
      previous = Key(
        id: configuration.previousKeyID,
        ciphers: try source.ciphers(configuration.previousKey, parameter: "previous_key"))
    }
  }

  package var type: String { "static" }
  package var previousKeyID: String? { previous?.id }
  package var keyFingerprint: [UInt8]? { current.ciphers.fingerprint }

  package func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey {
    do throws(CryptographyError) {
      let ciphertext = try current.ciphers.wrapping.wrap(key, purpose: current.purpose, random: random)
      return SealedKey(ciphertext: ciphertext, keyID: current.id)
    } catch {
      throw .unavailable("the cryptographic library could not encrypt the key")
    }
  }

  package func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes {
    try open(with: sealed.keyID) { try $0.ciphers.wrapping.unwrap(sealed.ciphertext, purpose: $0.purpose) }
  }

  /// Decrypts what the static seal of OpenBao has encrypted: by AES-GCM, without associated data.
  package func decrypt(_ ciphertext: [UInt8], nonce: [UInt8], keyID: String) throws(SealError) -> SecretBytes {
    guard nonce.count == AESGCM.nonceBytes else { throw .damaged }
    return try open(with: keyID) { try $0.ciphers.plain.openSecret(ciphertext, nonce: nonce) }
  }

  private func open(with id: String, _ decrypt: (Key) throws -> SecretBytes) throws(SealError) -> SecretBytes {
    guard let key = key(id) else {
      throw .refused(
        "the root key was wrapped with the key \"\(id)\", but neither current_key_id nor previous_key_id has "
          + "this value: configure that key as previous_key and restart")
    }
    do { return try decrypt(key) } catch {
      throw .refused("the key configured as \"\(key.id)\" is not the key that wrapped the root key")
    }
  }

  package func recognizes(_ sealed: SealedKey) -> Bool { key(sealed.keyID) != nil }

  package func isRewrapDue(_ sealed: SealedKey) -> Bool { sealed.keyID != current.id }

  private func key(_ id: String) -> Key? { id == current.id ? current : previous.flatMap { $0.id == id ? $0 : nil } }
}
