internal import KubernetesOperator
internal import Primitives

/// Starts and stops the runtime as this replica gains and loses the lease.
final class LeaderWork: Sendable {
  /// A runtime, and the function that runs it with all that accompanies it.
  typealias Work = (runtime: OperatorRuntime, run: () throws -> Void)

  private struct State: Sendable {
    var runtime: OperatorRuntime?
    var isWanted = false
    var isRunning = false
  }

  private let state = ConditionLocked(State())
  private let make: @Sendable () throws -> Work
  private let failed: @Sendable (any Error) -> Void

  init(_ make: @escaping @Sendable () throws -> Work, failed: @escaping @Sendable (any Error) -> Void) {
    self.make = make
    self.failed = failed
  }

  /// A replica that waits for the lease is ready, too.
  var isReady: Bool { state.withLock { $0.runtime?.isReady ?? !$0.isRunning } }

  /// Returns at once.
  func start() {
    let mustStart = state.withLock { state in
      state.isWanted = true
      defer { state.isRunning = true }
      return !state.isRunning
    }
    guard mustStart else { return }
    let thread = BackgroundThread { self.run() }
    if let thread { thread.detach() } else { state.update { $0.isRunning = false } }
  }

  func reconsider(group: String) { state.withLock { $0.runtime }?.reconsider(group: group) }

  /// Returns when the work has ended.
  func stop() {
    let runtime = state.withLock { state in
      state.isWanted = false
      return state.runtime
    }
    runtime?.stop()
    _ = state.wait { $0.isRunning ? nil : true }
  }

  private func run() {
    while state.withLock({ $0.isWanted }) {
      do {
        let work = try make()
        let isWanted = state.withLock { state in
          state.runtime = work.runtime
          return state.isWanted
        }
        if isWanted { try work.run() }
      } catch {
        failed(error)
        _ = state.wait(atMost: .seconds(5)) { $0.isWanted ? nil : true }
      }
      state.withLock { $0.runtime = nil }
    }
    state.update { $0.isRunning = false }
  }
}
