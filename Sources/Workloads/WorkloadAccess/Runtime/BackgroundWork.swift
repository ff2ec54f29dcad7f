internal import Primitives

/// Starts background threads. A simulation supplies its own implementation, to decide when each piece of work runs.
package struct BackgroundWork: Sendable {
  /// A function that starts work in the background, and returns false if it could not.
  package typealias Start = @Sendable (_ work: @escaping @Sendable () -> Void) -> Bool

  /// Starts a background task that ends by itself, such as a token renewal, as opposed to reading an endless event
  /// stream. If the task cannot be started, the caller runs it on its own thread.
  package let startTask: Start
  package let startStream: Start

  package init(startTask: @escaping Start, startStream: @escaping Start) {
    self.startTask = startTask
    self.startStream = startStream
  }

  package static let threads: BackgroundWork = BackgroundWork(startTask: startThread, startStream: startThread)

  package func run(_ task: @escaping @Sendable () -> Void) { if !startTask(task) { task() } }

  /// Runs at most this many tasks at once. The others wait.
  package func limited(to count: Int) -> BackgroundWork {
    let pool = ThreadPool(maxThreads: max(1, count), maxWaiting: .max, idleTimeout: .seconds(5), startThread: startTask)
    return BackgroundWork(startTask: { pool.run($0) }, startStream: startStream)
  }

  private static let startThread: Start = { work in BackgroundThread(work)?.detach() != nil }
}
