internal import EngineAPI
internal import JSONText
internal import LoginChecks
internal import Primitives
internal import X509

/// What a certificate must contain, beside a trusted signature. `*` in a pattern matches any characters.
struct CertificateConstraints: RecordValue {
  /// One list of patterns. A certificate must have a value that matches one of them.
  enum Kind: String, CaseIterable {
    case names = "allowed_names"
    case commonNames = "allowed_common_names"
    case dnsNames = "allowed_dns_sans"
    case emailAddresses = "allowed_email_sans"
    case uris = "allowed_uri_sans"
    case organizationalUnits = "allowed_organizational_units"
    case organizations = "allowed_organizations"
    /// `OID:PATTERN` for text values or `hex:OID:PATTERN` for the value in DER. Here, all elements must match.
    case extensions = "required_extensions"

    var help: String {
      switch self {
      case .names: "Patterns for the common name, DNS names and email addresses. One match is enough."
      case .commonNames: "Patterns for the common name."
      case .dnsNames: "Patterns for the DNS names."
      case .emailAddresses: "Patterns for the email addresses."
      case .uris: "Patterns for the URIs."
      case .organizationalUnits: "Patterns for the organizational units (OU)."
      case .organizations: "Patterns for the organizations (O)."
      case .extensions:
        "Extensions that certificates need, as OID:PATTERN for texts or hex:OID:PATTERN for values in DER."
      }
    }
  }

  /// Lists that were never written are absent; the response shows them as null.
  private var lists: StringMap<[String]> = [:]

  subscript(kind: Kind) -> [String]? {
    get { lists[kind.rawValue] }
    set { lists[kind.rawValue] = newValue }
  }

  static func decoded(_ json: JSONValue, _ units: StoredUnits) -> CertificateConstraints? {
    // To skip an unknown constraint would let more certificates in.
    guard let lists = StringMap<[String]>.decoded(json, units), lists.allSatisfy({ Kind(rawValue: $0.key) != nil })
    else { return nil }
    return CertificateConstraints(lists: lists)
  }

  var shown: JSONValue { lists.shown }

  func match(_ certificate: Certificate) -> Bool { Kind.allCases.allSatisfy { matches($0, certificate) } }

  private func matches(_ kind: Kind, _ certificate: Certificate) -> Bool {
    let patterns = self[kind] ?? []
    if patterns.isEmpty { return true }
    if kind == .extensions { return patterns.allSatisfy { Self.matches(extension: $0, certificate) } }
    let values = Self.values(kind, of: certificate)
    return patterns.contains { pattern in values.contains { Glob.matches(pattern, $0) } }
  }

  /// One for each list.
  func findings(_ certificate: Certificate) -> [Finding] {
    Kind.allCases.compactMap { kind in
      guard let patterns = self[kind], !patterns.isEmpty else { return nil }
      let values =
        kind == .extensions
        ? certificate.extensions.map { "\($0.type):\($0.text ?? "…")" } : Self.values(kind, of: certificate)
      return Finding(
        kind.rawValue, matches(kind, certificate), expected: patterns.joined(separator: ", "),
        found: values.isEmpty ? "none" : values.joined(separator: ", "))
    }
  }

  private static func values(_ kind: Kind, of certificate: Certificate) -> [String] {
    let subject = certificate.subject
    let names = certificate.alternativeNames
    switch kind {
    case .names: return [subject.commonName] + names.dnsNames + names.emailAddresses
    case .commonNames: return [subject.commonName]
    case .dnsNames: return names.dnsNames
    case .emailAddresses: return names.emailAddresses
    case .uris: return names.uris
    case .organizationalUnits: return subject.values(of: DistinguishedName.AttributeType.organizationalUnit)
    case .organizations: return subject.values(of: DistinguishedName.AttributeType.organization)
    case .extensions: return []
    }
  }

  private static func matches(extension constraint: String, _ certificate: Certificate) -> Bool {
    let isHex = constraint.hasPrefix("hex:")
    let rest = isHex ? String(constraint.dropFirst(4)) : constraint
    // A constraint without a pattern is an error, and must not let everybody in.
    guard let colon = rest.utf8.firstIndex(of: UInt8(ascii: ":")) else { return false }
    let type = String(rest[..<colon])
    let pattern = String(rest[rest.utf8.index(after: colon)...])
    guard let found = certificate.extensions.first(where: { $0.type == type }) else { return false }
    return isHex
      ? Glob.matches(pattern.lowercased(), Hex.encode(found.value)) : Glob.matches(pattern, found.text ?? "")
  }
}
