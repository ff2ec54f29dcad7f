internal import Barrier
internal import EngineAPI
package import Primitives
internal import ServerProblems
internal import StorageAPI

/// Tracks the watchers (`config apply -watch`), the programs that keep the server's configuration equal to their files.
///
/// Each watcher regularly reports whether it could apply its files, and a failing or silent watcher becomes a server
/// problem. In response it gets a revision, which changes whenever the configuration may have changed, so that it need
/// not read every object each minute.
package final class ConfigurationWatchers: Sendable {
  private static let maxWatchers: Int = 20
  /// A `config apply -watch` process counts as silent after three intervals without a status report plus this time,
  /// which allows for a slow run that compares every object.
  private static let reportTimeout: TimeSpan = .minutes(2)

  private let store: Barrier
  private let since: Timestamp
  package let revision: ConfigurationRevision
  private let reports: Locked<StringMap<Timestamp>> = Locked([:])

  init(store: Barrier, since: Timestamp, random: RandomSource) {
    self.store = store
    self.since = since
    revision = ConfigurationRevision(random: random)
  }

  package func names() throws -> [String] { try store.list(StoragePaths.watchers, after: nil, limit: .max) }

  /// Records the status report of a watcher (`config apply -watch`), and writes to storage only if its interval or
  /// error has changed.
  /// - Parameter error: why the watcher cannot apply its files, or empty if it has applied them.
  package func report(_ name: String, interval: TimeSpan, error: String, now: Timestamp) throws {
    let bytes = WatcherRecord(interval: interval, error: error).encoded
    let stored = try store.get(StoragePaths.watchers + name)?.bytes
    if stored == nil, try names().count >= Self.maxWatchers {
      throw EngineError.invalid("there are already \(Self.maxWatchers) watchers: delete one")
    }
    reports.withLock { $0[name] = now }
    guard bytes != stored else { return }
    var batch = WriteBatch()
    batch.put(StoragePaths.watchers + name, bytes)
    _ = try store.commit(batch)
  }

  package func remove(_ name: String) throws {
    var batch = WriteBatch()
    batch.delete(StoragePaths.watchers + name)
    _ = try store.commit(batch)
    reports.withLock { $0[name] = nil }
  }

  func finding(now: Timestamp) throws -> ProblemLedger.Finding {
    var problems: [ServerProblem] = []
    var isComplete = true
    for name in try names() {
      guard let stored = try store.get(StoragePaths.watchers + name) else { continue }
      let watcher = try WatcherRecord(encoded: stored.bytes)
      let last = reports.withLock { $0[name] }
      let lastReport: Timestamp = last ?? since
      if now.seconds - lastReport.seconds > Self.reportTimeout.seconds + 3 * watcher.interval.seconds {
        let cause =
          "the watch \(name) has not reported since \(lastReport.rfc3339). If it is not needed any more: "
          + "coffer delete sys/config/watchers/\(name)"
        problems.append(ServerProblem(.watcherSilent, cause, of: name))
        continue
      }
      if last == nil { isComplete = false }
      if !watcher.error.isEmpty {
        problems.append(ServerProblem(.filesNotApplied, "the watch \(name) fails: \(watcher.error)", of: name))
      }
    }
    return isComplete ? .complete(problems) : .partial(problems)
  }
}

/// The last status report of a `config apply -watch` process, as it is stored.
struct WatcherRecord: Record {
  var interval: TimeSpan = .zero
  /// Why the `config apply -watch` process could not apply its configuration files. Empty if it has applied them.
  var error: String = ""

  static let schema: RecordSchema<WatcherRecord> = RecordSchema("a watcher", durations: .seconds) { watcher in
    watcher.state(\.interval, "interval")
    watcher.state(\.error, "error")
  }
}
