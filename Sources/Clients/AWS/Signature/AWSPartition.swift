internal import Primitives

/// A group of regions with its own domain, accounts and IAM.
package struct AWSPartition: Sendable, Equatable {
  /// As in ARNs.
  package let name: String
  private let regionPrefix: String
  private let domain: String
  /// IAM is in one region, and accepts only signatures for it.
  package let usersRegion: String

  private init(_ name: String, _ regionPrefix: String, _ domain: String, _ usersRegion: String) {
    self.name = name
    self.regionPrefix = regionPrefix
    self.domain = domain
    self.usersRegion = usersRegion
  }

  package static let commercial = AWSPartition("aws", "", "amazonaws.com", "us-east-1")
  private static let government = AWSPartition("aws-us-gov", "us-gov-", "amazonaws.com", "us-gov-west-1")
  private static let all: [AWSPartition] = [
    government, AWSPartition("aws-cn", "cn-", "amazonaws.com.cn", "cn-north-1"),
    AWSPartition("aws-eusc", "eusc-", "amazonaws.eu", "eusc-de-east-1"),
    AWSPartition("aws-iso", "us-iso-", "c2s.ic.gov", "us-iso-east-1"),
    AWSPartition("aws-iso-b", "us-isob-", "sc2s.sgov.gov", "us-isob-east-1"),
    AWSPartition("aws-iso-e", "eu-isoe-", "cloud.adc-e.uk", "eu-isoe-west-1"),
    AWSPartition("aws-iso-f", "us-isof-", "csp.hci.ic.gov", "us-isof-south-1"), commercial,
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

  /// Whether the text can be a label of a host's name.
  package static func isRegion(_ text: String) -> Bool {
    text.utf8.allSatisfy { (0x61...0x7A).contains($0) || $0.isASCIIDigit || $0 == 0x2D }
  }
}
