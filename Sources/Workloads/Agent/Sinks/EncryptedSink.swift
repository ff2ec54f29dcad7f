internal import Cryptography
internal import JSONText
internal import Primitives
internal import SecretMemory

/// Encrypts a token for the program that reads the sink. Both sides agree on a key with Curve25519.
struct EncryptedSink {
  private static let keyName = "curve25519_public_key"

  private let settings: SinkEncryption
  private let variables: StringMap<String>
  private let random: RandomSource

  init(_ settings: SinkEncryption, variables: StringMap<String>, random: RandomSource) {
    self.settings = settings
    self.variables = variables
    self.random = random
  }

  /// The reader's public key is read each time, because the reader can replace it.
  func encrypt(_ secret: SecretBytes) throws -> SecretBytes {
    let reader = try readPublicKey()
    let own = try KeyAgreement(
      privateKey: SecretBytes(count: KeyAgreement.keyBytes) { random.fill($0) })
    var key = try own.sharedSecret(with: reader)
    if settings.derivesKey {
      // Both sides must use the public keys in the same order.
      let ownIsFirst = own.publicKey.lexicographicallyPrecedes(reader)
      key = HKDF.derive(
        from: key, salt: ownIsFirst ? own.publicKey : reader, info: ownIsFirst ? reader : own.publicKey, count: 32)
    }
    let nonce = random.bytes(AESGCM.nonceBytes)
    let ciphertext = try AESGCM(key: key).seal(
      secret: secret, nonce: nonce, associatedData: Array(additionalData.utf8))
    let envelope: JSONObject = [
      Self.keyName: .string(Base64.encode(own.publicKey)), "nonce": .string(Base64.encode(nonce)),
      "encrypted_payload": .string(Base64.encode(ciphertext)),
    ]
    return SecretBytes(copying: JSONText(envelope).bytes)
  }

  private var additionalData: String {
    settings.additionalDataVariable.flatMap { variables[$0] } ?? settings.additionalData
  }

  private func readPublicKey() throws(LocalFileError) -> [UInt8] {
    let path = settings.publicKeyFile
    let bytes = try AgentFile.read(path, maxBytes: 64 << 10)
    guard let text = (try? JSONParser.parse(bytes))?[Self.keyName]?.stringValue, let key = try? Base64.decode(text),
      key.count == KeyAgreement.keyBytes
    else { throw LocalFileError("\(path) contains no \(Self.keyName)") }
    return key
  }
}
