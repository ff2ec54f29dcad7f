internal import Backups
internal import Kernel
internal import Primitives
internal import SelfInitialization
internal import SnapshotStorageAPI

/// Keeps an empty server from restoring a folder whose cluster still runs. Both would revoke the same leases, and
/// rotate the same passwords.
final class OriginalServer: Sendable {
  enum Obstacle: Error, CustomStringConvertible {
    case mayLive
    /// - Parameter code: what a person sets to restore later.
    case lives(code: String, isOtherCodeSet: Bool)

    var description: String {
      switch self {
      case .mayLive:
        "this node restores if the earlier cluster does not object within \(RestoreClaim.wait.seconds) seconds"
      case .lives(let code, let isOtherCodeSet):
        (isOtherCodeSet ? "the given code is not this node's: " : "")
          + "the cluster of these snapshots, or another restore of it, was running while this node waited, so it does "
          + "not restore by itself. For a rehearsal, use -drill (in the chart: server.restore.drill). To replace that "
          + "cluster, stop it, and set -restore-confirm or confirm_restore (in the chart: server.restore.confirm) to "
          + code
      }
    }
  }

  /// Exists once the original was seen alive, and has the code. A seal or an outage there must not start a restore here.
  private let sighting: ClaimFile?
  private let random: RandomSource
  /// The claim that stands, and the place of its folder.
  private let pending: Locked<(place: String, claim: RestoreClaim)?> = Locked(nil)

  init(dataFolder: String?, random: RandomSource) {
    sighting = dataFolder.map { ClaimFile(path: $0 + "/original-lives") }
    self.random = random
  }

  /// Throws an `Obstacle` until a claim in the folder has stood without an objection. Call it every few seconds.
  /// - Returns: that claim. Nil if none can be written there, so that the server must claim through its schedule.
  @discardableResult
  func requireGone(from folder: any SnapshotStorage, keys: SnapshotKeys, confirmation: String) throws -> RestoreClaim? {
    try requireConfirmation(confirmation)
    guard var claim = try claim(in: folder, keys) else { return nil }
    let outcome = Result { try claim.look(in: folder) }
    pending.withLock { [claim] in $0 = (folder.place(of: ""), claim) }
    switch try outcome.get() {
    case .unopposed: return claim
    case .impossible: return nil
    case .waiting: throw Obstacle.mayLive
    case .opposed:
      if try sighting?.read() == nil { try sighting?.create(Claim("restore-" + Hex.encode(random.bytes(4)))) }
      withdraw(from: folder)
      try requireConfirmation(confirmation)
      // A person has allowed the restore, so the next claim waits for the original to stop.
      throw Obstacle.mayLive
    }
  }

  /// Call it if the restore does not happen.
  func withdraw(from folder: any SnapshotStorage) { pending.withLock { $0.take() }?.claim.withdraw(from: folder) }

  /// Lets the code work only once.
  func forgetSighting() throws { if try sighting?.read() != nil { try sighting?.remove() } }

  private func requireConfirmation(_ confirmation: String) throws {
    guard let code = try sighting?.read()?.text, code != confirmation else { return }
    throw Obstacle.lives(code: code, isOtherCodeSet: !confirmation.isEmpty)
  }

  private func claim(in folder: any SnapshotStorage, _ keys: SnapshotKeys) throws -> RestoreClaim? {
    guard folder.isBucket else { return nil }
    if let known = pending.withLock({ $0 }), known.place == folder.place(of: "") { return known.claim }
    let tag = try SnapshotFolder(folder).clusterTag(keys)
    return tag.map { RestoreClaim(ofCluster: $0, clock: .system, random: random) }
  }
}
