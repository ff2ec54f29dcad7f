internal import Cryptography
internal import Primitives

/// The stored form of a value: a version byte (1), the term of its encryption key (4 bytes, big-endian), a nonce (12),
/// the ciphertext and its tag (16).
///
/// The header and the storage key are authenticated, so a value that was moved to another storage key does not decrypt.
/// An older value that was restored under the same storage key cannot be detected.
///
/// Nonces are 96 random bits. NIST SP 800-38D, section 8.3, allows 2^32 of them for one key; the probability of a
/// repeated nonce is then below 2^-32. A counter would allow more, but it would have to survive crashes, restored
/// snapshots and copied machines, and a repeated value would reveal plaintexts. The barrier counts encryptions, rotates
/// the key well before 2^32, and never exceeds that limit.
enum EncryptedRecord {
  static func seal(
    _ plaintext: [UInt8], key: String, term: Keyring.Term, random: RandomSource
  ) throws(CryptographyError) -> [UInt8] {
    let nonce = random.bytes(AESGCM.nonceBytes)
    var header: [UInt8] = []
    header.reserveCapacity(headerBytes + AESGCM.nonceBytes)
    append(headerOf: term.number, to: &header)
    header.append(contentsOf: nonce)
    return try term.cipher.seal(
      plaintext, after: header, nonce: nonce, associatedData: associatedData(term: term.number, key: key))
  }

  /// The term of the record's key; nil if the bytes are not a record.
  static func term(of record: [UInt8]) -> UInt32? {
    guard record.count >= overhead, record.first == version else { return nil }
    return record[1..<headerBytes].reduce(0) { $0 << 8 | UInt32($1) }
  }

  static func open(_ record: [UInt8], key: String, term: Keyring.Term) throws(CryptographyError) -> [UInt8] {
    guard Self.term(of: record) == term.number else { throw .notAuthentic }
    let start = headerBytes + AESGCM.nonceBytes
    let associated = associatedData(term: term.number, key: key)
    let opened = record.withUnsafeBytes { record in
      term.cipher.open(
        UnsafeRawBufferPointer(rebasing: record[start...]),
        nonce: UnsafeRawBufferPointer(rebasing: record[headerBytes..<start]), associatedData: associated)
    }
    return try opened.get()
  }

  /// The size difference between a record and its value.
  static let overhead = headerBytes + AESGCM.nonceBytes + AESGCM.tagBytes

  private static let version: UInt8 = 1
  private static let headerBytes = 5

  private static func associatedData(term: UInt32, key: String) -> [UInt8] {
    var data: [UInt8] = []
    data.reserveCapacity(headerBytes + key.utf8.count)
    append(headerOf: term, to: &data)
    data.append(contentsOf: key.utf8)
    return data
  }

  private static func append(headerOf term: UInt32, to data: inout [UInt8]) {
    data.append(version)
    withUnsafeBytes(of: term.bigEndian) { data.append(contentsOf: $0) }
  }
}
