internal import Barrier
internal import EngineAPI
package import Primitives
internal import ServerLogging
internal import StorageAPI

extension Node {
  /// When the last good snapshot of a schedule was taken. Nil on a node that is not active.
  package var lastGoodSnapshot: Timestamp? { state?.snapshotTimer.lastSuccess.withLock { $0 } }

  /// Decrypts all values, so that nobody relies on a snapshot with damaged ones.
  func authenticate(_ snapshot: any StoreSnapshot, _ state: ActiveState) throws {
    var check = try state.barrier.copyCheck()
    try Blocking.run {
      try snapshot.forEach { key, value in
        let key = String(decoding: key, as: UTF8.self)
        do { try check.check(key, value) } catch BarrierError.damaged {
          log.error("no snapshot was taken, because a stored value is damaged", [("key", key)])
          throw EngineError(
            status: 500,
            messages: ["the stored value of \(key.debugDescription) is damaged: write it again or delete it"])
        }
      }
    }
  }
}
