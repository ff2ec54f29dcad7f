internal import CommandFramework
internal import Primitives

/// Conditions for audit entries. An entry must match all of them.
struct AuditQuery {
  /// Matches any of these.
  var paths: [PathGlob] = []
  var type = ""
  /// Matches any of these; empty for all operations.
  var operations: [String] = []
  var entityID = ""
  var requestID = ""
  /// Accessors in plain text, and as the device hashes them.
  var accessors: [String] = []
  /// The value's HMAC and, for devices that do not hash, the value.
  var values: [String] = []
  /// Skips the requests that this command sent to hash the search text: they contain it, too.
  var skipsHashRequests = false
  var addresses: AddressBlock?
  var since: Timestamp?
  var until: Timestamp?
  var isDenied = false

  func matches(_ entry: AuditEntry) -> Bool {
    if isDenied, !entry.isDenied { return false }
    if !type.isEmpty, entry.type != type { return false }
    if !operations.isEmpty, !operations.contains(entry.operation) { return false }
    if !entityID.isEmpty, entry.entityID != entityID { return false }
    if !requestID.isEmpty, entry.requestID != requestID { return false }
    if !paths.isEmpty, !paths.contains(where: { $0.matches(entry.path) }) { return false }
    if skipsHashRequests, entry.path.hasPrefix("sys/audit-hash/") { return false }
    if let addresses, !addresses.contains(entry.remoteAddress) { return false }
    if since != nil || until != nil {
      guard let time = entry.time else { return false }
      if let since, time < since { return false }
      if let until, time >= until { return false }
    }
    if !accessors.isEmpty, !entry.accessors.contains(where: { accessors.contains($0) }) { return false }
    return values.isEmpty || values.contains { entry.contains($0) }
  }
}
