internal import Cryptography
internal import JSONText
package import Primitives
package import SecretMemory
internal import VaultRecords

/// The keys of a Vault's entries: one for each term.
package struct VaultKeyring: Sendable {
  package struct Term: Sendable {
    package let number: UInt32
    package let key: SecretBytes
    package let installed: Timestamp?
    let cipher: AESGCM
  }

  static let path = "core/keyring"

  package let terms: [UInt32: Term]
  package let active: UInt32
  /// When Vault changes the key by itself.
  package let rotation: (isEnabled: Bool, maxOperations: Int64, interval: TimeSpan)

  init(_ record: [UInt8], rootKey: SecretBytes) throws(VaultDataError) {
    let damaged = VaultDataError.damaged("the keyring (\(Self.path)) cannot be read")
    guard let cipher = try? AESGCM(key: rootKey) else { throw .wrongKeys("the root key must have 32 bytes") }
    guard let opened = EncryptedEntry(record)?.open(with: cipher, path: Self.path) else {
      throw .wrongKeys("the root key does not open the keyring: the data and the keys are not from the same server")
    }
    guard let json = try? JSONParser.parse(opened, limits: .unlimited), let keys = json["Keys"]?.arrayValue else {
      throw damaged
    }
    var terms: [UInt32: Term] = [:]
    for key in keys {
      guard let number = key["Term"]?.int64Value.flatMap(UInt32.init(exactly:)),
        let value = key["Value"]?.stringValue.flatMap({ try? Base64.decode($0) }),
        let cipher = try? AESGCM(key: SecretBytes(copying: value))
      else { throw damaged }
      terms[number] = Term(
        number: number, key: SecretBytes(copying: value),
        installed: key["InstallTime"]?.stringValue.flatMap { VaultJSON.time($0) }, cipher: cipher)
    }
    guard let active = terms.keys.max() else { throw damaged }
    self.terms = terms
    self.active = active
    let rotation = json["RotationConfig"]
    self.rotation = (
      rotation?["Disabled"]?.boolValue != true, rotation?["MaxOperations"]?.int64Value ?? 0,
      TimeSpan(nanoseconds: rotation?["Interval"]?.int64Value ?? 0)
    )
  }

  /// Nil if no key opens the entry.
  func open(_ record: [UInt8], path: String) -> [UInt8]? {
    guard let entry = EncryptedEntry(record), let term = terms[entry.term] else { return nil }
    return entry.open(with: term.cipher, path: path)
  }
}
