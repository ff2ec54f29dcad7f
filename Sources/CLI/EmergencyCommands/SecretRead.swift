internal import AuditSearch
internal import JSONText
internal import Primitives

/// A successful read in an audit log.
struct SecretRead {
  let time: Timestamp
  /// With its namespace.
  let path: String
  let requestID: String
  /// Nil if the entry does not say, as for a wrapped response.
  let version: Int64?
  /// Empty for a batch token.
  let hashedAccessor: String
  let isOfBatchToken: Bool
  let entityID: String
  let displayName: String
  let person: String
  let address: String
}

extension SecretRead {
  /// Nil for other entries.
  init?(_ entry: AuditEntry) {
    // If a pending request has run after its approval, that run has an entry of its own.
    let isPending =
      entry.json["request"]?["approval_id"] == .string(entry.requestID) && entry.json["response"]?["wrap_info"] != nil
    guard let time = entry.time, entry.type == "response", entry.operation == "read", entry.error.isEmpty, !isPending
    else { return nil }
    self.init(
      time: time, path: entry.path, requestID: entry.requestID, version: entry.readVersion,
      hashedAccessor: entry.accessor, isOfBatchToken: entry.tokenType == "batch", entityID: entry.entityID,
      displayName: entry.displayName, person: entry.person, address: entry.remoteAddress)
  }

  /// - Parameter summary: an entry of `sys/audit-entries`.
  init?(summary: JSONValue) {
    func text(_ name: String) -> String { summary[name]?.stringValue ?? "" }
    guard let time = Timestamp(rfc3339: text("time")), text("operation") == "read", text("outcome") == "done" else {
      return nil
    }
    self.init(
      time: time, path: text("path"), requestID: text("request_id"), version: summary["read_version"]?.int64Value,
      hashedAccessor: text("accessor"), isOfBatchToken: text("token_type") == "batch", entityID: text("entity_id"),
      displayName: text("display_name"), person: text("person"), address: text("remote_address"))
  }
}
