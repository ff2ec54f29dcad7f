internal import EngineAPI
internal import Primitives

/// The role that the server assumes to look at the machines, users and roles of another account.
struct AccountRole: Record {
  static let folder = "config/sts/"

  var arn: String = ""
  var externalID = ""

  static let schema: RecordSchema<Self> = RecordSchema("a role in config/sts") { role in
    let noARN = "sts_role must be the ARN of a role"
    role.field(
      \.arn, "sts_role",
      "The ARN of a role in that account that the server may assume to look at machines, users and roles."
    ).required(noARN).checked(noARN) { $0.hasPrefix("arn:") }.stored(as: "arn").essential()
    role.field(\.externalID, "external_id", "The external ID, if the role requires one.")
  }
}

extension AWSMethod {
  func accountRole(_ account: String) throws -> AccountRole? { try accountRoles[account].get() }

  static let accountRoutes: [Route<AWSMethod>] = [
    Route("config/sts/", summary: "List the accounts that the server sees by a role")
      .listing(\.accountRoles, paged: true),
    Route(
      "config/sts/{account_id}", names: .exact,
      fields: [Field.string("account_id", "The ID of the other account.").description],
      summary: "Set the role by which the server sees another account"
    ).storing(\.accountRoles),
  ]
}
