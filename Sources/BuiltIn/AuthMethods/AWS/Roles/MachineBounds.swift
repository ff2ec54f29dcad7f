internal import EngineAPI
internal import Primitives

/// The restrictions of a role that only apply to machines. A machine must fulfil all that are set.
enum MachineBound: String, Sendable, CaseIterable {
  case image = "bound_ami_id"
  case machine = "bound_ec2_instance_id"
  case profile = "bound_iam_instance_profile_arn"
  case role = "bound_iam_role_arn"
  case region = "bound_region"
  case subnet = "bound_subnet_id"
  case vpc = "bound_vpc_id"
}

extension NamedLists<MachineBound> {
  /// The first restriction that the machine does not fulfil. Nil if it fulfils all.
  /// - Parameter roleOfProfile: asks IAM, so it is only called if a restriction needs it.
  func violation<E: Error>(
    by machine: Machine, roleOfProfile: (String) throws(E) -> String
  ) throws(E) -> MachineBound? {
    for bound in MachineBound.allCases where !self[bound].isEmpty {
      let actual: String?
      switch bound {
      case .image: actual = machine.image
      case .machine: actual = machine.id
      case .profile: actual = machine.profile
      case .role: actual = try machine.profile.map(roleOfProfile)
      case .region: actual = machine.region
      case .subnet: actual = machine.subnet
      case .vpc: actual = machine.vpc
      }
      guard let value = actual, self[bound].contains(where: { Self.matches($0, value, bound) }) else { return bound }
    }
    return nil
  }

  /// An asterisk at the end of an ARN matches any characters.
  private static func matches(_ pattern: String, _ value: String, _ bound: MachineBound) -> Bool {
    if pattern == value { return true }
    return (bound == .profile || bound == .role) && pattern.hasSuffix("*")
      && value.hasPrefix(String(pattern.dropLast()))
  }
}
