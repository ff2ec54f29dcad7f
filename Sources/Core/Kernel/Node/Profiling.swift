internal import Primitives

/// Allows one profile of the process at a time, because each uses a thread and examines all threads.
package final class Profiling: Sendable {
  private let isRunning = Locked(false)

  /// Returns false if another profile is running.
  package func begin() -> Bool {
    isRunning.withLock { isRunning in
      defer { isRunning = true }
      return !isRunning
    }
  }

  package func end() { isRunning.withLock { $0 = false } }
}
