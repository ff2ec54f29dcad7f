internal import AWSSignature
package import Primitives

/// The addresses that hand out credentials to programs on AWS. There are no defaults, so that a test cannot reach the
/// real ones by omission.
package struct CredentialServices: Sendable {
  /// The URL of the Security Token Service of a region.
  package var securityTokens: @Sendable (_ region: String) -> String
  /// The metadata service of an EC2 instance. Nil to never ask it.
  package var instanceMetadata: String?
  /// The base of `AWS_CONTAINER_CREDENTIALS_RELATIVE_URI`.
  package var containerMetadata: String

  package init(
    securityTokens: @escaping @Sendable (_ region: String) -> String, instanceMetadata: String?,
    containerMetadata: String
  ) {
    self.securityTokens = securityTokens
    self.instanceMetadata = instanceMetadata
    self.containerMetadata = containerMetadata
  }

  /// The real ones.
  package static func aws(environment: StringMap<String>) -> CredentialServices {
    let usesIPv6 = environment["AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE"]?.lowercased() == "ipv6"
    return CredentialServices(
      securityTokens: { "https://\(AWSPartition.host(of: "sts", region: $0, environment: environment))/" },
      instanceMetadata: usesIPv6 ? "http://[fd00:ec2::254]" : "http://169.254.169.254",
      containerMetadata: "http://169.254.170.2")
  }
}
