internal import JSONText
package import Primitives
package import SealAPI
package import SealEnvelope
package import SecretMemory

/// Wraps the root key with a key that Google Cloud KMS keeps, so the server unseals itself at each start.
///
/// The server needs the role `roles/cloudkms.cryptoKeyEncrypterDecrypter` for the key.
package struct GCPCKMSSeal: Seal {
  /// The full name of a key: `projects/…/locations/…/keyRings/…/cryptoKeys/…`.
  package struct KeyName: Sendable {
    let path: String

    package init(project: String, region: String, keyRing: String, key: String) {
      path = [("projects", project), ("locations", region), ("keyRings", keyRing), ("cryptoKeys", key)]
        .map { "\($0.0)/\(PercentEncoding.encode($0.1))" }.joined(separator: "/")
    }
  }

  private let service: CloudKeyService
  private let endpoint: String
  private let keyName: KeyName
  private let envelope: SealEnvelope
  private let random: RandomSource
  /// The version of the key that encrypted last. Google Cloud can rotate keys regularly.
  private let currentVersion = Locked<String?>(nil)

  /// - Parameter endpoint: the URL of the service, without a slash at its end.
  package init(service: CloudKeyService, endpoint: String, keyName: KeyName, random: RandomSource) {
    self.service = service
    self.endpoint = endpoint
    self.keyName = keyName
    self.random = random
    envelope = SealEnvelope(type: "gcpckms", random: random)
  }

  package var type: String { "gcpckms" }

  package func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey {
    try envelope.wrap(key) { (dataKey) throws(SealError) in
      let response = try call("encrypt", ["plaintext": .string(dataKey.withBytes { Base64.encode($0) })])
      guard let ciphertext = response["ciphertext"]?.stringValue, let version = response["name"]?.stringValue else {
        throw .unavailable("Google Cloud KMS returned no ciphertext")
      }
      currentVersion.withLock { $0 = version }
      return SealEnvelope.EncryptedDataKey(text: ciphertext, keyID: version)
    }
  }

  package func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes {
    try envelope.unwrap(sealed) { (ciphertext) throws(SealError) in try decrypt(ciphertext) }
  }

  /// Decrypts a text in base64 that the key has encrypted, also for another server.
  package func decrypt(_ ciphertext: String) throws(SealError) -> SecretBytes {
    // The ciphertext names the version of the key.
    let response = try call("decrypt", ["ciphertext": .string(ciphertext)])
    guard let plaintext = response["plaintext"]?.stringValue.flatMap({ try? Base64.decode($0) }) else {
      throw .unavailable("Google Cloud KMS returned no plaintext")
    }
    return SecretBytes(copying: plaintext)
  }

  /// The server may have no other rights than to encrypt and decrypt, so this encrypts something.
  package func check() throws(SealError) {
    _ = try wrap(SecretBytes(count: SealEnvelope.dataKeyBytes, fill: random.fill))
  }

  package func recognizes(_ sealed: SealedKey) -> Bool { sealed.keyID.hasPrefix(keyName.path + "/") }

  package func isRewrapDue(_ sealed: SealedKey) -> Bool {
    currentVersion.withLock { $0 }.map { $0 != sealed.keyID } ?? false
  }

  private func call(_ operation: String, _ fields: JSONObject) throws(SealError) -> JSONValue {
    try service.post("\(endpoint)/v1/\(keyName.path):\(operation)", fields)
  }
}
