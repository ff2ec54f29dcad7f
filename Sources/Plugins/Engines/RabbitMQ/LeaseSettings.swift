internal import JSONText
internal import Primitives
internal import StorageAPI

/// The durations of the leases of all roles. Zero for the mount's.
struct LeaseSettings: Sendable, Equatable {
  static let key = "config/lease"

  var ttl = TimeSpan.zero
  var maxTTL = TimeSpan.zero

  var object: JSONObject { ["max_ttl": .int(maxTTL.seconds), "ttl": .int(ttl.seconds)] }

  init(ttl: TimeSpan = .zero, maxTTL: TimeSpan = .zero) {
    self.ttl = ttl
    self.maxTTL = maxTTL
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = (try? JSONText(trusted: bytes).parsed())?.objectValue, let ttl = record["ttl"]?.int64Value,
      let maxTTL = record["max_ttl"]?.int64Value
    else { throw StoreError.damaged("config/lease cannot be read: write it again or restore a snapshot") }
    self.init(ttl: .seconds(ttl), maxTTL: .seconds(maxTTL))
  }
}
