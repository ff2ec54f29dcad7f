internal import Kernel
internal import Primitives
internal import ServerProblems

extension ServerStanding {
  private static let resumeCommand: String = "coffer write -f sys/storage/raft/snapshot-auto/resume"

  /// What a person must decide.
  /// - Parameter snapshot: the newest one that a later server has saved.
  func problem(lacking snapshot: LackingSnapshot?) -> ServerProblem? {
    role == .paused ? pause(lacking: snapshot) : hasDiverged ? divergence : nil
  }

  private func pause(lacking snapshot: LackingSnapshot?) -> ServerProblem {
    let reason =
      successor.map { "another server of this cluster has taken over at \($0.time.rfc3339)" }
      ?? "the server that this one was cloned or restored from is running"
    let rollback =
      snapshot.map {
        "; but if there is no other server, this disk was rolled back, so bring the newer state back with: "
          + $0.restoreCommand
      } ?? ""
    let cause =
      "\(reason), so this one is paused: it saves no snapshot in a bucket, and withholds revocations and rotations. "
      + "If this one is a copy, stop it: resuming it harms production, whose database users it would drop and whose "
      + "passwords it would change. If it is production, stop the other one, and run: \(Self.resumeCommand)" + rollback
    return ServerProblem(.secondCluster, cause, of: schedule)
  }

  private var divergence: ServerProblem {
    let cause =
      "\(divergentSnapshot) is a snapshot of this server, but has changes that it lacks. Either this server's disk was "
      + "rolled back, or a clone of it has run. After a rollback, restore that snapshot. After a clone, stop the server "
      + "that is not production. To keep this server's data, run: \(Self.resumeCommand)"
    return ServerProblem(.dataDiverged, cause)
  }
}
