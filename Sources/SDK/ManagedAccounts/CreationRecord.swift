internal import JSONText
internal import Primitives

/// The record of an account that is being created.
///
/// It is written before the other system creates the account, and deleted in the commit that creates the lease. So
/// after a crash at any point, each account has a record or a lease.
struct CreationRecord: Sendable, Equatable {
  /// What the engine needs to delete the account.
  var account: JSONObject
  var startedAt: Timestamp
  /// The creation was given up. No lease can be created for the account any more.
  var isAbandoned = false

  private static let members: StringSet = ["begun", "abandoned"]

  init(account: JSONObject, startedAt: Timestamp) {
    self.account = account
    self.startedAt = startedAt
  }

  /// What a person looks for in the other system: a user, a Kubernetes object or an LDAP entry.
  var name: String? { (account["username"] ?? account["name"] ?? account["entries"]?.arrayValue?.first)?.stringValue }

  var bytes: [UInt8] {
    var object = account
    object["begun"] = .int(startedAt.nanoseconds)
    object["abandoned"] = .bool(isAbandoned)
    return JSONText(object).bytes
  }

  /// Nil if the bytes are not a valid record.
  init?(bytes: [UInt8]) {
    guard let object = (try? JSONText(trusted: bytes).parsed())?.objectValue, let begun = object["begun"]?.int64Value
    else { return nil }
    account = JSONObject(members: object.members.filter { !Self.members.contains($0.name) })
    startedAt = Timestamp(nanoseconds: begun)
    isAbandoned = object["abandoned"]?.boolValue ?? false
  }
}
