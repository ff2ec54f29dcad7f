package import JSONText
package import Primitives

/// The newest matches in the files of a log, and how far the search has come.
package struct RecentEntries {
  package struct Search {
    let query: AuditQuery
    let show: ActivityFilter
    let limit: Int
    let filter: LineFilter
    /// Asks the route of an entry.
    package var purpose: (AuditEntry) -> RoutePurpose? = { _ in nil }
    /// Gets a complete path.
    package var nameOfObject: (String) -> String = { _ in "" }
    /// Gets an accessor that the device has written in plain text.
    package var hash: (String) -> String = { _ in "" }

    /// - Parameter paths: those to which the query is limited, if it is.
    package init(_ query: AuditQuery, paths: [String], show: ActivityFilter, limit: Int) {
      self.query = query
      self.show = show
      self.limit = limit
      filter = LineFilter(query, paths: paths, show: show)
    }
  }

  /// The newest first. They have no bodies, tokens or headers, which a device with `log_raw` writes in plain text.
  package private(set) var summaries: [JSONObject] = []
  /// The time of the last entry that was examined.
  package private(set) var since: Timestamp?
  /// The number of lines that are no entries.
  package private(set) var skipped: Int = 0
  /// The names of the files that could not be read completely.
  package private(set) var unreadableFiles: [String] = []
  /// Nil after the oldest file.
  package private(set) var next: LogCursor?

  private let search: Search
  private let deadline: Deadline
  private var hasAdvanced: Bool = false
  /// The IDs of the requests that `AuditEntry.mayLackResponse`, but have one. The search meets that first.
  private var responded: StringSet = []

  /// Each search advances, however slow the machine is.
  private var isDone: Bool { summaries.count >= search.limit || (hasAdvanced && deadline.hasPassed) }

  /// Returns nil if the cursor belongs to no file of the log.
  package init?(_ search: Search, in history: LogHistory, after cursor: LogCursor?, deadline: Deadline) {
    self.search = search
    self.deadline = deadline
    var first = 0
    if let cursor {
      guard let index = history.index(of: cursor) else { return nil }
      first = index
    }
    for index in first..<history.paths.count where next == nil {
      var isIntact = false
      do {
        guard let file = try history.file(at: index) else { continue }
        var end = index == first ? cursor?.offset : nil
        isIntact = true
        while end != 0, !isDone {
          let stretch = try file.stretch(before: end, filter: search.filter)
          if stretch.isDamaged { isIntact = false }
          end = examine(stretch)
        }
        if end != 0 { next = try history.cursor(in: file, at: index, offset: end) }
      } catch { isIntact = false }
      if !isIntact { unreadableFiles.append(history.name(at: index)) }
    }
  }

  /// Returns the offset before which the search goes on.
  private mutating func examine(_ stretch: LogStretch) -> Int {
    // Decompressing can use up the time. The next search would repeat that work, so its result gets time of its own.
    let deadline = Deadline(after: .seconds(1))
    hasAdvanced = true
    for line in stretch.lines.reversed() {
      examine(line.bytes)
      if summaries.count >= search.limit || deadline.hasPassed { return line.offset }
    }
    return stretch.start
  }

  /// A seal or a restore has only the entry of its request. The default filter keeps to responses.
  private mutating func matches(_ entry: AuditEntry) -> Bool {
    guard entry.mayLackResponse, search.show != .all else { return search.query.matches(entry) }
    var query = search.query
    if entry.type == "response" {
      _ = responded.insert(entry.requestID)
    } else if !responded.contains(entry.requestID) {
      query.type = entry.type
    }
    return query.matches(entry)
  }

  private mutating func examine(_ line: [UInt8]) {
    guard let entry = AuditEntry(line: line[...]) else {
      skipped += 1
      return
    }
    since = entry.time ?? since
    guard matches(entry) else { return }
    let purpose = search.purpose(entry)
    let kind = RequestKind(of: entry, route: purpose)
    let outcome = RequestOutcome(of: entry, isLogin: purpose?.isLogin == true)
    guard search.show.includes(entry, kind, outcome) else { return }
    let isHashed = entry.accessor.isEmpty || entry.accessor.hasPrefix("hmac-sha256:")
    summaries.append([
      "time": entry.time.map { .string($0.rfc3339) } ?? .null, "request_id": .string(entry.requestID),
      "operation": .string(entry.operation), "path": .string(search.query.path(of: entry)),
      "namespace": .string(entry.namespace), "display_name": .string(entry.displayName),
      "entity_id": .string(entry.entityID), "remote_address": .string(entry.remoteAddress),
      "denied": .bool(entry.isDenied), "person": .string(entry.person), "failed": .bool(!entry.error.isEmpty),
      "kind": .string(kind.rawValue), "outcome": .string(outcome.rawValue),
      "object_name": .string(search.nameOfObject(entry.path)),
      "begins_login": .bool(purpose == .beginningOfLogin), "changes": entry.changes ?? .null,
      "accessor": .string(isHashed ? entry.accessor : search.hash(entry.accessor)),
      "token_type": .string(entry.tokenType), "read_version": entry.readVersion.map { .int($0) } ?? .null,
      // The version that a write of a KV secret has created.
      "version": entry.json["response"]?["data"]?["version"]?.int64Value.map { .int($0) } ?? .null,
    ])
  }
}
