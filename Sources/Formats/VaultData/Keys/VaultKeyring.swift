internal import Cryptography
internal import JSONText
package import Primitives
package import SecretMemory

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
      throw .wrongKeys("the root key does not open the keyring: the data and the keys are not from the same Vault")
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

/// An entry as the barrier writes it: the term (4 bytes, big-endian), the version (1), the nonce (12), then the result
/// of AES-256-GCM. Version 2 binds the value to its path.
package struct EncryptedEntry {
  let term: UInt32
  private let version: UInt8
  private let record: [UInt8]
  private static let headBytes = 17

  init?(_ record: [UInt8]) {
    guard record.count >= Self.headBytes + AESGCM.tagBytes, record[4] == 1 || record[4] == 2 else { return nil }
    term = record[..<4].reduce(0) { $0 << 8 | UInt32($1) }
    version = record[4]
    self.record = record
  }

  func open(with cipher: AESGCM, path: String) -> [UInt8]? {
    try? cipher.open(
      record[Self.headBytes...], nonce: Array(record[5..<Self.headBytes]),
      associatedData: version == 2 ? Array(path.utf8) : [])
  }
}
