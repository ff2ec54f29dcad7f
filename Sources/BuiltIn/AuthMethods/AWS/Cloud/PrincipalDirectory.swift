internal import AWSClient
internal import AWSSignature
internal import EngineAPI
internal import Primitives

/// Asks IAM for the ID and the whole ARN of users and roles. This needs `iam:GetUser` and `iam:GetRole` in their
/// account.
struct PrincipalDirectory {
  static let version = "2010-05-08"

  struct Entry: Equatable {
    let uniqueID: String
    let arn: String
  }

  let service: AWSService

  func entry(_ kind: AWSPrincipal.Kind, _ name: String) throws(EngineError) -> Entry {
    let (action, element) = kind == .user ? ("GetUser", "User") : ("GetRole", "Role")
    let body = try service.query(action, version: Self.version, [(element + "Name", name)])
    guard let id = body.texts(element + "Id", in: element).first, let arn = body.texts("Arn", in: element).first else {
      throw .invalid("AWS returned no \(element)")
    }
    return Entry(uniqueID: id, arn: arn)
  }
}

extension AWSMethod {
  /// The directory of the account that an ARN belongs to.
  func directory(for arn: String) throws -> PrincipalDirectory {
    let parts = arn.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    guard parts.count >= 6, let partition = AWSPartition(name: parts[1]) else {
      throw EngineError.invalid("\"\(arn)\" is not a valid ARN in a known partition of AWS")
    }
    let isAccount = !parts[4].isEmpty && parts[4].utf8.allSatisfy { (0x30...0x39).contains($0) }
    let role = isAccount ? try accountRole(parts[4]) : nil
    return PrincipalDirectory(service: try serverAccess().service("iam", region: partition.usersRegion, assuming: role))
  }
}
