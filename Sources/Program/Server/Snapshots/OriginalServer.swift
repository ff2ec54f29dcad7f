internal import Kernel
internal import Primitives
internal import SelfInitialization
internal import SnapshotStorageAPI

/// Keeps an empty server from restoring a folder whose cluster still runs. Both would revoke the same leases, rotate
/// the same passwords, and delete each other's snapshots.
final class OriginalServer: Sendable {
  enum Obstacle: Error, CustomStringConvertible {
    case mayLive
    /// - Parameter code: what a person sets to restore later.
    case lives(code: String, isOtherCodeSet: Bool)

    var description: String {
      switch self {
      case .mayLive:
        "this node restores when the earlier cluster's marker in the bucket is \(LeaderMarker.timeout.seconds) seconds old"
      case .lives(let code, let isOtherCodeSet):
        (isOtherCodeSet ? "the given code is not this node's: " : "")
          + "the cluster of these snapshots was running while this node waited, so it does not restore by itself. For a "
          + "rehearsal, use -drill (in the chart: server.restore.drill). To replace that cluster, stop it, and set "
          + "-restore-confirm or confirm_restore (in the chart: server.restore.confirm) to \(code)"
      }
    }
  }

  /// Exists once the original was seen alive, and has the code. A seal or an outage there must not start a restore here.
  private let sighting: ClaimFile?
  private let random: RandomSource
  /// The first times that this process has seen, by the name of the marker.
  private let firstSeen: Locked<StringMap<Timestamp>> = Locked([:])

  init(dataFolder: String?, random: RandomSource) {
    sighting = dataFolder.map { ClaimFile(path: $0 + "/original-lives") }
    self.random = random
  }

  /// Throws an `Obstacle` unless all markers in the folder have expired. A folder without one is no obstacle.
  /// - Returns: when each marker was last renewed, by its name.
  @discardableResult
  func requireGone(from folder: any SnapshotStorage, confirmation: String) throws -> StringMap<Timestamp> {
    var times: StringMap<Timestamp> = [:]
    var code = try sighting?.read()?.text
    var isFresh = false
    for name in folder.isBucket ? try LeaderMarker.names(in: folder) : [] {
      guard let marker = try LeaderMarker.renewal(of: name, in: folder) else { continue }
      times[name] = marker.time
      if marker.age < LeaderMarker.timeout { isFresh = true }
      let first = firstSeen.withLock { seen in
        seen[name] = seen[name] ?? marker.time
        return seen[name]
      }
      if marker.time <= first ?? marker.time || code != nil { continue }
      let new = "restore-" + Hex.encode(random.bytes(4))
      try sighting?.create(Claim(new))
      code = new
    }
    if let code, code != confirmation { throw Obstacle.lives(code: code, isOtherCodeSet: !confirmation.isEmpty) }
    if isFresh { throw Obstacle.mayLive }
    return times
  }

  /// Lets the code work only once.
  func forgetSighting() throws { if try sighting?.read() != nil { try sighting?.remove() } }
}
