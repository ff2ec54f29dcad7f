internal import HTTPClientAPI
internal import Primitives

/// The role of a container, from the service of Pod Identity or ECS.
struct ContainerRole: Sendable {
  let url: String
  let token: String?
  /// Takes precedence over `token`. It is read each time, because its content is renewed.
  let tokenFile: String?
  let http: any HTTPClient
  let readFile: @Sendable (String) -> [UInt8]?

  func fetch() throws(AWSError) -> TemporaryCredentials.Lease {
    guard Self.isAllowed(url) else {
      throw AWSError(
        .refused, "AWS_CONTAINER_CREDENTIALS_FULL_URI must begin with https://, or name a service of this machine")
    }
    var authorization = token
    if let tokenFile {
      guard let read = readFile(tokenFile).flatMap({ String(validating: $0, as: UTF8.self) }) else {
        throw AWSError(.unavailable, "the authorization token \(tokenFile) cannot be read")
      }
      authorization = read.trimmingWhitespace()
    }
    let headers = authorization.map { [(name: "Authorization", value: $0)] } ?? []
    return try RoleDocument.read(
      try http.sendLocally(OutboundRequest("GET", url, headers: headers)), from: "the container's service")
  }

  /// Without TLS, the token may only go to the addresses that AWS reserves for these services, and to this machine.
  static func isAllowed(_ url: String) -> Bool {
    if url.hasPrefix("https://") { return true }
    let parts = ParsedURL(url)
    guard parts.isHTTP, parts.userInfo == nil, let host = HostAndPort(parts.hostAndPort)?.host else {
      return false
    }
    return host == "localhost"
      || ["127.0.0.0/8", "::1/128", "169.254.170.2/32", "169.254.170.23/32", "fd00:ec2::23/128"].contains {
        AddressBlock($0)?.contains(host) == true
      }
  }
}
