internal import ACME
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

private enum Fields {
  static let status = Field.string("status", "`revoked` to refuse the account's requests, or `valid`.", required: true)
}

extension PKIMount {
  /// What administrators see of the accounts of ACME clients.
  static let accountManagementRoutes: [Route<PKIMount>] = [
    Route(
      "acme/mgmt/account/keyid/", summary: "The IDs of all ACME accounts",
      [.list: { engine, _ in .keys(try engine.storage.list(ACMEKeys.accounts)) }]),
    Route(
      "acme/mgmt/account/keyid/{keyid}", fields: [Fields.status.description], summary: "An ACME account and its orders",
      [
        .read: { engine, call in
          guard let account = try engine.acmeAccount(call.capture("keyid")) else { throw unknownAccount(call) }
          return .data(try engine.members(of: account, now: call.now))
        },
        .update: { engine, call in
          let text = try call[Fields.status] ?? ""
          guard let status = Account.Status(rawValue: text), status != .deactivated else {
            throw EngineError.invalid("invalid status \"\(text)\"")
          }
          let changed = try engine.changeAccount(call.capture("keyid")) { $0.change(status, now: call.now) }
          guard let changed else { throw unknownAccount(call) }
          return .data(try engine.members(of: changed, now: call.now))
        },
      ]),
  ]

  private static func unknownAccount(_ call: Call) -> EngineError {
    .notFound("ACME key id \(call.capture("keyid")) did not exist")
  }

  private func members(of account: Account, now: Timestamp) throws -> JSONObject {
    let orders = try storage.list(ACMEKeys.orders(account.id)).map { id in
      let order = try acmeOrder(id, of: account)
      return JSONValue.object([
        "order_id": .string(id), "identifiers": .strings(order.identifiers.map(\.name)),
        "status": .string(order.status(try authorizations(of: order, account), at: now).rawValue),
        "order_expiry": .string(order.expires.rfc3339),
        "cert_serial_number": .string(PKIMount.shownSerial(order.certificate ?? "")),
        "cert_expiry": .string(order.certificateExpires?.rfc3339 ?? ""),
      ])
    }
    var binding: JSONObject = [:]
    if let external = account.binding?.external {
      binding = [
        "eab_id": .string(external.id), "directory": .string(external.directory), "key_type": "hs",
        "created_time": .string(external.created.rfc3339),
      ]
    }
    return [
      "key_id": .string(account.id), "status": .string(account.status.rawValue),
      "created_time": .string(account.created.rfc3339), "revoked_time": .string(account.closed?.rfc3339 ?? ""),
      "directory": .string(account.directory), "orders": .array(orders), "eab": .object(binding),
      "contacts": account.contacts.isEmpty ? JSONValue.null : .strings(account.contacts),
    ]
  }
}
