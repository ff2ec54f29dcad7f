internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Rotations
internal import StorageAPI

/// The routes for the journal and the status of a KV secret's rotation.
///
/// The status is open to whoever may see the secret. The journal decides which keys a rotation revokes, so it needs a
/// rule of its own. It also needs `read` and `update` on the data, so that `read` on a whole mount reveals no key.
extension VersionedSecrets {
  private enum JournalFields {
    static let runner: Field<String> = .string("runner", "A random ID of the client that rotates.", required: true)
    static let lock: Field<String> = .string(
      "lock",
      "take, force or release. Empty for a runner that has the lock, and none to set only interval, fields and declaration."
    )
    static let journal: Field<JSONObject> = .object("journal", "Replaces the journal.")
    static let fields: Field<[String]> = .strings("fields", "The fields that the rotation replaces.")
    static let interval: Field<String> = .string("interval", "The time between rotations.")
    static let declaration: Field<String> = .string("declaration", "A digest of the block that declares the rotation.")
    static let error: Field<String> = .string("error", "Why the attempt has failed. Empty if it has not.")
    static let leftover: Field<String> = .string("leftover", "Which unused keys may be valid. Empty for none.")
  }

  private static let lockTime: TimeSpan = .seconds(10)
  private static let longestReason: Int = 1000

  static let statusRoute: Route<VersionedSecrets> = Route(
    "rotation-status/{path...}", traits: [.hidden, .noPolicy], fields: [Fields.path.description],
    summary: "When a secret was rotated, when it is due, and why the last attempt has failed",
    help: "Needs read on the secret's data, subkeys or metadata.",
    permits: { call in try ["data/", "subkeys/", "metadata/"].contains { try may(.read, $0, call) } },
    [.read: upgradeFirst { engine, call in try engine.readStatus(call) }])

  static let journalRoute: Route<VersionedSecrets> = Route(
    "rotation-journal/{path...}", traits: [.hidden, .keepsConfiguration],
    fields: [Fields.path.description, JournalFields.journal.description, JournalFields.fields.description]
      + [JournalFields.runner, JournalFields.lock, JournalFields.interval, JournalFields.declaration].map(\.description)
      + [JournalFields.error.description, JournalFields.leftover.description],
    summary: "The values of an unfinished rotation, and its lock",
    help: "Also needs read and update on the secret's data.",
    permits: { try may(.read, "data/", $0) && may(.update, "data/", $0) },
    [
      .read: upgradeFirst { engine, call in
        .data(["journal": .object(try engine.rotationState(key(call)).get()?.journal ?? [:])])
      },
      .update: upgradeFirst { engine, call in try engine.writeJournal(call) },
    ])

  /// Whether the caller may use the secret of the request in another folder of the engine.
  static func may(_ operation: Operation, _ folder: String, _ call: Call) throws -> Bool {
    let path = call.mountPoint + folder + call.capture("path")
    return try call.origin.grants(operation, path) && !call.origin.denies(operation, path)
      && !call.origin.denies(call.operation, call.mountPoint + call.path)
  }

  private func readStatus(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    let state = try rotationState(key).get() ?? StoredRotation()
    let metadata = try storage.get(Self.metadataKey(key)).map { try Self.metadata($0.bytes) }
    let schedule = try metadata.flatMap { try self.schedule(of: key, $0, now: call.now, state: state) }
    var status = schedule?.json ?? [:]
    // A client rotates for as long as the secret is due here, and would never replace a known host name.
    if let schedule, state.isRotatedByClient {
      status["due"] = schedule.dueOfValue.map { .string($0.rfc3339) } ?? JSONValue.null
    }
    // A secret that was created after the declaration has no mark yet, so the search for overdue secrets would miss it.
    let isDeclared = metadata?.hasRotationState ?? true
    status["declared_interval"] = .string(isDeclared ? state.interval : "")
    status["declaration"] = .string(state.declaration)
    status["stage"] = .string(state.stage)
    status["last_attempt"] = state.lastAttempt.map { .string($0.rfc3339) } ?? JSONValue.null
    status["last_error"] = .string(try rotationReport(key).reason(.rotation) ?? "")
    status["leftover"] = .string(try rotationReport(key).reason(.leftover) ?? "")
    return .data(status)
  }

  private func writeJournal(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    let runner = try call[JournalFields.runner] ?? ""
    let lock = try call[JournalFields.lock] ?? ""
    guard (1...64).contains(runner.utf8.count) else { throw EngineError.invalid("runner must have 1 to 64 characters") }
    guard ["", "take", "force", "release", "none"].contains(lock) else {
      throw EngineError.invalid("lock must be take, force, release or none")
    }
    let report = rotationReport(key)
    var wasReleased = false
    var news: [EngineProblem.Kind] = []
    var version: Int64 = 0
    let state = try storage.transaction { transaction in
      let metadata = try self.metadata(key, &transaction)
      version = metadata?.current ?? 0
      var state = try rotationState(key).get(in: &transaction) ?? StoredRotation()
      news = []
      // A lock that expires much later than a new one would was written while the clock was ahead, and is ignored.
      let isLocked = state.lockedUntil.map { $0 > call.now && !$0.isAhead(of: call.now + Self.lockTime) } ?? false
      guard state.runner == runner || lock == "force" || lock == "none" || lock == "take" && !isLocked else {
        return state
      }
      if lock != "none" {
        wasReleased = state.lockedUntil == nil
        state.runner = runner
        state.lockedUntil = lock == "release" ? nil : call.now + Self.lockTime
        state.journal = try call[JournalFields.journal] ?? state.journal
      }
      state.fields = try call[JournalFields.fields] ?? state.fields
      state.interval = try call[JournalFields.interval] ?? state.interval
      state.declaration = try call[JournalFields.declaration] ?? state.declaration
      for (field, kind) in [(JournalFields.error, EngineProblem.Kind.rotation), (JournalFields.leftover, .leftover)] {
        guard lock != "none", let sent = try call[field] else { continue }
        let text = String(decoding: sent.utf8.prefix(Self.longestReason).map { max($0, 0x20) }, as: UTF8.self)
        if kind == .rotation { state.lastAttempt = call.now }
        if try !text.isEmpty && (kind == .rotation || report.reason(kind) != text) { news.append(kind) }
        try report.set([kind: text.isEmpty ? nil : text], in: &transaction)
      }
      rotationState(key).put(state, in: &transaction)
      try report.expectStep(by: state.nextStep, in: &transaction)
      if var metadata, !metadata.hasRotationState {
        metadata.hasRotationState = true
        transaction.put(Self.metadataKey(key), metadata.encoded)
      }
      return state
    }
    news.forEach(report.announce)
    return .data([
      "has_lock": .bool(state.runner == runner), "was_released": .bool(wasReleased),
      "held_until": .string(state.lockedUntil?.rfc3339 ?? ""), "current_version": .int(version),
      "paused": .bool(context.isPaused()),
    ])
  }
}
