internal import Consensus
internal import Glibc
internal import Primitives
package import StorageAPI

/// One node's part in a comparison of the states. Nodes are at different entries while clients write. So each one keeps
/// its state and records the later changes, until the asking node has named an entry that all have reached.
final class StateComparison: Sendable {
  private struct Recording {
    var entries: [EntryWrites] = []
    var bytes = 0
    var last: CommitIndex = 0
    var isBroken = false
  }

  private final class View: @unchecked Sendable {
    // Unchecked because only the thread that has taken it out of `views` uses it.
    let layers: LayeredView
    let index: CommitIndex
    let began = WallClock.monotonicNanoseconds()

    init(_ layers: LayeredView, _ index: CommitIndex) {
      self.layers = layers
      self.index = index
    }
    deinit { layers.state.end() }
  }

  /// By the node that asks.
  private let recordings = ConditionLocked<[NodeID: Recording]>([:])
  private let views = Locked<[NodeID: View]>([:])

  private static let recordedBytes = 32 << 20
  private static let lifetime: UInt64 = 5_000_000_000

  func record(_ change: StoreChange) {
    if recordings.withLock({ $0.isEmpty }) { return }
    recordings.update { recordings in
      for asker in Array(recordings.keys) {
        guard var recording = recordings.removeValue(forKey: asker) else { continue }
        if case .writes(let writes, let index) = change, recording.bytes < Self.recordedBytes {
          recording.entries.append((index, writes))
          recording.bytes += 64 + BatchPurpose.addedBytes(WriteBatch(writes: writes))
          recording.last = index
        } else {
          recording.isBroken = true
        }
        recordings[asker] = recording
      }
    }
  }

  /// Returns the earliest entry that `hash` accepts.
  func begin(for asker: NodeID, _ state: OverlaidState) throws(StoreError) -> CommitIndex {
    _ = views.withLock { $0.removeValue(forKey: asker) }
    recordings.update { $0[asker] = Recording() }
    do throws(StoreError) {
      let (layers, index) = try state.view()
      _ = views.withLock { $0.updateValue(View(layers, index), forKey: asker) }
      // Other threads of the store may be waiting for this reader, so none of them can end it.
      let timer = BackgroundThread { [weak self] in
        usleep(UInt32(Self.lifetime / 1000) + 1000)
        self?.expire()
      }
      if let timer { timer.detach() } else { expire(all: true) }
      return index
    } catch {
      recordings.update { $0[asker] = nil }
      throw error
    }
  }

  /// The hash of all keys and values after the entry `index`, without the cluster's own records.
  func hash(for asker: NodeID, at index: CommitIndex, shouldContinue: () -> Bool) throws(StoreError) -> String {
    guard let view = views.withLock({ $0.removeValue(forKey: asker) }) else { throw Self.missed }
    defer { withExtendedLifetime(view) {} }
    _ = recordings.wait(atMost: .seconds(2)) { max(view.index, $0[asker]?.last ?? .max) >= index ? true : nil }
    guard let recording = recordings.update({ $0.removeValue(forKey: asker) }), !recording.isBroken,
      (view.index...max(view.index, recording.last)).contains(index)
    else { throw Self.missed }
    var later = Changes()
    for entry in recording.entries where entry.index > view.index && entry.index <= index {
      later.apply(entry.writes, index: entry.index)
    }
    // Damaged pages could end the process.
    _ = try view.layers.state.verify(atMost: nil)
    let layers = LayeredView(layers: [later] + view.layers.layers, state: view.layers.state)
    var sum = StateChecksum()
    do {
      try layers.forEach { key, value in
        guard shouldContinue() else { throw Self.missed }
        if key.starts(with: StagedContents.reserved.utf8) { return }
        sum.add(key.withUnsafeBytes { key in value.bytes.withUnsafeBytes { StateChecksum(key: key, value: $0) } })
      }
    } catch { throw error as? StoreError ?? Self.missed }
    return String(sum.products, radix: 16)
  }

  /// Ends comparisons that nobody has continued, because their readers keep the state from reusing pages.
  func expire(all: Bool = false) {
    let now = WallClock.monotonicNanoseconds()
    let ended = views.withLock { views in
      let ended = views.filter { all || $0.value.began + Self.lifetime < now }
      for asker in ended.keys { views[asker] = nil }
      return ended
    }
    for asker in ended.keys { recordings.update { $0[asker] = nil } }
  }

  private static let missed = StoreError.unavailable("this node cannot tell its state at that entry")
}

extension RaftStore {
  /// The first step of a comparison. Returns the earliest entry for the second one.
  package func beginComparison(for asker: UInt64) throws(StoreError) -> CommitIndex {
    try comparison.begin(for: asker, state)
  }

  package func stateHash(for asker: UInt64, at index: CommitIndex) throws(StoreError) -> String {
    defer { trim() }
    return try comparison.hash(for: asker, at: index) { !upkeepStopped.withLock { $0 } }
  }

  package var stateBytes: Int { state.disk.byteCount }
}
