internal import DNSClient
package import JSONText
internal import Primitives

/// What a certificate is requested for: a DNS name or an IP address (RFC 8555, section 9.7.7; RFC 8738).
package struct ACMEIdentifier: Sendable, Hashable {
  package enum Kind: String, Sendable { case dns, ip }

  package let kind: Kind
  /// In lower case, and without `*.` for a wildcard. Addresses are in their canonical form.
  package let value: String
  package let isWildcard: Bool

  package init(json: JSONValue) throws(ACMEProblem) {
    guard let type = json["type"]?.stringValue, let value = json["value"]?.stringValue else {
      throw ACMEProblem(.malformed, "an identifier must have a type and a value")
    }
    switch Kind(rawValue: type) {
    case .dns: try self.init(dns: value)
    case .ip:
      guard let address = AddressBlock(value), !value.contains("/") else {
        throw ACMEProblem(.malformed, "\(value) is not an IP address")
      }
      self.init(.ip, address.description, isWildcard: false)
    case nil: throw ACMEProblem(.unsupportedIdentifier, "identifiers of the type \(type) are not supported")
    }
  }

  package init(dns text: String) throws(ACMEProblem) {
    let isWildcard = text.hasPrefix("*.")
    let name = (isWildcard ? String(text.dropFirst(2)) : text).lowercased()
    guard let parsed = DomainName(name), parsed.description == name, Self.isHostName(parsed), AddressBlock(name) == nil
    else { throw ACMEProblem(.malformed, "\(text) is not a valid DNS name") }
    self.init(.dns, name, isWildcard: isWildcard)
  }

  private init(_ kind: Kind, _ value: String, isWildcard: Bool) {
    self.kind = kind
    self.value = value
    self.isWildcard = isWildcard
  }

  /// Letters, digits and hyphens, not at the ends of a label.
  private static func isHostName(_ name: DomainName) -> Bool {
    name.labels.allSatisfy { label in
      label.first != UInt8(ascii: "-") && label.last != UInt8(ascii: "-")
        && label.allSatisfy { c in
          (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(c) || c.isASCIIDigit
            || c == UInt8(ascii: "-")
        }
    }
  }

  /// The name as it is in the certificate.
  package var name: String { isWildcard ? "*." + value : value }

  package var json: JSONObject { ["type": .string(kind.rawValue), "value": .string(name)] }
}
