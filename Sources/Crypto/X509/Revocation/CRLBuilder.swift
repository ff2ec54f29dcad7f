package import Cryptography
package import Primitives

/// Builds and signs a CRL (RFC 5280, section 5).
///
/// Entries are kept in DER, so a CRL with a million of them needs no more memory than its text.
package struct CRLBuilder: Sendable {
  package var number: UInt64
  package var thisUpdate: Timestamp
  package var nextUpdate: Timestamp
  /// The number of the complete CRL that this delta CRL adds to. Nil for a complete CRL.
  package var baseNumber: UInt64?
  private var entries: [UInt8] = []

  package init(number: UInt64, thisUpdate: Timestamp, nextUpdate: Timestamp, baseNumber: UInt64? = nil) {
    self.number = number
    self.thisUpdate = thisUpdate
    self.nextUpdate = nextUpdate
    self.baseNumber = baseNumber
  }

  /// An entry of the CRL in DER.
  package static func entry(
    _ serial: SerialNumber, at time: Timestamp, extensions: [CertificateExtension] = []
  ) -> [UInt8] {
    DER.sequence(
      DER.integer(serial.magnitude), DER.time(time), extensions.isEmpty ? [] : DER.sequence(of: extensions.map(\.der)))
  }

  /// - Parameter entries: one or more, as `entry` returns them.
  package mutating func add(_ entries: some Sequence<UInt8>) { self.entries += entries }

  /// The whole CRL in DER.
  /// - Parameters:
  ///   - issuer: its certificate. Name and key identifier are copied from it byte by byte.
  ///   - extensions: further ones.
  package func sign(
    issuer: Certificate, key: AsymmetricKey, _ algorithm: SignatureAlgorithm,
    extensions more: [CertificateExtension] = []
  ) throws(CryptographyError) -> [UInt8] {
    var extensions: [CertificateExtension] = []
    if !issuer.subjectKeyID.isEmpty {
      let id = DER.sequence(DER.implicit(0, issuer.subjectKeyID))
      extensions.append(CertificateExtension(type: "2.5.29.35", value: id))
    }
    extensions.append(CertificateExtension(type: "2.5.29.20", value: DER.integer(number)))
    if let baseNumber {
      extensions.append(CertificateExtension(type: "2.5.29.27", isCritical: true, value: DER.integer(baseNumber)))
    }
    let contents = DER.sequence(
      DER.integer(1), algorithm.identifier, issuer.subject.der, DER.time(thisUpdate), DER.time(nextUpdate),
      // A CRL without entries leaves the field out.
      entries.isEmpty ? [] : DER.value(.sequence, entries),
      DER.explicit(0, DER.sequence(of: (extensions + more).map(\.der))))
    return try key.signed(contents, algorithm)
  }
}
