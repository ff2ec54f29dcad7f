internal import HTTPClientAPI
internal import Primitives

/// Keeps changes out of the root namespace if a flag has named another one.
///
/// A server without namespaces ignores their header, because manifests often carry one. This client tells it to refuse
/// instead, in each request that changes something. Reads and logins go on.
struct NamespaceGuard: HTTPClient {
  let base: any HTTPClient

  /// The beginnings of paths that take a body, but only read, or concern the caller's own token.
  private static let harmlessPaths: [String] = [
    "auth/token/lookup", "auth/token/renew-self", "auth/token/revoke-self", "sys/audit-hash/", "sys/capabilities",
    "sys/control-group/request", "sys/internal/find-values", "sys/leases/lookup", "sys/mfa/validate",
    "sys/policies/check", "sys/policies/explain", "sys/policies/preview", "sys/problems/check", "sys/wrapping/lookup",
    "sys/wrapping/unwrap",
  ]
  /// The ends of such paths in auth methods.
  private static let harmlessEndings: [String] = ["/login", "/oidc/auth_url", "/oidc/poll", "/config/check"]
  private static let objectFolders: StringSet = ["certs", "groups", "map", "role", "roles", "users"]

  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    try base.send(Self.guarded(request))
  }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    try base.stream(Self.guarded(request), receive: receive)
  }

  private static func guarded(_ request: OutboundRequest) -> OutboundRequest {
    var request = request
    if changesSomething(request) { request.headers.append(("X-Coffer-Require-Namespace", "true")) }
    return request
  }

  private static func changesSomething(_ request: OutboundRequest) -> Bool {
    guard ["PUT", "POST"].contains(request.method), let version = request.url.firstRange(of: "/v1/") else {
      return !["GET", "HEAD", "LIST", "SCAN"].contains(request.method)
    }
    let path = String(request.url[version.upperBound...])
    return !harmlessPaths.contains(where: path.hasPrefix) && !(path.hasPrefix("auth/") && isHarmless(inMethod: path))
  }

  private static func isHarmless(inMethod path: String) -> Bool {
    let folders = path.split(separator: "/").dropFirst(2).dropLast().map(String.init)
    // `auth/userpass/users/login` is a user, and `auth/userpass/login/ann` a login.
    if folders.contains(where: { objectFolders.contains($0) }) { return false }
    return harmlessEndings.contains(where: path.hasSuffix) || folders.last == "login"
  }
}
