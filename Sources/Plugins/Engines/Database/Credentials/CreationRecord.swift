internal import EngineAPI
internal import JSONText
internal import Primitives

/// The record of a user that is being created.
///
/// It is written before the database creates the user, and deleted in the commit that creates the lease. So after a
/// crash at any point, each user has a record or a lease.
struct CreationRecord: Sendable, Equatable {
  var connection: String
  var role: String
  var username: String
  var revocationStatements: [String]
  var startedAt: Timestamp
  /// The creation was given up. No lease can be created for the user any more.
  var isAbandoned = false

  var bytes: [UInt8] {
    JSONText(
      [
        "connection": .string(connection), "role": .string(role), "username": .string(username),
        "revocation_statements": .strings(revocationStatements), "begun": .int(startedAt.nanoseconds),
        "abandoned": .bool(isAbandoned),
      ] as JSONObject
    ).bytes
  }
}

extension CreationRecord {
  /// A creation that takes longer has failed. It covers the longest call of a database.
  static let timeLimit = TimeSpan.minutes(2)
  /// How long other nodes leave a record alone: also for the lease.
  static let ownTime = TimeSpan.minutes(3)

  /// Nil if the bytes are not a valid record.
  init?(bytes: [UInt8]) {
    guard let object = (try? JSONText(trusted: bytes).parsed())?.objectValue,
      let connection = object["connection"]?.stringValue, let username = object["username"]?.stringValue
    else { return nil }
    self.init(
      connection: connection, role: object["role"]?.stringValue ?? "", username: username,
      revocationStatements: object.strings("revocation_statements"),
      startedAt: Timestamp(nanoseconds: object["begun"]?.int64Value ?? 0),
      isAbandoned: object["abandoned"]?.boolValue ?? false)
  }
}
