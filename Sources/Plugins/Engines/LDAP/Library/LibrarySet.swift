internal import JSONText
internal import Primitives
internal import StorageAPI

/// Accounts that clients can borrow.
struct LibrarySet: Sendable, Equatable {
  /// The usernames, in the order in which the accounts are lent.
  var usernames: [String] = []
  var ttl = TimeSpan.hours(24)
  var maxTTL = TimeSpan.hours(24)
  /// Anybody with access to the set can return its accounts.
  var anyoneReturns = false

  init() {}

  var object: JSONObject {
    [
      "disable_check_in_enforcement": .bool(anyoneReturns), "max_ttl": .int(maxTTL.seconds),
      "service_account_names": .strings(usernames), "ttl": .int(ttl.seconds),
    ]
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let object = (try? JSONText(trusted: bytes).parsed())?.objectValue,
      let names = object["service_account_names"]?.arrayValue
    else { throw StoreError.damaged("a set of the library cannot be read; restore a snapshot") }
    usernames = names.compactMap(\.stringValue)
    ttl = .seconds(object["ttl"]?.int64Value ?? 0)
    maxTTL = .seconds(object["max_ttl"]?.int64Value ?? 0)
    anyoneReturns = object["disable_check_in_enforcement"]?.boolValue ?? false
  }
}
