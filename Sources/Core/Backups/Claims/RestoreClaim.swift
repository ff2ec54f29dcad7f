package import Kernel
package import Primitives
package import SnapshotStorageAPI

/// Runs the claim protocol for an empty server, before it restores a bucket's folder.
package struct RestoreClaim: Sendable {
  package enum Outcome: Sendable {
    case waiting, unopposed, opposed
    /// The bucket does not accept the claim. The server will claim through its schedule.
    case impossible
  }

  package static let wait: TimeSpan = ClaimProtocol.wait
  package static let interval: TimeSpan = ClaimProtocol.claimingInterval

  package let id: ServerID
  private let tag: String
  private var machine: ClaimProtocol
  private var isImpossible: Bool = false

  /// - Parameter tag: see `SnapshotName.tag`.
  package init(ofCluster tag: String, clock: WallClock, random: RandomSource) {
    id = ServerID(at: clock.now(), random: random)
    self.tag = tag
    machine = ClaimProtocol(ServerStanding(id: id, role: .waiting), now: WallClock.monotonicTime())
  }

  /// Call it every `interval`, and once more right before the restore.
  package mutating func look(in storage: any SnapshotStorage) throws -> Outcome {
    if isImpossible { return .impossible }
    let folder = ClaimFolder(storage: storage, tag: tag)
    do {
      let actions = machine.observe(try folder.list(), in: FolderID(""), now: WallClock.monotonicTime())
      if machine.standing.role == .paused { return .opposed }
      for action in actions {
        do { try folder.perform(action) } catch let error as SnapshotStorageError
          where error.isRefusal && action == .write(ClaimObject(.claim, id))
        {
          isImpossible = true
          return .impossible
        }
      }
    } catch {
      machine.noteFailure(in: FolderID(""))
      throw error
    }
    return machine.hasWaited ? .unopposed : .waiting
  }

  /// Tidies up after a restore that does not happen. A claim that stays does no harm.
  package func withdraw(from storage: any SnapshotStorage) {
    if isImpossible { return }
    let folder = ClaimFolder(storage: storage, tag: tag)
    for kind in [ClaimObject.Kind.claim, .objection] { try? folder.perform(.delete(ClaimObject(kind, id))) }
  }
}
