internal import HTTPClientAPI
internal import Primitives
internal import RequestRetries

/// The role of an EC2 instance, from its metadata service.
struct InstanceRole: Sendable {
  /// The URL of the service.
  let address: String
  /// Whether only version 2 of the service may be used.
  let needsSession: Bool
  let http: any HTTPClient

  private static let path = "/latest/meta-data/iam/security-credentials/"
  private static let noSession = AWSError(
    .unavailable,
    "the metadata service of this machine gave no token: for a container, set the instance's hop limit "
      + "(HttpPutResponseHopLimit) to 2, or configure credentials")

  func fetch() throws(AWSError) -> TemporaryCredentials.Lease {
    let token = try session()
    if token == nil, needsSession { throw Self.noSession }
    func get(_ path: String) throws(AWSError) -> OutboundResponse {
      let headers = token.map { [(name: "X-aws-ec2-metadata-token", value: $0)] } ?? []
      return try http.sendLocally(OutboundRequest("GET", address.withoutTrailingSlash + path, headers: headers))
    }
    let roles = try get(Self.path)
    if token == nil, roles.status == 401 { throw Self.noSession }
    if Retries.Failure(status: roles.status) != nil {
      throw AWSError(.unavailable, "the metadata service of this machine named no role: status \(roles.status)")
    }
    let first = roles.body.split(separator: 10).first.map { String(decoding: $0, as: UTF8.self).trimmingWhitespace() }
    guard roles.status == 200, let role = first, !role.isEmpty else {
      throw AWSError(.refused, "this machine has no role: attach an instance profile, or configure credentials")
    }
    return try RoleDocument.read(try get(Self.path + PercentEncoding.encode(role)), from: "the metadata service")
  }

  /// Nil if the service has only version 1, or if its response may not travel as far as this container.
  private func session() throws(AWSError) -> String? {
    var request = OutboundRequest(
      "PUT", address.withoutTrailingSlash + "/latest/api/token",
      headers: [("X-aws-ec2-metadata-token-ttl-seconds", "300")])
    request.limits = .credentials
    // A seal has ten seconds for this, the other requests and its own.
    request.limits.total = .seconds(1)
    request.proxy = .none
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try Retries.brief.send(request, with: http) } catch {
      if error.kind == .timeout || error.kind == .interrupted { return nil }
      throw AWSError(.unavailable, "there are no AWS credentials, and no metadata service at \(address): \(error)")
    }
    if [403, 404, 405].contains(response.status) { return nil }
    guard response.status == 200, let token = String(validating: response.body, as: UTF8.self) else {
      throw AWSError(.unavailable, "the metadata service of this machine gave no token: status \(response.status)")
    }
    return token
  }
}
