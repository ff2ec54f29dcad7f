internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// The issuer URLs in tokens and discovery documents.
enum OIDCIssuer {
  /// The warning in the response to a change of the issuer.
  static let setWarning =
    "If \"issuer\" is set explicitly, all tokens must be validated against that address, including those issued by "
    + "secondary clusters. Setting issuer to \"\" will restore the default behavior of using the cluster's api_addr "
    + "as the issuer."

  /// Validates an issuer: scheme, host and optional port. An empty issuer is valid.
  static func checked(_ text: String) throws(EngineError) -> String {
    if text.isEmpty { return text }
    var text = text[...]
    if text.hasSuffix("/") { text = text.dropLast() }
    let url = ParsedURL(String(text))
    guard url.isHTTP, url.pathAndQuery.isEmpty, url.fragment == nil, isAuthority(url.authority ?? "") else {
      throw .invalid(
        "invalid issuer, which must include only a scheme, host, and optional port (e.g. https://example.com:8200)")
    }
    return String(text)
  }

  /// Whether the text is a host with an optional port (RFC 3986, section 3.2), without user information.
  private static func isAuthority(_ text: String) -> Bool {
    guard let place = HostAndPort(text), !place.host.isEmpty else { return false }
    if let port = place.port, port.utf8.count > 5 || UInt16(port) == nil { return false }
    return place.host.utf8.allSatisfy { $0.isASCIIAlphanumeric || "-._:".utf8.contains($0) }
  }

  private static func path(_ call: Call) throws -> String {
    PercentEncoding.encode(try call.namespace.path.description, keeping: "/") + "identity/oidc"
  }

  private static func address(_ issuer: String, _ call: Call) throws -> String {
    try issuer.isEmpty ? call.session.node.settings.apiAddress : issuer
  }

  /// The issuer of identity tokens for roles.
  static func tokens(_ issuer: String, _ call: Call) throws -> String {
    try address(issuer, call) + "/v1/" + path(call)
  }

  static func provider(_ name: String, _ provider: OIDCProvider, _ call: Call) throws -> String {
    try tokens(provider.issuer, call) + "/provider/" + name
  }

  /// The page of the user interface at which the login starts.
  static func authorization(_ name: String, _ provider: OIDCProvider, _ call: Call) throws -> String {
    try address(provider.issuer, call) + "/ui/vault/\(path(call))/provider/\(name)/authorize"
  }
}
