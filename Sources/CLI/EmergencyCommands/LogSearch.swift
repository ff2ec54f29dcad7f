internal import AuditSearch
internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Finds the reads of secrets in the audit log, and knows what it could not search.
struct LogSearch {
  /// The secret keeps its leaked value meanwhile.
  private static let timeLimit: TimeSpan = .minutes(10)
  /// The most that `sys/audit-entries` takes.
  private static let maxPaths: Int = 100

  /// The audit device whose hashes the accessors are. Empty if there is no log.
  private(set) var device: String = ""
  /// Why there may be further readers.
  private(set) var gaps: [String] = []

  /// Asks the server, which searches the log of its active node.
  /// - Parameter device: empty for the server's choice.
  init(on client: APIClient, device: String, for readers: inout [SecretReaders]) {
    let since = readers.map(\.since).min()
    let deadline = Deadline(after: Self.timeLimit)
    var paths = readers.flatMap(\.paths)[...]
    var next = ""
    var oldest: Timestamp?
    while !paths.isEmpty, !deadline.hasPassed {
      let question: JSONObject = [
        "paths": .strings(Array(paths.prefix(Self.maxPaths))), "device": .string(device), "limit": 500,
        "after": .string(next),
      ]
      let page: JSONObject
      do throws(APIError) { page = try client.put("sys/audit-entries", question)?.data ?? [:] } catch {
        let reason = error.status == 403 ? "that needs update and sudo on sys/audit-entries" : error.summary
        gaps.append("the server has not searched its log: \(reason)")
        return
      }
      guard add(page, to: &readers) else { return }
      next = page["next"]?.stringValue ?? ""
      let reached = page["since"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
      oldest = reached ?? oldest
      if next.isEmpty || reached.map({ $0 < since ?? $0 }) == true {
        paths = paths.dropFirst(Self.maxPaths)
        next = ""
      }
    }
    if !paths.isEmpty { gaps.append("the search has not ended in \(Self.timeLimit.goDescription)") }
    noteTimeWithoutLogs(since: since, oldest: oldest)
  }

  /// Reads copies of logs.
  init(in files: [String], device: String, for readers: inout [SecretReaders], _ call: Invocation)
    throws(CommandFailure)
  {
    self.device = device
    var oldest: Timestamp?
    for file in files {
      try call.environment.lines(of: file) { line in
        guard case .whole(let bytes) = line, let entry = AuditEntry(line: bytes), let time = entry.time else {
          return true
        }
        oldest = min(oldest ?? time, time)
        if let read = SecretRead(entry) { for index in readers.indices { readers[index].add(read) } }
        return true
      }
    }
    noteTimeWithoutLogs(since: readers.map(\.since).min(), oldest: oldest)
  }

  /// Returns false if the response is of no use.
  private mutating func add(_ page: JSONObject, to readers: inout [SecretReaders]) -> Bool {
    func names(_ field: String) -> String { (page[field]?.arrayValue ?? []).map(\.cell).joined(separator: ", ") }
    func note(_ gap: String) { if !gaps.contains(gap) { gaps.append(gap) } }
    let entries = page["entries"]?.arrayValue ?? []
    guard let searched = page["device"]?.stringValue, entries.allSatisfy({ $0["accessor"] != nil }) else {
      note(entries.isEmpty ? "no audit device writes JSON to a file" : "the server is too old to name their tokens")
      return false
    }
    device = searched
    if !names("other_nodes").isEmpty {
      note("the logs of these nodes were not searched: \(names("other_nodes")). Pass the logs of all nodes with -log")
    }
    if !names("unreadable_files").isEmpty { note("these files cannot be read: \(names("unreadable_files"))") }
    if page["filtered"] == true { note("the audit device \(searched) leaves out some requests") }
    for read in entries.compactMap(SecretRead.init(summary:)) {
      for index in readers.indices { readers[index].add(read) }
    }
    return true
  }

  /// - Parameter oldest: the time of the oldest entry. What happened before is unknown.
  private mutating func noteTimeWithoutLogs(since: Timestamp?, oldest: Timestamp?) {
    guard let since, oldest.map({ $0 > since }) ?? true else { return }
    gaps.append("there are no logs from \(since.rfc3339)" + (oldest.map { " to \($0.rfc3339)" } ?? ""))
  }
}
