package import Primitives

/// Work that can hang on another system. It runs once at a time, on a thread of its own, so callers can stop waiting.
package final class BackgroundJob: Sendable {
  private let isRunning: ConditionLocked<Bool> = ConditionLocked(false)

  package init() {}

  /// Starts `body` unless an earlier one still runs, and waits for the end of either.
  package func run(atMost limit: TimeSpan, _ body: @escaping @Sendable () -> Void) {
    if !isRunning.update({ exchange(&$0, with: true) }) {
      let thread = BackgroundThread { [isRunning] in
        body()
        isRunning.update { $0 = false }
      }
      if let thread { thread.detach() } else { isRunning.update { $0 = false } }
    }
    awaitEnd(atMost: limit)
  }

  package func awaitEnd(atMost limit: TimeSpan) { _ = isRunning.wait(atMost: limit) { $0 ? nil : true } }
}
