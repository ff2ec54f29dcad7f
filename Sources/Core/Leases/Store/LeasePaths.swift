internal import EngineAPI
internal import Primitives
internal import Tokens

/// The storage keys of leases, all below `sys/lease/`. A lease's name is the last part of its ID, which is unique.
/// Each namespace has its own `id/` in its folder of the barrier, so a wrong suffix finds nothing. Workers need the
/// other indexes for all namespaces; `retrying/` and `irrevocable/` have a subfolder for each one below the root.
///
/// | key | content |
/// |---|---|
/// | `id/<lease id>` | the lease |
/// | `due/<hour>/<name>` | the time at which the lease must be processed, and its ID |
/// | `holder/<token>/<name>` | the ID of a lease that belongs to this token |
/// | `ended/<token>` | a marker: the token has been revoked, but its leases have not |
/// | `retrying/<name>` | the ID of a lease whose revocation has failed and has a next attempt |
/// | `irrevocable/<name>` | the ID of a lease that could not be revoked |
enum LeasePaths {
  static let root = "sys/lease/"
  static let ids = root + "id/"
  static let due = HourlyIndex(prefix: root + "due/")
  static let owners = root + "holder/"
  static let revokedOwners = root + "ended/"
  static let retrying = root + "retrying/"
  static let irrevocable = root + "irrevocable/"

  static func leases(in namespace: NamespaceID) -> String { namespace.storagePrefix + ids }
  static func lease(_ id: String) -> String { leases(in: NamespaceID(suffixOf: id)) + id }
  static func owner(_ owner: String) -> String { owners + owner + "/" }
}

/// An entry of the index of due leases: a time and a lease ID.
struct DueEntry {
  var time: Timestamp
  var id: String

  init(time: Timestamp, id: String) {
    self.time = time
    self.id = id
  }

  init?(_ bytes: [UInt8]) {
    guard let end = bytes.firstIndex(of: UInt8(ascii: "\n")),
      let time = Int64(String(decoding: bytes[..<end], as: UTF8.self))
    else { return nil }
    self.time = Timestamp(nanoseconds: time)
    id = String(decoding: bytes[(end + 1)...], as: UTF8.self)
  }

  var bytes: [UInt8] { Array("\(time.nanoseconds)\n\(id)".utf8) }
}
