internal import HTTPServer
internal import Kernel
internal import Primitives

/// Cross-origin resource sharing for one request (Fetch Standard, section 3.2).
struct CrossOrigin {
  let isAllowed: Bool
  let isPreflight: Bool
  /// The preflight requests a method that the API does not have.
  let asksForUnknownMethod: Bool
  let responseHeaders: [(name: String, value: String)]

  private static let methods = "DELETE,GET,OPTIONS,POST,PUT,PATCH,LIST"

  /// Nil if the request has no `Origin` header, or if CORS is disabled.
  init?(_ request: HTTPRequest, node: Node) {
    guard let origin = request.headers["origin"], !origin.isEmpty, let cors = node.state?.cors.value,
      cors["enabled"] == true
    else { return nil }
    let allowed = cors["allowed_origins"]?.arrayValue?.compactMap(\.stringValue) ?? []
    isAllowed = allowed.contains("*") || allowed.contains(origin)
    let method = request.headers["access-control-request-method"]
    isPreflight = method != nil
    // Other preflights get the same list as from Vault.
    let methods = Self.methods + (method == "SCAN" ? ",SCAN" : "")
    asksForUnknownMethod =
      request.method == "OPTIONS" && method.map { !methods.split(separator: ",").contains($0[...]) } ?? false
    var headers = [(name: "Access-Control-Allow-Origin", value: origin), ("Vary", "Origin")]
    if request.method == "OPTIONS" && isPreflight {
      let names = cors["allowed_headers"]?.arrayValue?.compactMap(\.stringValue) ?? []
      headers.append(("Access-Control-Allow-Methods", methods))
      headers.append(("Access-Control-Allow-Headers", names.joined(separator: ",")))
      headers.append(("Access-Control-Max-Age", "300"))
    }
    responseHeaders = headers
  }
}
