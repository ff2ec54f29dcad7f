internal import AWSClient
internal import AWSSignature
internal import EngineAPI
internal import Primitives

/// Asks IAM for the ID and the whole ARN of users and roles. This needs an access key with `iam:GetUser` and
/// `iam:GetRole`.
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
  func directory() throws -> PrincipalDirectory {
    let configuration = try clientConfiguration()
    guard let secretKey = configuration.secretKey, !configuration.accessKeyID.isEmpty else {
      throw EngineError.invalid(
        "the server needs an access key for this: write access_key and secret_key to config/client, or set "
          + "resolve_aws_unique_ids to false and use no wildcards")
    }
    let region = "us-east-1"
    let endpoint = configuration.usersEndpoint.isEmpty ? address("iam", region) : configuration.usersEndpoint
    return PrincipalDirectory(
      service: AWSService(
        "iam", region: region, endpoint: endpoint,
        credentials: FixedCredentials(AWSKeys(accessKeyID: configuration.accessKeyID, secretKey: secretKey)),
        http: context.http, clock: context.clock))
  }
}
