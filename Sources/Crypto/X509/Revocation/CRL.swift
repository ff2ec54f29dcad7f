internal import COpenSSL
internal import Cryptography
package import Primitives

/// A CRL, which names revoked certificates (RFC 5280, section 5).
///
/// Unchecked because the library locks the only part that it changes, the order of the entries.
package final class CRL: @unchecked Sendable {
  private let pointer: OpaquePointer

  package let der: [UInt8]
  package let issuer: DistinguishedName
  package let thisUpdate: Timestamp
  /// When the issuer publishes the next CRL at the latest; nil if this CRL does not say.
  package let nextUpdate: Timestamp?

  package init(der: [UInt8]) throws(MalformedStructure) {
    defer { ERR_clear_error() }
    var length = 0
    let parsed = der.withUnsafeBufferPointer { der -> OpaquePointer? in
      var position = der.baseAddress
      let parsed = d2i_X509_CRL(nil, &position, der.count)
      if let position, let start = der.baseAddress { length = position - start }
      return parsed
    }
    guard let parsed else { throw MalformedStructure("the revocation list is malformed") }
    do throws(MalformedStructure) {
      guard length == der.count else { throw MalformedStructure("there are bytes after the revocation list") }
      issuer = try DistinguishedName(X509_CRL_get_issuer(parsed))
      thisUpdate = try ASN1.time(X509_CRL_get0_lastUpdate(parsed))
      nextUpdate = try X509_CRL_get0_nextUpdate(parsed).map { next throws(MalformedStructure) in try ASN1.time(next) }
    } catch {
      X509_CRL_free(parsed)
      throw error
    }
    self.der = der
    pointer = parsed
  }

  /// - Parameter bytes: a PEM text, or DER.
  package convenience init(pemOrDER bytes: [UInt8]) throws(MalformedStructure) {
    guard let text = String(validating: bytes, as: UTF8.self), let block = PEM.first(in: text) else {
      try self.init(der: bytes)
      return
    }
    guard block.label == "X509 CRL" else { throw MalformedStructure("the PEM text contains a \(block.label)") }
    try self.init(der: block.bytes)
  }

  deinit { X509_CRL_free(pointer) }

  /// The serial numbers of the revoked certificates.
  package func serialNumbers() throws(MalformedStructure) -> [SerialNumber] {
    guard let entries = X509_CRL_get_REVOKED(pointer) else { return [] }
    var numbers: [SerialNumber] = []
    for index in 0..<max(0, coffer_revoked_count(entries)) {
      guard let number = X509_REVOKED_get0_serialNumber(coffer_revoked(entries, index)) else { continue }
      numbers.append(try SerialNumber(number))
    }
    return numbers
  }

  /// An entry with its extensions, such as the reason.
  package struct Entry: Sendable, Equatable {
    package let serial: SerialNumber
    package let revoked: Timestamp
    package let extensions: [CertificateExtension]

    package init(serial: SerialNumber, revoked: Timestamp, extensions: [CertificateExtension] = []) {
      self.serial = serial
      self.revoked = revoked
      self.extensions = extensions
    }
  }

  package func entries() throws(MalformedStructure) -> [Entry] {
    guard let revoked = X509_CRL_get_REVOKED(pointer) else { return [] }
    var entries: [Entry] = []
    for index in 0..<max(0, coffer_revoked_count(revoked)) {
      let entry = coffer_revoked(revoked, index)
      guard let number = X509_REVOKED_get0_serialNumber(entry) else { continue }
      var extensions: [CertificateExtension] = []
      for index in 0..<max(0, X509_REVOKED_get_ext_count(entry)) {
        if let raw = X509_REVOKED_get_ext(entry, index) { extensions.append(try CertificateExtension(raw)) }
      }
      let time = try ASN1.time(X509_REVOKED_get0_revocationDate(entry))
      entries.append(Entry(serial: try SerialNumber(number), revoked: time, extensions: extensions))
    }
    return entries
  }

  /// Whether the CRL names the certificate: its serial number, and its issuer, since each issuer has its own numbers.
  package func revokes(_ certificate: Certificate) -> Bool {
    var entry: OpaquePointer?
    // 2 means that the certificate was only on hold, and is not any more.
    return X509_CRL_get0_by_cert(pointer, &entry, certificate.pointer) == 1
  }

  /// Whether both CRLs are about the same certificates: a delta or a partition cannot stand for a complete CRL.
  package func hasScope(of other: CRL) -> Bool {
    issuer == other.issuer && (value(NID_delta_crl) == nil) == (other.value(NID_delta_crl) == nil)
      && value(NID_issuing_distribution_point) == other.value(NID_issuing_distribution_point)
  }

  package func isNewer(than other: CRL) -> Bool {
    // In DER, the length comes first, so positive numbers sort as their bytes.
    guard let own = value(NID_crl_number), let theirs = other.value(NID_crl_number), own != theirs else {
      return thisUpdate > other.thisUpdate
    }
    return theirs.lexicographicallyPrecedes(own) && thisUpdate >= other.thisUpdate
  }

  private func value(_ type: Int32) -> [UInt8]? {
    X509_CRL_get_ext(pointer, X509_CRL_get_ext_by_NID(pointer, type, -1)).map {
      (try? CertificateExtension($0).value) ?? []
    }
  }

  /// Whether the authority signed this CRL.
  package func isSigned(by authority: Certificate) -> Bool {
    defer { ERR_clear_error() }
    guard let key = X509_get0_pubkey(authority.pointer) else { return false }
    return X509_CRL_verify(pointer, key) == 1
  }
}
