internal import Primitives

/// The URL to which a user returns with an authorisation code.
package enum RedirectURI {
  /// Whether `uri` is in the list of allowed ones. They must be identical, except that loopback URLs can have any port,
  /// because native apps listen on a free one (RFC 8252, section 7.3).
  package static func isAllowed(_ uri: String, _ allowed: [String]) -> Bool {
    if allowed.contains(where: { $0.utf8.elementsEqual(uri.utf8) }) { return true }
    guard let requested = Loopback(uri) else { return false }
    return allowed.contains { Loopback($0) == requested }
  }

  /// Whether a client can register the URI: it is absolute and has no fragment (RFC 6749, section 3.1.2), and it leads
  /// to a place instead of running a script. Native apps have schemes of their own.
  package static func isValid(_ uri: String) -> Bool {
    let scheme = String(decoding: uri.utf8.prefix { $0 != UInt8(ascii: ":") }, as: UTF8.self).lowercased()
    guard scheme.utf8.count + 1 < uri.utf8.count, scheme.first?.isLetter == true,
      scheme.utf8.allSatisfy({ $0.isASCIIAlphanumeric || "+-.".utf8.contains($0) }),
      !uri.containsByte(where: { $0 <= 0x20 || $0 == 0x7F || $0 == UInt8(ascii: "#") })
    else { return false }
    if ["http", "https"].contains(scheme) { return ParsedURL(uri).authority?.isEmpty == false }
    return !["javascript", "vbscript", "data", "blob", "file"].contains(scheme)
  }

  /// A URI on the loopback interface without its port. Nil for all other URIs.
  private struct Loopback: Equatable {
    let scheme: String
    let host: String
    /// The path and query as they were written.
    let rest: String

    init?(_ uri: String) {
      let url = ParsedURL(uri)
      guard uri.utf8.allSatisfy({ $0.isASCIIGraphic && $0 != UInt8(ascii: "\\") }), url.isHTTP, url.fragment == nil,
        let place = HostAndPort(url.authority ?? ""), place.port.map(Self.isPort) ?? true,
        place.hasBrackets ? place.host == "::1" : ["127.0.0.1", "localhost"].contains(place.host)
      else { return nil }
      scheme = url.scheme
      host = place.host
      rest = url.pathAndQuery
    }

    private static func isPort(_ text: String) -> Bool {
      text.utf8.count <= 5 && text.utf8.allSatisfy { $0.isASCIIDigit } && UInt16(text) != nil
    }
  }
}
