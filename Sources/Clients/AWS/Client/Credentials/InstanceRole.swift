internal import HTTPClientAPI
internal import Primitives

/// The role of an EC2 instance, from version 2 of its metadata service.
struct InstanceRole: Sendable {
  /// The URL of the service.
  let address: String
  let http: any HTTPClient

  private static let path = "/latest/meta-data/iam/security-credentials/"

  func fetch() throws(AWSError) -> TemporaryCredentials.Lease {
    let base = address.withoutTrailingSlash
    let session = try http.sendLocally(
      OutboundRequest("PUT", base + "/latest/api/token", headers: [("X-aws-ec2-metadata-token-ttl-seconds", "300")]))
    guard session.status == 200, let token = String(validating: session.body, as: UTF8.self) else {
      throw AWSError(.unavailable, "the metadata service of this machine gave no token: status \(session.status)")
    }
    func get(_ path: String) throws(AWSError) -> OutboundResponse {
      try http.sendLocally(OutboundRequest("GET", base + path, headers: [("X-aws-ec2-metadata-token", token)]))
    }
    let roles = try get(Self.path)
    let first = roles.body.split(separator: 10).first.map { String(decoding: $0, as: UTF8.self).trimmingWhitespace() }
    guard roles.status == 200, let role = first, !role.isEmpty else {
      throw AWSError(.refused, "this machine has no role: attach an instance profile, or configure credentials")
    }
    return try RoleDocument.read(try get(Self.path + PercentEncoding.encode(role)), from: "the metadata service")
  }
}
