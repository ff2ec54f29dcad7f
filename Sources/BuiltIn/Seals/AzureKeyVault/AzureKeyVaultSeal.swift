internal import JSONText
package import Primitives
package import SealAPI
package import SealEnvelope
package import SecretMemory

/// Wraps the root key with an RSA key in Azure Key Vault, so the server unseals itself at each start.
///
/// The server needs the rights to wrap and unwrap with the key.
package struct AzureKeyVaultSeal: Seal {
  private static let version = "7.4"

  private let service: CloudKeyService
  /// The URL of the key without a version.
  private let keyURL: String
  private let envelope: SealEnvelope
  private let random: RandomSource
  /// The URL of the version that wrapped last.
  private let currentVersion = Locked<String?>(nil)

  /// - Parameter endpoint: the URL of the key vault, without a slash at its end.
  package init(service: CloudKeyService, endpoint: String, keyName: String, random: RandomSource) {
    self.service = service
    self.random = random
    keyURL = "\(endpoint)/keys/\(PercentEncoding.encode(keyName))"
    envelope = SealEnvelope(type: "azurekeyvault", random: random)
  }

  package var type: String { "azurekeyvault" }

  package func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey {
    try envelope.wrap(key) { (dataKey) throws(SealError) in
      // Without a version, the newest one wraps.
      let response = try call("wrapkey", "", dataKey.withBytes { Base64.encode($0, alphabet: .url, padded: false) })
      guard let wrapped = response["value"]?.stringValue, let id = response["kid"]?.stringValue,
        let version = Self.keyVersion(id)
      else { throw .unavailable("Azure Key Vault returned no wrapped key") }
      currentVersion.withLock { $0 = id }
      return SealEnvelope.EncryptedDataKey(text: "\(version).\(wrapped)", keyID: id)
    }
  }

  package func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes {
    try envelope.unwrap(sealed) { (text) throws(SealError) in
      let parts = text.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
      guard parts.count == 2 else { throw .damaged }
      return try decrypt(parts[1], keyVersion: parts[0])
    }
  }

  /// Decrypts a text in base64url that this version of the key has wrapped, also for another server.
  package func decrypt(_ ciphertext: String, keyVersion: String) throws(SealError) -> SecretBytes {
    guard Self.isVersion(keyVersion) else { throw .damaged }
    let response = try call("unwrapkey", "/" + keyVersion, ciphertext)
    guard let value = response["value"]?.stringValue,
      let key = try? Base64.decode(value, alphabet: .url, padded: value.hasSuffix("="))
    else { throw .unavailable("Azure Key Vault returned no unwrapped key") }
    return SecretBytes(copying: key)
  }

  /// The server may have no other rights than to wrap and unwrap, so this wraps something.
  package func check() throws(SealError) {
    _ = try wrap(SecretBytes(count: SealEnvelope.dataKeyBytes, fill: random.fill))
  }

  package func recognizes(_ sealed: SealedKey) -> Bool { sealed.keyID.hasPrefix(keyURL + "/") }

  package func isRewrapDue(_ sealed: SealedKey) -> Bool {
    currentVersion.withLock { $0 }.map { $0 != sealed.keyID } ?? false
  }

  private func call(_ operation: String, _ version: String, _ value: String) throws(SealError) -> JSONValue {
    try service.post(
      "\(keyURL)\(version)/\(operation)?api-version=\(Self.version)",
      ["alg": "RSA-OAEP-256", "value": .string(value)])
  }

  /// The last part of a key's URL.
  private static func keyVersion(_ id: String) -> String? {
    let version = id.split(separator: "/").last.map(String.init) ?? ""
    return isVersion(version) ? version : nil
  }

  private static func isVersion(_ text: String) -> Bool {
    !text.isEmpty && text.utf8.allSatisfy { Hex.value($0) != nil }
  }
}
