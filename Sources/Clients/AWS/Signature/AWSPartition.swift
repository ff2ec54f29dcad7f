package import Primitives

/// A group of regions with its own domain, accounts and IAM.
package struct AWSPartition: Sendable, Equatable {
  /// As in ARNs.
  package let name: String
  private let regionPrefix: String
  private let domain: String
  /// The domain of the addresses that also have IPv6.
  private let dualStackDomain: String
  /// IAM is in one region, and accepts only signatures for it.
  package let usersRegion: String

  private init(_ name: String, _ regionPrefix: String, _ domain: String, _ usersRegion: String, dualStack: String) {
    self.name = name
    self.regionPrefix = regionPrefix
    self.domain = domain
    dualStackDomain = dualStack
    self.usersRegion = usersRegion
  }

  package static let commercial = AWSPartition("aws", "", "amazonaws.com", "us-east-1", dualStack: "api.aws")
  private static let government = AWSPartition(
    "aws-us-gov", "us-gov-", "amazonaws.com", "us-gov-west-1", dualStack: "api.aws")
  private static let all: [AWSPartition] = [
    government,
    AWSPartition("aws-cn", "cn-", "amazonaws.com.cn", "cn-north-1", dualStack: "api.amazonwebservices.com.cn"),
    AWSPartition("aws-eusc", "eusc-", "amazonaws.eu", "eusc-de-east-1", dualStack: "api.amazonwebservices.eu"),
    AWSPartition("aws-iso", "us-iso-", "c2s.ic.gov", "us-iso-east-1", dualStack: "api.aws.ic.gov"),
    AWSPartition("aws-iso-b", "us-isob-", "sc2s.sgov.gov", "us-isob-east-1", dualStack: "api.aws.scloud"),
    AWSPartition("aws-iso-e", "eu-isoe-", "cloud.adc-e.uk", "eu-isoe-west-1", dualStack: "api.cloud-aws.adc-e.uk"),
    AWSPartition("aws-iso-f", "us-isof-", "csp.hci.ic.gov", "us-isof-south-1", dualStack: "api.aws.hci.ic.gov"),
    commercial,
  ]

  package init(region: String) { self = Self.all.first { region.hasPrefix($0.regionPrefix) } ?? .commercial }

  package init?(name: String) {
    guard let known = Self.all.first(where: { $0.name == name }) else { return nil }
    self = known
  }

  /// - Parameter region: empty for the address of STS that has none.
  package static func host(of service: String, region: String, usesFIPS: Bool = false) -> String {
    let partition = AWSPartition(region: region)
    // In GovCloud, the usual addresses of these services are the certified ones.
    let isCertified = partition == government && ["ec2", "iam", "sts"].contains(service)
    let label = usesFIPS && !isCertified ? service + "-fips" : service
    if service == "iam" {
      let place = partition == commercial ? "" : partition == government ? "us-gov." : partition.usersRegion + "."
      return "\(label).\(place)\(partition.domain)"
    }
    return region.isEmpty ? "\(service).\(partition.domain)" : "\(label).\(region).\(partition.domain)"
  }

  /// The host that `AWS_USE_FIPS_ENDPOINT` and `AWS_USE_DUALSTACK_ENDPOINT` select.
  /// - Parameter service: for S3, it may begin with a bucket and a dot.
  package static func host(of service: String, region: String, environment: StringMap<String>) -> String {
    let usesFIPS = environment["AWS_USE_FIPS_ENDPOINT"]?.lowercased() == "true"
    guard environment["AWS_USE_DUALSTACK_ENDPOINT"]?.lowercased() == "true" else {
      return host(of: service, region: region, usesFIPS: usesFIPS)
    }
    let partition = AWSPartition(region: region)
    let region = region.isEmpty ? partition.usersRegion : region
    let label = usesFIPS ? service + "-fips" : service
    if service == "s3" || service.hasSuffix(".s3") { return "\(label).dualstack.\(region).\(partition.domain)" }
    guard service == "iam" else { return "\(label).\(region).\(partition.dualStackDomain)" }
    if partition == government { return "iam.us-gov.\(partition.dualStackDomain)" }
    let isGlobal = partition == commercial || (!usesFIPS && !partition.name.hasPrefix("aws-iso"))
    return "\(label).\(isGlobal ? "global." : "")\(partition.dualStackDomain)"
  }

  /// Whether the text can be a label of a host's name.
  package static func isRegion(_ text: String) -> Bool {
    text.utf8.allSatisfy { (0x61...0x7A).contains($0) || $0.isASCIIDigit || $0 == 0x2D }
  }
}
