package import HTTPClientAPI
internal import JSONText
package import Primitives
package import SealAPI
internal import SealEnvelope
package import SecretMemory

/// Wraps the root key with a key of the transit engine of another server.
package struct TransitSeal: Seal {
  package struct Configuration: Sendable {
    /// The URL of the other server.
    package var address: String
    package var token: SecretBytes
    /// Empty for none.
    package var namespace = ""
    package var mountPath: String
    package var keyName: String
    package var renewsToken = true
    package var tls = OutboundTLS()

    package init(address: String, token: SecretBytes, mountPath: String, keyName: String) {
      self.address = address
      self.token = token
      self.mountPath = mountPath
      self.keyName = keyName
    }
  }

  private let server: KeyServer
  private let token: TokenRenewal
  /// The engine's path and the key's name.
  private let key: (mount: String, name: String)
  private let envelope: SealEnvelope
  private let random: RandomSource
  /// The version of the key that encrypted last.
  private let currentVersion = Locked<String?>(nil)

  package init(_ configuration: Configuration, http: any HTTPClient, clock: WallClock, random: RandomSource) {
    server = KeyServer(configuration: configuration, http: http)
    token = TokenRenewal(server: server, clock: clock, isEnabled: configuration.renewsToken)
    let mount = configuration.mountPath.utf8.split(separator: UInt8(ascii: "/"))
      .map { String(decoding: $0, as: UTF8.self) }.joined(separator: "/")
    key = (mount, configuration.keyName)
    envelope = SealEnvelope(type: "transit", random: random)
    self.random = random
  }

  package var type: String { "transit" }

  package func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey {
    token.renewIfDue()
    return try envelope.wrap(key) { (dataKey) throws(SealError) in
      let plaintext = dataKey.withBytes { Base64.encode($0) }
      let response = try server.call(path("encrypt"), ["plaintext": .string(plaintext)])
      guard let ciphertext = response["data"]?["ciphertext"]?.stringValue else {
        throw .unavailable("the transit engine returned no ciphertext")
      }
      let version = Self.version(ciphertext)
      currentVersion.withLock { $0 = version }
      return SealEnvelope.EncryptedDataKey(text: ciphertext, keyID: keyID + ":" + version)
    }
  }

  package func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes {
    token.renewIfDue()
    return try envelope.unwrap(sealed) { (ciphertext) throws(SealError) in try decrypt(ciphertext) }
  }

  /// Decrypts a text with the seal's key, also one that another server has encrypted.
  package func decrypt(_ ciphertext: String) throws(SealError) -> SecretBytes {
    let response = try server.call(path("decrypt"), ["ciphertext": .string(ciphertext)])
    guard let plaintext = response["data"]?["plaintext"]?.stringValue.flatMap({ try? Base64.decode($0) }) else {
      throw .unavailable("the transit engine returned no plaintext")
    }
    return SecretBytes(copying: plaintext)
  }

  /// The token may have no other rights than to encrypt and decrypt, so this encrypts something.
  package func check() throws(SealError) {
    _ = try wrap(SecretBytes(count: SealEnvelope.dataKeyBytes, fill: random.fill))
  }

  package var credentialsEnd: Timestamp? { token.end }

  package func maintain() { token.renewIfDue() }

  package func recognizes(_ sealed: SealedKey) -> Bool { sealed.keyID.hasPrefix(keyID + ":") }

  package func isRewrapDue(_ sealed: SealedKey) -> Bool {
    currentVersion.withLock { $0 }.map { sealed.keyID != keyID + ":" + $0 } ?? false
  }

  private var keyID: String { key.mount + "/" + key.name }

  private func path(_ operation: String) -> String {
    PercentEncoding.encode(key.mount, keeping: "/") + "/\(operation)/" + PercentEncoding.encode(key.name)
  }

  /// `v3` of `vault:v3:…`.
  private static func version(_ ciphertext: String) -> String {
    let parts = ciphertext.utf8.split(separator: UInt8(ascii: ":"), maxSplits: 2)
    return parts.count == 3 ? String(decoding: parts[1], as: UTF8.self) : ""
  }
}
