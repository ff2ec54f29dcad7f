internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import ServerLogging
internal import StorageAPI

/// The requests of one mount whose outcome is unknown.
///
/// A node that crashes or loses its leadership can store nothing afterwards. So a request gets its entry while it runs,
/// and loses it when its result is stored. Each entry without a running request is a problem until it is dismissed.
final class RequestJournal: Sendable {
  struct Entry: Record {
    /// Below the mount. For the plugin's own work, it is a name.
    var path: String = ""
    var count: Int64 = 1
    var first: Timestamp = Timestamp(seconds: 0)
    var last: Timestamp = Timestamp(seconds: 0)

    static let schema: RecordSchema<Entry> = RecordSchema("an interrupted request to a plugin") { entry in
      entry.state(\.path, "path")
      entry.state(\.count, "count")
      entry.state(\.first, "first")
      entry.state(\.last, "last")
    }

    fileprivate func merged(with other: Entry?) -> Entry {
      guard let other else { return self }
      return Entry(path: path, count: count + other.count, first: min(first, other.first), last: max(last, other.last))
    }
  }

  private struct State {
    /// The names of the entries whose requests run, with the times at which their clients give up.
    var running: StringMap<Deadline> = [:]
    /// Also counts those without an entry.
    var requests: Int = 0
    var refusedWrites: Int = 0
    /// What the storage has not taken, by path.
    var unstored: StringMap<Entry> = [:]
  }

  /// Stands for the path of a plugin's periodic work and of its own timers.
  static let backgroundWork: String = "(background)"
  private static let maxEntries: Int = 1000

  private let storage: StorageView
  private let entries: StoredCollection<Entry>
  private let calls: PluginCalls
  private let clock: WallClock
  private let random: RandomSource
  private let log: PluginLog
  private let state: Locked<State> = Locked(State())

  init(_ context: MountContext, log: PluginLog) {
    storage = context.storage
    entries = StoredCollection(context.storage, "unsettled-requests/")
    calls = context.pluginCalls
    clock = context.clock
    random = context.random
    self.log = log
  }

  // MARK: Requests

  /// - Throws: 503 during a planned stop.
  func begin(_ path: String) throws(EngineError) -> JournaledRequest {
    let ticket = try calls.beginOperation()
    let refusedWrites = state.withLock { state in
      state.requests += 1
      return state.refusedWrites
    }
    return JournaledRequest(entry(path), in: self, ticket: ticket, refusedWrites: refusedWrites)
  }

  private func entry(_ path: String) -> Entry {
    let now = clock.now()
    return Entry(path: String(decoding: path.utf8.prefix(512), as: UTF8.self), first: now, last: now)
  }

  /// Reserves the name of an entry for a running request.
  func newName() -> String {
    let name = random.uuid()
    let end = Deadline(after: calls.longestRequest)
    state.withLock { $0.running[name] = end }
    return name
  }

  func store(_ entry: Entry, as name: String) throws { try entries[name].put(entry) }

  /// - Parameters:
  ///   - name: nil if the request has no entry.
  ///   - refusedWrites: their number when the request began. No write tells to which request it belongs.
  func end(_ entry: Entry, named name: String?, isSettled: Bool, refusedWrites: Int) {
    let hasLostWrite = state.withLock { state in
      state.requests -= 1
      return state.refusedWrites != refusedWrites
    }
    if !isSettled || hasLostWrite {
      keep(entry, replacing: name)
    } else if let name, (try? entries[name].delete()) == nil {
      log.write(.warn, "cannot store that a request to a plugin is complete", ["request": entry.path])
    }
    if let name { state.withLock { $0.running[name] = nil } }
  }

  /// The plugin may have changed a password, and cannot store it.
  func noteRefusedWrite(_ error: StoreError) {
    log.write(.warn, "the storage has refused a write of a plugin", ["error": "\(error)"])
    let isInRequest = state.withLock { state in
      state.refusedWrites += 1
      return state.requests > 0
    }
    if !isInRequest { keep(entry(Self.backgroundWork), replacing: nil) }
  }

  /// All requests for a path share an entry, so that a client that retries does not fill the storage.
  private func keep(_ entry: Entry, replacing name: String?) {
    log.write(
      .warn, "a request to a plugin was interrupted, and may have left a credential behind or lost one",
      ["request": entry.path])
    let shared = entries[Hex.encode(HashFunction.sha256.digest(of: entry.path.utf8))]
    do {
      try storage.transaction { transaction in
        shared.put(entry.merged(with: try shared.get(in: &transaction)), in: &transaction)
        if let name { transaction.delete(entries[name].key) }
      }
    } catch {
      if let name, (try? entries[name].exists()) == true { return }
      state.withLock { state in
        guard state.unstored.count < Self.maxEntries else { return }
        state.unstored[entry.path] = entry.merged(with: state.unstored[entry.path])
      }
    }
  }

  // MARK: Problems

  /// Leaves out the requests for which a client still waits.
  private func storedEntries() throws -> [(name: String, entry: Entry)] {
    // In this order, because a request deletes its entry before it stops running.
    let names = try entries.names(limit: Self.maxEntries)
    let running = state.withLock { $0.running }
    return try names.filter { running[$0]?.hasPassed != false }.compactMap { name in
      try entries[name].get().map { (name, $0) }
    }
  }

  func problems() throws -> [EngineProblem] {
    var byPath = state.withLock { $0.unstored }
    for (_, entry) in try storedEntries() { byPath[entry.path] = entry.merged(with: byPath[entry.path]) }
    return byPath.values.sorted { $0.path < $1.path }.map { entry in
      let text =
        entry.count == 1
        ? "it began at \(entry.first.rfc3339)"
        : "\(entry.count) of them, which began from \(entry.first.rfc3339) to \(entry.last.rfc3339)"
      return EngineProblem(.interrupted, of: entry.path, error: text)
    }
  }

  /// Ends a problem that somebody has looked into.
  /// - Returns: false if it is of another kind.
  func dismiss(_ problem: EngineProblem) throws -> Bool {
    guard problem.kind == .interrupted else { return false }
    for (name, entry) in try storedEntries() where entry.path == problem.name { try entries[name].delete() }
    state.withLock { $0.unstored[problem.name] = nil }
    return true
  }
}
