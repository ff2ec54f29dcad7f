internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// A server's part in the claim protocol. A leader stores it, so it survives restarts and failovers.
struct ServerStanding: Record, Equatable {
  enum Role: String, Sendable, RecordValue {
    /// An empty server that waits before it restores. It has no keys, and stores nothing.
    case waiting
    /// A restored server that may be a copy beside its original.
    case claiming
    /// A server that was the only one, and whose data was restored in place. It acts as an owner while it claims.
    case reclaiming
    /// The original, or a server whose claim nobody has refused.
    case owner
    /// The server was replaced, or its claim was refused.
    case paused

    static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Role? { json.stringValue.flatMap(Role.init) }
    var shown: JSONValue { .string(rawValue) }
  }

  var id: ServerID = .original
  var role: Role = .owner
  /// The restore that this standing belongs to. A snapshot contains the standing of the server that took it.
  var restoreID: String = ""
  /// The claim under which the server has waited while it was empty.
  var earlierClaim: ServerID?
  /// The server that has replaced this one. Nil if it is not paused, or is paused by an objection.
  var successor: ServerID?
  /// Whether a person has decided that it is the right one.
  var isResumed: Bool = false
  /// The schedule in whose folder the server has learnt that it must pause.
  var schedule: String = ""
  /// A snapshot with this ID whose state the data lacks, found while the server was running.
  var divergentSnapshot: String = ""
  /// The epochs of all such snapshots. They never count as evidence at a start.
  var reportedEpochs: [String] = []

  var hasDiverged: Bool { !divergentSnapshot.isEmpty }

  static let schema: RecordSchema<ServerStanding> = RecordSchema("the server's standing") { standing in
    standing.state(\.id, "id").essential()
    standing.state(\.role, "role").essential()
    standing.state(\.restoreID, "restore_id")
    standing.state(\.earlierClaim, "earlier_claim")
    standing.state(\.successor, "successor")
    standing.state(\.isResumed, "resumed")
    standing.state(\.schedule, "schedule")
    standing.state(\.divergentSnapshot, "divergent_snapshot").stored(.unlessDefault)
    standing.state(\.reportedEpochs, "reported_epochs").stored(.unlessDefault)
  }

  /// The standing of a server that has just restored data with this standing.
  func after(_ restore: RestoreRecord) -> ServerStanding {
    ServerStanding(
      id: ServerID(at: restore.time, nonce: UInt32(restore.id.prefix(8), radix: 16) ?? 0, after: id),
      role: restore.isOriginalGone && restore.claim == nil ? .reclaiming : .claiming, restoreID: restore.id,
      earlierClaim: restore.claim)
  }
}
