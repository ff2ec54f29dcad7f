internal import KubernetesClient
package import Primitives

/// How `coffer kubernetes take-over` waits for an effect in the cluster.
package struct Waiting {
  private static let interval: TimeSpan = .milliseconds(300)

  let timeout: TimeSpan
  let clock: WallClock
  private let sleep: (TimeSpan) -> Void

  /// - Parameter timeout: for each step.
  package init(timeout: TimeSpan, clock: WallClock, sleep: @escaping (TimeSpan) -> Void) {
    self.timeout = timeout
    self.clock = clock
    self.sleep = sleep
  }

  /// Returns false if the time is over first. An error of the API server counts as "not yet", because the handover has
  /// begun, and must come to a result.
  func until(_ isDone: () throws(KubernetesError) -> Bool) -> Bool {
    let end = clock.now() + timeout
    while (try? isDone()) != true {
      guard clock.now() < end else { return false }
      sleep(Self.interval)
    }
    return true
  }
}
