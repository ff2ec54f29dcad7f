internal import EngineAPI
internal import Primitives
internal import X509

/// The fields of a certificate's subject.
struct Subject: Sendable, Equatable {
  var country: [String] = []
  var province: [String] = []
  var locality: [String] = []
  var streetAddress: [String] = []
  var postalCode: [String] = []
  var organization: [String] = []
  var organizationalUnit: [String] = []
  var commonName = ""
  var serialNumber = ""
  var userIDs: [String] = []

  /// The name in DER. Fields without a value are left out.
  var der: [UInt8] {
    typealias Kind = DistinguishedName.AttributeType
    func part(_ type: String, _ values: [String]) -> [DistinguishedName.Attribute] {
      var seen: StringSet = []
      return values.filter { !$0.isEmpty && seen.insert($0).inserted }.map { .init(type: type, value: $0) }
    }
    return DistinguishedName.der(
      [
        part(Kind.country, country), part(Kind.province, province), part(Kind.locality, locality),
        part(Kind.streetAddress, streetAddress), part(Kind.postalCode, postalCode),
        part(Kind.organization, organization), part(Kind.organizationalUnit, organizationalUnit),
        part(Kind.commonName, [commonName]), part(Kind.serialNumber, [serialNumber]),
      ] + userIDs.map { part(Kind.userID, [$0]) })
  }

  /// Refuses control characters. Some programs take a zero byte for the end of a name.
  func check() throws(EngineError) {
    let lists = [
      country, province, locality, streetAddress, postalCode, organization, organizationalUnit, userIDs,
      [commonName, serialNumber],
    ]
    for value in lists.joined() where value.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) {
      throw .invalid("a value of the subject contains control characters")
    }
  }

  /// Whether the name has no attributes. Then the alternative names must be critical (RFC 5280, section 4.2.1.6).
  var isEmpty: Bool { der.count == 2 }
}

extension Subject: Record {
  /// The parts that roles and the requests for authorities have in common.
  static let schema: RecordSchema<Subject> = RecordSchema("a subject") { subject in
    subject.field(\.country, "country", "The subject's country (C).")
    subject.field(\.province, "province", "The subject's state or province (ST).")
    subject.field(\.locality, "locality", "The subject's locality (L).")
    subject.field(\.streetAddress, "street_address", "The subject's street address.")
    subject.field(\.postalCode, "postal_code", "The subject's postal code.")
    subject.field(\.organization, "organization", "The subject's organization (O).")
    subject.field(\.organizationalUnit, "ou", "The subject's organizational unit (OU).")
  }
}
