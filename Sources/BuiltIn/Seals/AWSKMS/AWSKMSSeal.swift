internal import AWSClient
internal import HTTPClientAPI
internal import JSONText
package import Primitives
package import SealAPI
internal import SealEnvelope
package import SecretMemory

/// Wraps the root key with a key that AWS KMS keeps, so the server unseals itself at each start.
///
/// The server needs the rights `kms:DescribeKey`, `kms:Encrypt` and `kms:Decrypt`.
package struct AWSKMSSeal: Seal {
  private let service: KeyManagementService
  /// The key's ID, its ARN, or an alias.
  private let keyID: String
  private let envelope: SealEnvelope
  /// The ARN of the key that encrypted last. An alias can lead to another key from one day to the next.
  private let currentKey = Locked<String?>(nil)

  package init(service: KeyManagementService, keyID: String, random: RandomSource) {
    self.service = service
    self.keyID = keyID
    envelope = SealEnvelope(type: "awskms", random: random)
  }

  package var type: String { "awskms" }

  package func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey {
    try envelope.wrap(key) { (dataKey) throws(SealError) in
      let plaintext = dataKey.withBytes { Base64.encode($0) }
      let response = try service.call("Encrypt", ["KeyId": .string(keyID), "Plaintext": .string(plaintext)])
      guard let ciphertext = response["CiphertextBlob"]?.stringValue, let arn = response["KeyId"]?.stringValue else {
        throw .unavailable("AWS KMS returned no ciphertext")
      }
      currentKey.withLock { $0 = arn }
      return SealEnvelope.EncryptedDataKey(text: ciphertext, keyID: arn)
    }
  }

  package func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes {
    try envelope.unwrap(sealed) { (ciphertext) throws(SealError) in try decrypt(ciphertext) }
  }

  /// Decrypts a text in base64 that AWS KMS has encrypted, also for another server.
  package func decrypt(_ ciphertext: String) throws(SealError) -> SecretBytes {
    // The ciphertext names its key. So an alias can lead to a new key while the old one still decrypts.
    let response = try service.call("Decrypt", ["CiphertextBlob": .string(ciphertext)])
    guard let plaintext = response["Plaintext"]?.stringValue.flatMap({ try? Base64.decode($0) }) else {
      throw .unavailable("AWS KMS returned no plaintext")
    }
    return SecretBytes(copying: plaintext)
  }

  package func check() throws(SealError) {
    let response = try service.call("DescribeKey", ["KeyId": .string(keyID)])
    let key = response["KeyMetadata"]
    if let arn = key?["Arn"]?.stringValue { currentKey.withLock { $0 = arn } }
    if key?["Enabled"] == false {
      throw .refused("the AWS KMS key \(keyID) is not enabled: its state is \(key?["KeyState"]?.stringValue ?? "?")")
    }
  }

  package func recognizes(_ sealed: SealedKey) -> Bool {
    sealed.keyID == keyID || sealed.keyID.hasSuffix("/" + keyID) || sealed.keyID == currentKey.withLock { $0 }
  }

  package func isRewrapDue(_ sealed: SealedKey) -> Bool {
    currentKey.withLock { $0 }.map { $0 != sealed.keyID } ?? false
  }
}
