internal import Barrier
package import EngineAPI
package import Primitives
internal import ServerProblems
package import StorageAPI

/// What the node that writes a snapshot into its storage knows, until it is unsealed and can store that.
struct RestoreCircumstances: Sendable {
  let snapshotTime: Timestamp?
  let isOriginalGone: Bool
  var claim: ServerID?
}

/// The last restore of the data. The first leader after a restore writes it.
package struct RestoreRecord: Record {
  /// For how long after a restore generated values are reported, even if the owner has accepted the restore.
  private static let timeOfGeneratedValues: TimeSpan = .hours(24)
  private static let maxGeneratedValues: Int = 200

  package private(set) var id: String = ""
  package private(set) var time: Timestamp = Timestamp(seconds: 0)
  /// Nil if the snapshot does not say.
  package private(set) var snapshotTime: Timestamp?
  /// See `LastRestore.isOriginalGone`.
  package private(set) var isOriginalGone: Bool = false
  /// The claim to which nobody has objected before the restore. Nil if the server has not waited.
  package private(set) var claim: ServerID?
  /// If the restore was that of a disk: the newest snapshot that the disk lacks, and the command that restores it.
  private var newerSnapshot: String = ""
  private var restoreCommand: String = ""
  /// The newest snapshot of a later server. Only a person knows whether that was production or a clone.
  private var successorSnapshot: String = ""
  private(set) var isAccepted: Bool = false
  /// The values that configuration files have generated since, each as `PATH#FIELD`.
  private var generated: [String] = []

  package init() {}

  init(id: String, time: Timestamp, _ circumstances: RestoreCircumstances) {
    self.id = id
    self.time = time
    snapshotTime = circumstances.snapshotTime
    isOriginalGone = circumstances.isOriginalGone
    claim = circumstances.claim
  }

  /// For a server that has started with a disk from its past. The server that the disk is a copy of may still run.
  package init(id: String, time: Timestamp, newerSnapshot: String, restoreCommand: String, successorSnapshot: String) {
    self.init(id: id, time: time, RestoreCircumstances(snapshotTime: nil, isOriginalGone: false))
    self.newerSnapshot = newerSnapshot
    self.restoreCommand = restoreCommand
    self.successorSnapshot = successorSnapshot
  }

  package static let schema: RecordSchema<RestoreRecord> = RecordSchema("the last restore") { restore in
    restore.state(\.id, "id").essential()
    restore.state(\.time, "time").essential()
    restore.state(\.snapshotTime, "snapshot_time")
    restore.state(\.isOriginalGone, "original_gone")
    restore.state(\.claim, "claim")
    restore.state(\.newerSnapshot, "newer_snapshot").stored(.unlessDefault)
    restore.state(\.restoreCommand, "restore_command").stored(.unlessDefault)
    restore.state(\.successorSnapshot, "successor_snapshot").stored(.unlessDefault)
    restore.state(\.isAccepted, "accepted")
    restore.state(\.generated, "generated")
  }

  package static func stored(in barrier: any LogicalStore) -> StoredRecord<RestoreRecord> {
    StoredRecord(StorageView(barrier, prefix: ""), StoragePaths.lastRestore)
  }

  /// A notification has a problem's ID, but not its cause. So the ID says which snapshot it was, or that it was a disk.
  private var loss: ServerProblem {
    let when = Timestamp(seconds: time.seconds).rfc3339
    guard newerSnapshot.isEmpty else {
      let successor =
        successorSnapshot.isEmpty
        ? ""
        : "After an earlier rollback or restore, a server has saved \(successorSnapshot). If you have worked with that "
          + "server, restore this file instead. "
      let cause =
        "the server started at \(when) with a rolled-back or cloned disk, which lacks the changes in \(newerSnapshot). "
        + "That snapshot is kept. \(successor)Unless this server is a clone, bring its state back with: \(restoreCommand)"
      return ServerProblem(.restored, cause, of: "disk-" + when)
    }
    let taken = snapshotTime.map { Timestamp(seconds: $0.seconds).rfc3339 }
    let cause =
      "the server was restored at \(when) from " + (taken.map { "the snapshot of \($0)" } ?? "a snapshot")
      + ", and has lost all later changes"
    return ServerProblem(.restored, cause, of: taken ?? "")
  }

  var problems: [ServerProblem] {
    let values = "these values were generated since the restore, and may replace lost ones: "
    return (isAccepted ? [] : [loss])
      + (generated.isEmpty ? [] : [ServerProblem(.valuesGenerated, values + generated.joined(separator: ", "))])
  }

  /// Ends the problem with this ID, if it is one of the restore. Nothing else could end it.
  package mutating func accept(problem id: String) {
    guard let kind = problems.first(where: { $0.id == id })?.kind else { return }
    if kind == .restored { isAccepted = true } else { generated = [] }
  }

  package func reportsGeneratedValues(at now: Timestamp) -> Bool {
    !isAccepted || now - time < Self.timeOfGeneratedValues
  }

  package mutating func noteGenerated(_ values: [String]) {
    let known = StringSet(generated)
    generated = Array((generated + values.filter { !known.contains($0) }).prefix(Self.maxGeneratedValues))
  }
}

extension ActiveState {
  package var lastRestore: StoredRecord<RestoreRecord> { RestoreRecord.stored(in: barrier) }

  /// Does nothing if the data has never been restored.
  package func changeLastRestore(_ edit: (inout RestoreRecord) -> Void) throws {
    guard try lastRestore.exists() else { return }
    try lastRestore.change { record, _ in edit(&record) }
  }
}
