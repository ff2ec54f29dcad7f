package import HTTPClientAPI
internal import Primitives

/// A request that the server has stored instead of performing it, because other people must approve it.
package struct PendingApproval: Sendable, CustomStringConvertible {
  /// These return a wrapping token for which an earlier request has asked.
  private static let wrappingRoutes: [String] = ["/sys/wrapping/rewrap", "/sys/wrapping/unwrap", "/sys/mfa/validate"]

  package let envelope: Secret
  /// Unwrapping its token performs the request.
  package let wrapping: Secret.WrapInfo
  /// Of the request, whether the header or the path named it. Without slashes around it.
  package let namespace: String

  /// Nil for other responses. Vault and OpenBao do not mark them: theirs is a wrapping token that nobody asked for.
  package init?(_ response: OutboundResponse, to request: OutboundRequest) {
    // The search spares other responses a second parsing.
    guard response.status == 200, response.body.count < 64 << 10,
      String(decoding: response.body, as: UTF8.self).contains("\"wrap_info\":{"),
      let envelope = try? Secret(body: response.body),
      let wrapping = envelope.wrapInfo, let api = request.url.firstRange(of: "/v1/")
    else { return nil }
    let escaped: [UInt8] = Array(request.url[api.upperBound...].utf8.prefix { $0 != UInt8(ascii: "?") })
    let path = "/" + (PercentEncoding.decode(escaped, plusIsSpace: false) ?? "")
    let isAskedFor =
      request.header("x-vault-wrap-ttl") != nil || Self.wrappingRoutes.contains { path.hasSuffix($0) }
    if isAskedFor, response[header: "x-coffer-approval"] == nil { return nil }
    let complete = NamespaceSpelling.prefix(request.header("x-vault-namespace") ?? "") + path
    self.envelope = envelope
    self.wrapping = wrapping
    namespace = complete.split(separator: "/").dropLast(wrapping.creationPath.split(separator: "/").count)
      .joined(separator: "/")
  }

  /// What the `approval` commands need to find the request.
  package var arguments: String { (namespace.isEmpty ? "" : "-namespace=\(namespace) ") + wrapping.accessor }

  /// Without the token, so logs and the status of resources can have it.
  package var description: String {
    "the request for \(wrapping.creationPath) needs approval: coffer approval approve \(arguments)"
  }

  /// The page of a request in the web interface.
  package static func link(address: String, accessor: String, namespace: String) -> String {
    let names = namespace.split(separator: "/").map { PercentEncoding.encode(String($0)) }
    return "\(address)/ui/approvals/\(PercentEncoding.encode(accessor))"
      + (names.isEmpty ? "" : "?namespace=" + names.joined(separator: "/"))
  }
}

extension OutboundRequest {
  /// - Parameter name: in lower case.
  func header(_ name: String) -> String? { headers.first { $0.name.lowercased() == name }?.value }
}
