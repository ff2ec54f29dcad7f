internal import Primitives
package import ServerMetrics

/// Measures the operations of the barrier: `vault.barrier.*` and `vault.raft.*`.
package final class BarrierTimings: Sendable {
  private let get: Summary
  private let list: Summary
  private let put: Summary
  private let delete: Summary
  /// Nil for storage without a log.
  private let commit: Summary?
  private let applied: Counter?

  package init(_ metrics: MetricsRegistry, hasLog: Bool) {
    get = metrics.summary("vault.barrier.get")
    list = metrics.summary("vault.barrier.list")
    put = metrics.summary("vault.barrier.put")
    delete = metrics.summary("vault.barrier.delete")
    commit = hasLog ? metrics.summary("vault.raft.commitTime") : nil
    applied = hasLog ? metrics.counter("vault.raft.apply") : nil
  }

  func read(since start: UInt64) { get.observe(since: start) }
  func listed(since start: UInt64) { list.observe(since: start) }

  /// - Parameter storeStart: when the encrypted batch went to the store.
  func committed(onlyDeletes: Bool, since start: UInt64, storeStart: UInt64) {
    (onlyDeletes ? delete : put).observe(since: start)
    commit?.observe(since: storeStart)
    applied?.increment()
  }
}
