internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

/// The role that the server assumes to look at the machines, users and roles of another account.
struct AccountRole: Sendable, Equatable {
  static let folder = "config/sts/"

  var arn: String
  var externalID = ""

  init(arn: String, externalID: String = "") {
    self.arn = arn
    self.externalID = externalID
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes), let arn = record["arn"]?.stringValue else {
      throw StoreError.damaged("a role in config/sts cannot be read: write it again")
    }
    self.arn = arn
    externalID = record["external_id"]?.stringValue ?? ""
  }

  var encoded: [UInt8] {
    JSONText(["arn": .string(arn), "external_id": .string(externalID)] as JSONObject).bytes
  }
}

private enum Fields {
  static let account = Field.string("account_id", "The ID of the other account.")
  static let role = Field.string(
    "sts_role", "The ARN of a role in that account that the server may assume to look at machines, users and roles.",
    required: true)
  static let externalID = Field.string("external_id", "The external ID, if the role requires one.")
  static let all = [account.description, role.description, externalID.description]
}

extension AWSMethod {
  func accountRole(_ account: String) throws -> AccountRole? {
    try storage.get(AccountRole.folder + account).map { try AccountRole($0.bytes) }
  }

  static let accountRoutes: [Route<AWSMethod>] = [
    Route(
      "config/sts/", fields: ListPage.fields, summary: "List the accounts that the server sees by a role",
      [.list: { engine, call in try ListPage(call).reply(AccountRole.folder, in: engine.storage) }]),
    Route(
      "config/sts/{account_id}", names: .exact, fields: Fields.all,
      summary: "Set the role by which the server sees another account",
      exists: { engine, call in try engine.accountRole(call.capture("account_id")) != nil },
      [
        .read: { engine, call in
          guard let role = try engine.accountRole(call.capture("account_id")) else { return .none }
          return .data(["sts_role": .string(role.arn), "external_id": .string(role.externalID)])
        },
        .update: { engine, call in
          let key = AccountRole.folder + call.capture("account_id")
          try engine.storage.transaction { transaction in
            var role = try transaction.get(key).map { try AccountRole($0) } ?? AccountRole(arn: "")
            if let value = try call[Fields.role] { role.arn = value }
            if let value = try call[Fields.externalID] { role.externalID = value }
            guard role.arn.hasPrefix("arn:") else { throw EngineError.invalid("sts_role must be the ARN of a role") }
            transaction.put(key, role.encoded)
          }
          return .none
        },
        .delete: { engine, call in
          try engine.storage.delete(AccountRole.folder + call.capture("account_id"))
          return .none
        },
      ]),
  ]
}
