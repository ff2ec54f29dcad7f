package import EngineAPI
internal import Primitives

/// Tidies one namespace after the other, so that any number of tenants needs only one thread.
package final class TidyQueue: Sendable {
  private struct Job: Sendable {
    let namespace: NamespaceID
    let run: @Sendable () -> Void
  }

  /// The first one is running.
  private let jobs: Locked<[Job]> = Locked([])

  package init() {}

  /// Returns false if the namespace is already waiting or being tidied.
  package func add(_ namespace: NamespaceID, _ run: @escaping @Sendable () -> Void) -> Bool {
    let place = jobs.withLock { jobs -> Int? in
      if jobs.contains(where: { $0.namespace == namespace }) { return nil }
      jobs.append(Job(namespace: namespace, run: run))
      return jobs.count
    }
    guard place == 1 else { return place != nil }
    let thread = BackgroundThread { [self] in drain() }
    if let thread { thread.detach() } else { jobs.withLock { $0 = [] } }
    return true
  }

  private func drain() {
    var next = jobs.withLock { $0.first }
    while let job = next {
      job.run()
      next = jobs.withLock { jobs -> Job? in
        jobs.removeFirst()
        return jobs.first
      }
    }
  }
}
