internal import Cryptography
internal import Primitives

/// A policy under which a certificate was issued (RFC 5280, section 4.2.1.4).
package struct CertificatePolicy: Sendable, Equatable {
  /// An object identifier.
  package var id: String
  /// The URL of the certification practice statement; empty if there is none.
  package var statementURL: String
  /// A text that programs can show to their users; empty if there is none.
  package var notice: String

  package init(id: String, statementURL: String = "", notice: String = "") {
    self.id = id
    self.statementURL = statementURL
    self.notice = notice
  }

  fileprivate var der: [UInt8] {
    var qualifiers: [[UInt8]] = []
    if !statementURL.isEmpty {
      qualifiers.append(qualifier("1.3.6.1.5.5.7.2.1", DER.value(.ia5String, Array(statementURL.utf8))))
    }
    if !notice.isEmpty {
      qualifiers.append(qualifier("1.3.6.1.5.5.7.2.2", DER.sequence(DER.value(.utf8String, Array(notice.utf8)))))
    }
    let id = DER.objectIdentifier(id) ?? []
    return qualifiers.isEmpty ? DER.sequence(id) : DER.sequence(id, DER.sequence(of: qualifiers))
  }

  private func qualifier(_ type: String, _ value: [UInt8]) -> [UInt8] {
    DER.sequence(DER.objectIdentifier(type) ?? [], value)
  }
}

extension CertificateExtension {
  package static func policies(_ policies: [CertificatePolicy]) -> CertificateExtension {
    CertificateExtension(type: TypeID.policies, value: DER.sequence(of: policies.map(\.der)))
  }
}
