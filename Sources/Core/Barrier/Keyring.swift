internal import Cryptography
internal import Primitives
internal import SecretMemory

/// The encryption keys of all terms, and the settings for rotation.
///
/// The stored form is a version byte (1), a check value of the root key (16 bytes), and the keyring, encrypted with the
/// root key. The check value distinguishes a wrong key from a damaged keyring. It is derived from the root key and
/// reveals nothing about it. The keyring contains the number of terms (4 bytes); for each term its number (4),
/// installation time (8, nanoseconds) and key (32); then whether rotation is enabled (1), the maximum number of
/// operations (8) and the interval (8, nanoseconds). Numbers are big-endian. In version 2, the
/// plaintext records follow, each as the length (4) and the bytes of its key and of its value.
struct Keyring: Sendable {
  final class Term: Sendable {
    let number: UInt32
    let installTime: Timestamp
    let key: SecretBytes
    let cipher: AESGCM

    init(number: UInt32, installTime: Timestamp, key: SecretBytes) throws(CryptographyError) {
      self.number = number
      self.installTime = installTime
      self.key = key
      cipher = try AESGCM(key: key)
    }
  }

  private(set) var terms: [UInt32: Term]
  private(set) var active: Term
  var rotation: RotationConfiguration
  /// What the records outside the barrier must be. They are here because nobody can remove the keyring and keep the
  /// data. Nil in version 1.
  var plaintext: StringMap<[UInt8]>?

  static let keyBytes = 32

  /// A new keyring with one key.
  init(firstTerm number: UInt32 = 1, now: Timestamp, random: RandomSource) throws(CryptographyError) {
    active = try Term(number: number, installTime: now, key: SecretBytes(count: Self.keyBytes, fill: random.fill))
    terms = [number: active]
    rotation = RotationConfiguration()
  }

  func term(_ number: UInt32) -> Term? { number == active.number ? active : terms[number] }

  /// Returns a keyring with an additional key, which is now the active one.
  func rotated(now: Timestamp, random: RandomSource) throws(CryptographyError) -> Keyring {
    // After 2^32 rotations, which never happen in practice, keep the old key.
    guard active.number < .max else { throw .library }
    var next = self
    let key = SecretBytes(count: Self.keyBytes, fill: random.fill)
    next.active = try Term(number: active.number + 1, installTime: now, key: key)
    next.terms[next.active.number] = next.active
    return next
  }

  // MARK: Stored form

  func sealed(with root: SecretBytes, random: RandomSource) throws(CryptographyError) -> [UInt8] {
    let version = plaintext == nil ? 1 : Self.version
    return [version] + Self.check(of: root)
      + (try WrappingKey(root).wrap(encoded, purpose: Self.purpose(version), random: random))
  }

  init(sealed: [UInt8], root: SecretBytes) throws(BarrierError) {
    guard let version = sealed.first, (1...Self.version).contains(version), sealed.count > 1 + Self.checkBytes
    else {
      throw .damaged("the keyring in the store is damaged or of a later version: restore a snapshot")
    }
    guard let wrapping = try? WrappingKey(root) else { throw .wrongKey }
    let check = Self.check(of: root)
    let matches = sealed.withUnsafeBytes { sealed in
      check.withUnsafeBytes { check in
        constantTimeEqual(UnsafeRawBufferPointer(rebasing: sealed[1...Self.checkBytes]), check)
      }
    }
    guard matches else { throw .wrongKey }
    guard let encoded = try? wrapping.unwrap(Array(sealed[(1 + Self.checkBytes)...]), purpose: Self.purpose(version)),
      let keyring = encoded.withBytes({ Keyring(encoded: $0, version: version) })
    else { throw .damaged("the keyring in the store is damaged: restore a snapshot") }
    self = keyring
  }

  private var encoded: SecretBytes {
    let terms = terms.values.sorted { $0.number < $1.number }
    let texts: [[UInt8]] = (plaintext ?? [:]).sorted { $0.key < $1.key }.flatMap { [Array($0.key.utf8), $0.value] }
    let textBytes = texts.reduce(0) { $0 + 4 + $1.count }
    return SecretBytes(count: 4 + terms.count * Self.termBytes + 17 + textBytes) { out in
      var at = 0
      func put(_ value: some FixedWidthInteger) {
        withUnsafeBytes(of: value.bigEndian) { bytes in
          for byte in bytes {
            out[at] = byte
            at += 1
          }
        }
      }
      put(UInt32(truncatingIfNeeded: terms.count))
      for term in terms {
        put(term.number)
        put(term.installTime.nanoseconds)
        term.key.withBytes { key in
          for byte in key {
            out[at] = byte
            at += 1
          }
        }
      }
      put(UInt8(rotation.enabled ? 1 : 0))
      put(rotation.maxOperations)
      put(rotation.interval.nanoseconds)
      for text in texts {
        put(UInt32(truncatingIfNeeded: text.count))
        for byte in text { put(byte) }
      }
    }
  }

  private init?(encoded bytes: UnsafeRawBufferPointer, version: UInt8) {
    guard bytes.count >= 4 else { return nil }
    let count = Int(bytes.loadUnaligned(as: UInt32.self).bigEndian)
    let end = 4 + count * Self.termBytes + 17
    guard count > 0, bytes.count >= end, let records = Self.records(ArraySlice(bytes[end...])),
      version > 1 || records.isEmpty
    else { return nil }
    plaintext = version > 1 ? records : nil
    var terms: [UInt32: Term] = [:]
    var last: Term?
    for i in 0..<count {
      let at = 4 + i * Self.termBytes
      let number = bytes.loadUnaligned(fromByteOffset: at, as: UInt32.self).bigEndian
      let time = bytes.loadUnaligned(fromByteOffset: at + 4, as: Int64.self).bigEndian
      let key = SecretBytes(copying: bytes[(at + 12)..<(at + Self.termBytes)])
      guard number > last?.number ?? 0,
        let term = try? Term(number: number, installTime: Timestamp(nanoseconds: time), key: key)
      else { return nil }
      terms[number] = term
      last = term
    }
    guard let last else { return nil }
    let at = 4 + count * Self.termBytes
    self.terms = terms
    active = last
    rotation = RotationConfiguration(
      enabled: bytes[at] != 0,
      maxOperations: bytes.loadUnaligned(fromByteOffset: at + 1, as: Int64.self).bigEndian,
      interval: TimeSpan(nanoseconds: bytes.loadUnaligned(fromByteOffset: at + 9, as: Int64.self).bigEndian))
  }

  private static func records(_ bytes: ArraySlice<UInt8>) -> StringMap<[UInt8]>? {
    var rest = bytes
    var records: StringMap<[UInt8]> = [:]
    func next() -> [UInt8]? {
      let end = 4 + rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
      defer { rest = rest.dropFirst(end) }
      return rest.count < end ? nil : Array(rest.prefix(end).dropFirst(4))
    }
    while !rest.isEmpty {
      guard let key = next(), let value = next() else { return nil }
      records[String(decoding: key, as: UTF8.self)] = value
    }
    return records
  }

  private static func check(of root: SecretBytes) -> [UInt8] {
    HKDF.derive(from: root, info: "barrier keyring check", count: checkBytes).withBytes { Array($0) }
  }

  /// So that a keyring cannot pass as one of an earlier version.
  private static func purpose(_ version: UInt8) -> String {
    version == 1 ? "barrier keyring" : "barrier keyring \(version)"
  }

  static let version: UInt8 = 2
  private static let checkBytes = 16
  private static let termBytes = 4 + 8 + keyBytes
}
