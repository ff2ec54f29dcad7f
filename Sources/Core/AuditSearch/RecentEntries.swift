package import Files
package import JSONText
package import Primitives

/// The newest matches in a log, and how far the search has come.
package struct RecentEntries {
  /// The newest first. They have no bodies, tokens or headers, which a device with `log_raw` writes in plain text.
  package private(set) var summaries: [JSONObject] = []
  /// The time of the last entry that was examined.
  package private(set) var since: Timestamp?
  /// The number of lines that are too long or no entries.
  package private(set) var skipped: Int = 0

  package init(_ query: AuditQuery, in log: inout ReversedLog, limit: Int, deadline: Deadline) throws(FileFailure) {
    while summaries.count < limit, !deadline.hasPassed, let line = try log.previousLine() {
      if line.isEmpty { continue }
      guard let entry = AuditEntry(line: line) else {
        skipped += 1
        continue
      }
      since = entry.time ?? since
      if query.matches(entry) { summaries.append(Self.summary(entry, path: query.path(of: entry))) }
    }
  }

  private static func summary(_ entry: AuditEntry, path: String) -> JSONObject {
    [
      "time": entry.time.map { .string($0.rfc3339) } ?? .null, "request_id": .string(entry.requestID),
      "operation": .string(entry.operation), "path": .string(path), "namespace": .string(entry.namespace),
      "display_name": .string(entry.displayName), "entity_id": .string(entry.entityID),
      "remote_address": .string(entry.remoteAddress), "denied": .bool(entry.isDenied),
      "person": .string(entry.person), "failed": .bool(!entry.error.isEmpty),
      // The version that a write of a KV secret has created.
      "version": entry.json["response"]?["data"]?["version"]?.int64Value.map { .int($0) } ?? .null,
    ]
  }
}
