internal import Cryptography
internal import Primitives
package import SecretMemory

/// The keys of all terms, for the batch tokens that clients still hold.
package struct VaultKeyList: Sendable {
  private let ciphers: [UInt32: AESGCM]
  private static let entryBytes = 36

  /// Four bytes with the term (big-endian) and 32 with the key, for each term. The caller encrypts it.
  package static func encode(_ terms: [(number: UInt32, key: SecretBytes)]) -> [UInt8] {
    terms.sorted { $0.number < $1.number }.flatMap { term in
      withUnsafeBytes(of: term.number.bigEndian) { Array($0) } + term.key.withBytes { Array($0) }
    }
  }

  package init?(_ bytes: [UInt8]) {
    guard bytes.count % Self.entryBytes == 0 else { return nil }
    var ciphers: [UInt32: AESGCM] = [:]
    for start in stride(from: 0, to: bytes.count, by: Self.entryBytes) {
      let number = bytes[start..<start + 4].reduce(0) { $0 << 8 | UInt32($1) }
      guard let cipher = try? AESGCM(key: SecretBytes(copying: bytes[start + 4..<start + Self.entryBytes])) else {
        return nil
      }
      ciphers[number] = cipher
    }
    self.ciphers = ciphers
  }

  /// Opens a value that is not stored anywhere, so it is not bound to a path.
  package func open(_ record: [UInt8]) -> [UInt8]? {
    guard let entry = EncryptedEntry(record), let cipher = ciphers[entry.term] else { return nil }
    return entry.open(with: cipher, path: "")
  }
}
