package import Cryptography
internal import Primitives

/// An entry as the barrier writes it: the term (4 bytes, big-endian), the version (1), the nonce (12), then the result
/// of AES-256-GCM. Version 2 binds the value to its path.
package struct EncryptedEntry {
  package let term: UInt32
  private let version: UInt8
  private let record: [UInt8]
  private static let headBytes = 17

  package init?(_ record: [UInt8]) {
    guard record.count >= Self.headBytes + AESGCM.tagBytes, record[4] == 1 || record[4] == 2 else { return nil }
    term = record[..<4].reduce(0) { $0 << 8 | UInt32($1) }
    version = record[4]
    self.record = record
  }

  package func open(with cipher: AESGCM, path: String) -> [UInt8]? {
    try? cipher.open(
      record[Self.headBytes...], nonce: Array(record[5..<Self.headBytes]),
      associatedData: version == 2 ? Array(path.utf8) : [])
  }
}
