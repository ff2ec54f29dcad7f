internal import EngineAPI
internal import Primitives

/// Where requests note uses. It outlasts changes of the leader and sealing, so only the end of the process can lose
/// them. A file of the node tells the next process whether that has happened.
final class UseLedger: Sendable {
  private struct State {
    var unsaved: UnsavedUses = UnsavedUses()
    /// The hashes of the uses that need not be noted again, each with its day.
    var noted: Set<Int> = []
    var isOpen: Bool = false
  }

  private static let file: String = "counting-uses"
  private static let maxNoted: Int = 200_000

  private let cluster: (any ClusterControl)?
  private let state: Locked<State> = Locked(State())

  init(cluster: (any ClusterControl)?) { self.cluster = cluster }

  /// It only changes memory.
  /// - Parameter counts: is asked only about the first such use of the day, so that other reads do not pay for it.
  func note(
    _ effect: UseLayout.Effect, _ name: String, of mount: MountSnapshot, in namespace: Namespace, at time: Timestamp,
    if counts: () -> Bool = { true }
  ) {
    let day = time.day
    let hash = ByteKey(name).hashValue ^ (mount.useSeed &* (Int(truncatingIfNeeded: day) &* 2 &+ 1))
    if effect == .used, state.withLock({ $0.noted.contains(hash) }) { return }
    guard counts() else { return }
    let object = UnsavedUses.Object(namespace: namespace.id, mountID: ByteKey(mount.entry.uuid), name: ByteKey(name))
    state.withLock { state in
      state.unsaved.add(effect, to: object, day: day)
      if state.noted.count >= Self.maxNoted { state.noted = [] }
      if effect == .used { state.noted.insert(hash) } else { state.noted.remove(hash) }
    }
  }

  /// The caller has to save them.
  func take() -> UnsavedUses { state.withLock { exchange(&$0.unsaved, with: UnsavedUses()) } }

  /// Call it before the node serves requests. Later calls do nothing.
  func open(now: Timestamp) {
    guard let cluster, !state.withLock({ exchange(&$0.isOpen, with: true) }) else { return }
    // Without the file, nobody would notice a loss, so that counts as one.
    if cluster.localFile(Self.file) == nil, (try? cluster.writeLocalFile(Self.file, Array("yes\n".utf8))) != nil {
      return
    }
    state.withLock { $0.unsaved.loss = max($0.unsaved.loss, now.day) }
  }

  /// Call it when the process ends, if all is saved.
  func close() {
    if state.withLock({ $0.isOpen && $0.unsaved.isEmpty }) { try? cluster?.writeLocalFile(Self.file, nil) }
  }
}
