internal import AWSSignature
package import HTTPClientAPI
package import Primitives

/// Where AWS is, and who the server is there. Only the program knows this, so tests of mounts cannot reach AWS.
package struct AWSAccess: Sendable {
  /// The URL of `ec2`, `iam` or `sts`. The region can be empty.
  package typealias Address = @Sendable (_ service: String, _ region: String) -> String
  package typealias Credentials = @Sendable (_ region: String, _ http: any HTTPClient) -> any AWSCredentialSource

  package let address: Address
  /// Those of the server's own environment, files or machine, for mounts without an access key.
  package let ownCredentials: Credentials
  /// The region that belongs to them, if one is set.
  package let ownRegion: @Sendable () -> String?

  package init(
    address: @escaping Address, ownCredentials: @escaping Credentials, ownRegion: @escaping @Sendable () -> String?
  ) {
    self.address = address
    self.ownCredentials = ownCredentials
    self.ownRegion = ownRegion
  }

  /// For a tenant, without the server's identity.
  package func limited(to access: OutboundAccess) -> AWSAccess {
    guard access.isTenant else { return self }
    return AWSAccess(address: address, ownCredentials: { _, _ in WithheldCredentials() }, ownRegion: { nil })
  }
}

private struct WithheldCredentials: AWSCredentialSource {
  func keys() throws(AWSError) -> AWSKeys {
    throw AWSError(.refused, OutboundAccess.refusal(of: "the server's identity in AWS: set access_key and secret_key"))
  }
}
