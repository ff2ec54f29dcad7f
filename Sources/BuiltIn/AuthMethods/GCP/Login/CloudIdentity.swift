internal import JSONText
internal import Primitives

/// Who logs in: a service account, and the machine that uses it.
struct CloudIdentity: Sendable, Equatable {
  /// Nil if the token of a machine does not contain it.
  var account: ServiceAccountName?
  /// The ID of the account. Tokens that accounts sign themselves do not contain it.
  var accountID: String?
  /// Nil for accounts that log in without a machine of Compute Engine.
  var machine: MachineIdentity?

  private static let accountKey = "account"
  private static let accountIDKey = "account_id"
  private static let machineKey = "machine"

  init(account: ServiceAccountName?, accountID: String? = nil, machine: MachineIdentity? = nil) {
    self.account = account
    self.accountID = accountID
    self.machine = machine
  }

  /// Reads what `record` has written into the data of a token.
  init(record: JSONObject) {
    account = record[Self.accountKey]?.stringValue.flatMap { ServiceAccountName($0) }
    accountID = record[Self.accountIDKey]?.stringValue
    machine = MachineIdentity(record[Self.machineKey])
  }

  var record: JSONObject {
    var record = JSONObject()
    if let account { record[Self.accountKey] = .string(account.email) }
    if let accountID { record[Self.accountIDKey] = .string(accountID) }
    if let machine { record[Self.machineKey] = .object(machine.record) }
    return record
  }

  /// The name or ID of the account, for people.
  var name: String { account?.email ?? accountID ?? "" }
}
