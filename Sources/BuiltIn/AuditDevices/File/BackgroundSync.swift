internal import Primitives

/// Makes the entries of a file durable soon after they are written, on a thread that exists only while some are not.
///
/// This bounds what a power cut loses. It also keeps a busy log from filling the disk's cache, which the next sync of
/// the storage would have to flush while writes wait.
final class BackgroundSync: Sendable {
  private struct State {
    var unsyncedBytes: Int = 0
    var hasThread: Bool = false
    /// The device has let go of the file, so nothing is gained by waiting for more entries.
    var isRetired: Bool = false
  }

  static let maxBytes: Int = 2 << 20

  private let state: ConditionLocked<State> = .init(State())
  private let delay: TimeSpan

  init(delay: TimeSpan = .seconds(5)) { self.delay = delay }

  /// Never waits. `sync` runs on the thread, and keeps the file open until then.
  func didWrite(_ count: Int, sync: @escaping @Sendable () -> Void) {
    let (needsThread, becomesDue) = state.withLock { state in
      defer {
        state.unsyncedBytes += count
        state.hasThread = true
      }
      return (!state.hasThread, state.unsyncedBytes < Self.maxBytes && state.unsyncedBytes + count >= Self.maxBytes)
    }
    if becomesDue { state.update { _ in } }
    guard needsThread else { return }
    if let thread = BackgroundThread({ [self] in run(sync) }) {
      thread.detach()
    } else {
      // The next write tries again.
      state.update { $0.hasThread = false }
    }
  }

  /// Syncs the remaining entries without delay.
  func retire() { state.update { $0.isRetired = true } }

  /// False if entries are still unsynced after the time limit.
  @discardableResult
  func waitUntilDone(atMost limit: TimeSpan) -> Bool {
    state.wait(atMost: limit) { $0.hasThread ? nil : true } ?? false
  }

  private func run(_ sync: () -> Void) {
    var hasMore = true
    while hasMore {
      _ = state.wait(atMost: delay) { $0.unsyncedBytes >= Self.maxBytes || $0.isRetired ? true : nil }
      state.withLock { $0.unsyncedBytes = 0 }
      sync()
      hasMore = state.update { state in
        state.hasThread = state.unsyncedBytes > 0
        return state.hasThread
      }
    }
  }
}
