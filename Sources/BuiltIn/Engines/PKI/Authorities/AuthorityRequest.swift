internal import EngineAPI
internal import Primitives
internal import X509

/// What a client requests for the certificate of an authority.
struct AuthorityRequest: Sendable {
  var subject = Subject()
  var names = AlternativeNames()
  /// Nil if the request has none.
  var pathLength: Int?
  var keyUsage: KeyUsage = [.certificateSigning, .crlSigning]
  var constraints = NameConstraints()
  var lifetime = Lifetime.Request()
  var notBefore = TimeSpan.seconds(30)

  /// - Parameter commonName: counts if the request has none.
  init(_ call: Call, commonName: String = "") throws {
    subject.commonName = try call[IssueFields.commonName] ?? ""
    if subject.commonName.isEmpty { subject.commonName = commonName }
    subject.serialNumber = try call[IssueFields.serialNumber] ?? ""
    try subject.update(from: call)

    try names.addNames(of: call)
    // The single word "Root" is not a host name.
    if !(try call[IssueFields.excludesCommonName] ?? false), subject.commonName.contains(".") {
      try names.add(commonName: subject.commonName)
    }
    try names.normalize()
    try subject.check()

    pathLength = try Self.pathLength(call)
    keyUsage.formUnion(UsageNames.keyUsage(try call[AuthorityFields.keyUsage] ?? []))
    constraints = try NameConstraints(call)
    lifetime = try IssueFields.lifetime(call)
    notBefore = try call[AuthorityFields.notBefore] ?? notBefore
  }

  private static func pathLength(_ call: Call) throws(EngineError) -> Int? {
    guard let length = try call[AuthorityFields.pathLength], length != -1 else { return nil }
    guard length >= 0 else {
      throw .invalid(
        "requested max_path_length \(length) is invalid: must be a non-negative integer or -1 for no constraint")
    }
    return Int(clamping: length)
  }

  static let zeroPathWarning =
    "Max path length of the generated certificate is zero. This certificate cannot be used to issue intermediate CA "
    + "certificates."
}

extension NameConstraints {
  fileprivate init(_ call: Call) throws(EngineError) {
    self.init()
    permitted.dnsDomains = try call[AuthorityFields.permittedDomains] ?? []
    excluded.dnsDomains = try call[AuthorityFields.excludedDomains] ?? []
    permitted.ipRanges = try Self.ranges(call, AuthorityFields.permittedRanges)
    excluded.ipRanges = try Self.ranges(call, AuthorityFields.excludedRanges)
    permitted.emailAddresses = try call[AuthorityFields.permittedEmails] ?? []
    excluded.emailAddresses = try call[AuthorityFields.excludedEmails] ?? []
    permitted.uriDomains = try call[AuthorityFields.permittedURIs] ?? []
    excluded.uriDomains = try call[AuthorityFields.excludedURIs] ?? []
    for names in [permitted, excluded] {
      for name in names.dnsDomains + names.emailAddresses + names.uriDomains
      where name.isEmpty || !name.utf8.allSatisfy({ $0.isASCIIGraphic }) {
        throw .invalid("a name constraint is empty or contains invalid characters: \"\(name)\"")
      }
    }
  }

  private static func ranges(_ call: Call, _ field: Field<[String]>) throws(EngineError) -> [[UInt8]] {
    var ranges: [[UInt8]] = []
    for text in try call[field] ?? [] {
      guard let range = IPAddressText.range(text) else {
        throw .invalid(
          "invalid \(field.name) value: error parsing IP range \"\(text)\": invalid CIDR address: \(text)")
      }
      ranges.append(range)
    }
    return ranges
  }
}
