internal import Primitives
internal import StorageAPI

extension RaftStore {
  /// True while the volume has only its reserve left, so that the store takes deletions and nothing else.
  package var isVolumeFull: Bool { volume?.isFull == true || !state.mayGrowLog }
  package var isVolumeLow: Bool { volume?.isLow == true }
  /// As it was at most a second ago. Nil if it is unknown.
  package var volumeSpace: VolumeSpace? { volume?.space }

  /// A leader with space must not use up the reserves of the followers that it needs.
  private var mayGrow: Bool { state.mayGrowLog && !isMajorityFull }

  /// Calls `commit` if the volume has space for the batch, or if the batch may use the reserve.
  func admitting(
    _ batch: WriteBatch, _ commit: () throws(StoreError) -> CommitIndex
  ) throws(StoreError) -> CommitIndex {
    let bytes = BatchPurpose.addedBytes(batch)
    guard let volume, bytes > 0 else { return try commit() }
    for attempt in 0..<4 {
      let flushes = flushCount.withLock { $0 }
      let pending = state.pendingBytes
      if mayGrow, volume.admit(bytes, pending: pending) {
        defer { volume.finish(bytes) }
        return try commit()
      }
      if attempt == 0 {
        let purpose = try BatchPurpose(batch) { key throws(StoreError) in try state.get(key)?.bytes.count }
        if purpose == .essential || (purpose == .smallChange && volume.takesSmallChanges) { return try commit() }
      }
      // The space for changes in memory is only an estimate, and the log shrinks after they are written.
      guard pending > 0, mayGrow, attempt < 3 else { break }
      state.requestStep()
      guard flushCount.wait(atMost: .seconds(2), until: { $0 != flushes ? true : nil }) != nil else { break }
    }
    throw .full
  }
}
