package import EngineAPI
package import Primitives
package import ServerProblems

/// What a leader needs of its backups. Schedules, retention and claims are in the module `Backups`.
package protocol BackupService: Sendable {
  typealias Factory = @Sendable (NodeContext, SnapshotWriter) throws -> any BackupService

  var role: any ServerRole { get }
  /// When the last good snapshot of a schedule was taken.
  var lastSuccess: Timestamp? { get }
  /// Changes with each commit that `hurry` could make urgent. So a request can tell that it has stored nothing.
  var commits: UInt64 { get }

  /// Call it before the node's other background work starts, which must wait for the first look into the buckets.
  /// - Parameter notify: must not wait.
  func start(notify: @escaping @Sendable (BackupEvent) -> Void) throws
  func stop(until end: Deadline)
  /// Makes the changes that wait urgent, after a request whose effect must not be lost.
  func hurry()
  /// Lets the schedules look at what is due, after the keys or the clock have changed.
  func wake()
  /// Saves all that is unsaved, whatever the limits of the schedules are.
  func saveUnsavedChanges(atMost limit: TimeSpan)
  func saveBeforeRestore() -> ReplacedData
  /// Checks that the last snapshots are still there. `finding` has the result.
  func lookForLastSnapshots()
  func finding(now: Timestamp) throws -> ProblemLedger.Finding
}

/// What this server may do, given that another one can have a copy of its data.
package protocol ServerRole: Sendable {
  /// Whether another server has taken over.
  var isPaused: Bool { get }
  /// Whether another server may be the right one: this one is paused, or waits for an objection.
  var mayBeCopy: Bool { get }
  /// Whether the server must not change other systems in the background.
  var withholdsWork: Bool { get }
  /// Whether a new leader does not know yet what its folders say. Until then, it begins nothing by the clock.
  var awaitsFirstLook: Bool { get }
  /// Whether expiries, clean-ups and scheduled rotations wait.
  var delaysTimedWork: Bool { get }
  /// A pause and its end count as restores for the engines, because the other server may have changed passwords.
  var lastRestore: LastRestore? { get }
}

package enum BackupEvent: Sendable {
  /// The server's role or ID has changed.
  case roleChanged
  case snapshotFailed(schedule: String, lastSuccess: Timestamp?, time: Timestamp)
}

/// Where the schedules have saved the data that a restore has replaced.
package struct ReplacedData: Sendable {
  package var urls: [String] = []
  /// One for each schedule that has not saved it.
  package var warnings: [String]
  /// Whether the seal cannot open the restored data.
  package var isSealed = false

  package init(warnings: [String] = []) { self.warnings = warnings }
}
