internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let days: Field<Int64> = .int("days", "The whole days without a use, from 1 to 3,650. 90 by default.")
  static let path: Field<String> = .string("path", "Only this mount or folder, such as secret/shop or auth/approle.")
}

/// The endpoint `sys/unused`: the secrets that nobody has read, and the roles that nobody has used.
struct UnusedReport {
  static let route: Route<SystemEngine> = Route(
    "unused", outbound: [.read], fields: [Fields.days.description, Fields.path.description],
    summary: "The secrets and roles that nobody has used, among those that the caller may list",
    help: """
      `objects` has a row for each of up to 5,000 of them. Its `kind` is `secret` or `role`, and its `last_used` is a \
      date in UTC, or null. `unused_days` begins no earlier than `counted_since`, so it is at most `counted_days`. \
      `examined` counts all objects, and `referenced` those that had no use, but that something refers to.

      `gaps` says what could not be checked. The rows that this concerns have the `state` `unknown` instead of \
      `unused`. `complete` is false if there is a gap, and `unexamined` names what no report covers. The search ends \
      after 20 seconds.
      """,
    [.read: { try read($1) }])

  private static let maxRows: Int = 5000
  private static let timeLimit: TimeSpan = .seconds(20)
  private static let unexamined: [String] = [
    "Transit and TOTP keys, LDAP library sets, and the mounts of plugins are not listed.",
    "A rule for a whole mount, such as secret/data/*, does not count as a reference.",
    "Of files that were applied without -owner or -watch, only the app blocks are known.",
    "A node that was replaced after a crash may have lost the uses of its last second.",
  ]

  private let days: Int64
  private let today: Int64
  private let counting: UseCounting
  /// What makes all rows unknown.
  private var gaps: [String] = []
  /// Why rows are missing, or single ones are unknown.
  private var otherGaps: [String] = []
  private var rows: [JSONValue] = []
  private var examined: Int = 0
  private var referenced: Int = 0

  private static func read(_ call: Call) throws -> Reply {
    let days = try call[Fields.days] ?? 90
    guard (1...3650).contains(days) else {
      throw EngineError.invalid("days must be from 1 to 3650").concerning(Fields.days.name)
    }
    let path = try call[Fields.path] ?? ""
    guard path.utf8.count <= 4096 else { throw EngineError.invalid("path is longer than any key") }
    let start = try SecretFolder.normalized(path)
    try call.subtree.refuseIfInChild(start)
    return try call.namespace.runningOneReport {
      var report = try UnusedReport(days: days, call)
      try report.search(below: start, call)
      return .data(report.fields)
    }
  }

  private init(days: Int64, _ call: Call) throws {
    let (session, state) = try call.active
    let (isComplete, counting) = try session.node.useRecorder.collect(in: state)
    self.days = days
    self.counting = counting
    // A clock that has jumped ahead would make everything look unused.
    today = session.node.time.settled.day
    if !isComplete { gaps.append("The latest uses are missing, because a node is down, sealed or cannot store them.") }
    if counting.lastLoss >= max(1, today - days) {
      gaps.append(
        "Some uses may be lost: a node crashed or could not save them, on \(Self.date(counting.lastLoss)) or before.")
    }
  }

  private var countedDays: Int64 { counting.unusedDays(of: UseRecord(), today: today) }

  private mutating func search(below start: String, _ call: Call) throws {
    guard counting.since != nil else {
      return otherGaps.append("Uses are not counted until all nodes are upgraded and their clocks are set.")
    }
    guard countedDays >= days else {
      return otherGaps.append("Uses have not been counted for long enough: for \(countedDays) of \(days) whole days.")
    }
    let references = try ObjectReferences(call)
    gaps += references.gaps
    let deadline = Deadline(after: Self.timeLimit)
    let namespace = try call.namespace
    var unreadable = 0
    let isComplete = try ListableObjects(call, until: deadline).forEach(below: start) { object in
      if rows.count == Self.maxRows { return false }
      examined += 1
      do { try examine(object, references, in: namespace, now: call.now) } catch { unreadable += 1 }
      return true
    }
    if unreadable > 0 { otherGaps.append("Objects that could not be read are left out: \(unreadable).") }
    if !isComplete { otherGaps.append("There are too many objects to list them all: choose a path.") }
  }

  private mutating func examine(
    _ object: CountedObject, _ references: ObjectReferences, in namespace: Namespace, now: Timestamp
  ) throws {
    var record = try namespace.lastUse(of: object.recordName, in: object.mount)
    guard counting.unusedDays(of: record, today: today) >= days,
      let definition = try namespace.ask(.read, object.definitionPath, now: now)
    else { return }
    if object.isVersioned {
      let created = definition["created_time"]?.stringValue.flatMap { Timestamp(rfc3339: $0) } ?? now
      record.written = max(record.written, created.day)
    }
    let unusedDays = counting.unusedDays(of: record, today: today)
    guard unusedDays >= days else { return }
    if try references.include(object, definition) {
      referenced += 1
      return
    }
    let gap = references.gap(about: object)
    if let gap, !otherGaps.contains(gap) { otherGaps.append(gap) }
    let lastUsed: JSONValue = record.used == 0 ? .null : .string(Self.date(record.used))
    rows.append([
      "path": .string(object.path), "kind": .string(object.roleFolder == nil ? "secret" : "role"),
      "state": .string(gaps.isEmpty && gap == nil ? "unused" : "unknown"), "last_used": lastUsed,
      "unused_days": .int(unusedDays),
    ])
  }

  private var fields: JSONObject {
    let since = counting.since.map { JSONValue.string(Timestamp(seconds: $0.seconds).rfc3339) } ?? JSONValue.null
    let all = gaps + otherGaps
    return [
      "days": .int(days), "counted_since": since, "counted_days": .int(countedDays), "objects": .array(rows),
      "examined": .int(examined), "referenced": .int(referenced), "complete": .bool(all.isEmpty),
      "gaps": .strings(all), "unexamined": .strings(Self.unexamined),
    ]
  }

  private static func date(_ day: Int64) -> String {
    String(Timestamp(seconds: day &* 86_400).rfc3339.prefix(10))
  }
}
