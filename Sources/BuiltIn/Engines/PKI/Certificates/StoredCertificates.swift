internal import EngineAPI
internal import Primitives
internal import StorageAPI
internal import X509

/// Issued certificates, by serial number.
extension PKIMount {
  static let certificatesFolder = "certificates/"
  static func certificateKey(_ serial: SerialNumber) -> String { certificatesFolder + serial.hyphenHex }

  /// Nil if it was not stored, or is already deleted.
  func storedCertificate(_ serial: SerialNumber) throws -> Certificate? {
    guard let stored = try storage.get(Self.certificateKey(serial)) else { return nil }
    guard let certificate = try? Certificate(der: stored.bytes) else {
      throw StoreError.damaged("the record of a certificate cannot be read: restore a snapshot")
    }
    return certificate
  }

  func store(_ certificate: Certificate) throws {
    try storage.put(Self.certificateKey(certificate.serialNumber), certificate.der)
  }

  func store(_ issued: IssuedCertificate) throws {
    try storage.put(Self.certificateKey(issued.serialNumber), issued.der)
  }

  /// The serial number in a storage key, as responses have it. Lists convert thousands, so this only swaps bytes.
  static func shownSerial(_ stored: String) -> String {
    String(decoding: Array(stored.utf8).map { $0 == UInt8(ascii: "-") ? UInt8(ascii: ":") : $0 }, as: UTF8.self)
  }

  /// Some certificates in the order of their storage keys.
  /// - Parameter after: the last serial number of the previous call, as it was returned.
  func storedSerials(after: String? = nil, limit: Int) throws -> [String] {
    try storage.list(Self.certificatesFolder, after: after, limit: limit)
  }
}
