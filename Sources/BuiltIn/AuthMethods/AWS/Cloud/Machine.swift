internal import AWSClient
internal import EngineAPI
internal import Primitives
internal import XMLText

/// A running machine, as EC2 describes it.
struct Machine: Sendable {
  let id: String
  let account: String
  let region: String
  let image: String
  let subnet: String?
  let vpc: String?
  /// The ARN of its instance profile, through which it has a role.
  let profile: String?
  let tags: StringMap<String>

  /// - Parameter reservation: the element `item` of a `reservationSet`.
  /// - Returns: nil if the element describes no machine that runs.
  init?(_ reservation: XMLDocument, region: String) {
    guard let account = reservation.text(at: "ownerId"),
      let machine = reservation.elements("instancesSet", "item").first, let id = machine.text(at: "instanceId"),
      machine.text(at: "instanceState", "name") == "running"
    else { return nil }
    self.id = id
    self.account = account
    self.region = region
    image = machine.text(at: "imageId") ?? ""
    subnet = machine.text(at: "subnetId")
    vpc = machine.text(at: "vpcId")
    profile = machine.text(at: "iamInstanceProfile", "arn")
    tags = StringMap(
      machine.elements("tagSet", "item").map { ($0.text(at: "key") ?? "", $0.text(at: "value") ?? "") },
      uniquingKeysWith: { first, _ in first })
  }
}

extension AWSMethod {
  /// Asks EC2 for a machine. This needs `ec2:DescribeInstances` in its account.
  /// - Throws: also if the machine does not run, or belongs to another account.
  func machine(_ id: String, region: String, account: String) throws -> Machine {
    let service = try serverAccess().service("ec2", region: region, assuming: try accountRole(account))
    let response = try service.query("DescribeInstances", version: "2016-11-15", [("InstanceId.1", id)])
    let reservations = response.elements("DescribeInstancesResponse", "reservationSet", "item")
    guard let machine = reservations.lazy.compactMap({ Machine($0, region: region) }).first(where: { $0.id == id })
    else { throw EngineError.invalid("failed to verify instance ID: \(id) is not in 'running' state") }
    guard machine.account == account else {
      throw EngineError.invalid("failed to verify instance ID: \(id) does not belong to the account \(account)")
    }
    return machine
  }

  /// The ARN of the role in an instance profile. This needs `iam:GetInstanceProfile`.
  func role(inProfile arn: String, of machine: Machine) throws -> String {
    let name = arn.split(separator: "/").last.map(String.init) ?? ""
    let service = try serverAccess().service(
      "iam", region: machine.region, assuming: try accountRole(machine.account))
    let response = try service.query(
      "GetInstanceProfile", version: PrincipalDirectory.version,
      [
        ("InstanceProfileName", name)
      ])
    let profiles = response.elements("GetInstanceProfileResponse", "GetInstanceProfileResult", "InstanceProfile")
    // In another account, the name can belong to somebody else.
    guard let profile = profiles.first, profile.text(at: "Arn") == arn,
      let role = profile.text(at: "Roles", "member", "Arn")
    else { throw EngineError.invalid("the instance profile \(arn) has no role, or is in another account") }
    return role
  }
}
