internal import HTTPServer
internal import Kernel
internal import Primitives
internal import ServerMetrics
internal import StorageAPI

/// Updates the metrics of the process, maintains the barrier's keys and returns unused memory to the system, every ten
/// seconds. Compares the clock with the stored time, and saves the uses of secrets, every second.
final class ProcessMaintenance: Sendable {
  private static let interval = TimeSpan.seconds(10)

  private let metrics: MetricsRegistry
  private let server: HTTPServer
  private let node: Node
  private let store: any PhysicalStore
  private let process: ProcessMetrics
  private let stopped = ConditionLocked(false)
  private let keepsTime = ConditionLocked(false)
  private let thread = Locked<BackgroundThread?>(nil)

  init(metrics: MetricsRegistry, server: HTTPServer, node: Node, store: any PhysicalStore) {
    self.metrics = metrics
    self.server = server
    self.node = node
    self.store = store
    process = ProcessMetrics(metrics)
  }

  func start() {
    keepTime()
    saveUses()
    thread.withLock {
      $0 = BackgroundThread { [self] in
        // Opening the store has read the log, and has freed that memory again.
        ProcessMemory.trim()
        while stopped.wait(atMost: Self.interval, until: { $0 ? true : nil }) == nil {
          update()
          reportWaitsWhileLocked()
          node.maintain()
          store.trim()
          ProcessMemory.trim()
        }
      }
    }
  }

  func stop() {
    stopped.update { $0 = true }
    thread.withLock { $0 }?.join()
    _ = keepsTime.wait(atMost: .seconds(1)) { $0 ? nil : true }
  }

  /// On a thread of its own, because seals can delay the other work. Its last round stores a recent step of the clock.
  private func keepTime() {
    keepsTime.update { $0 = true }
    let thread = BackgroundThread { [self] in
      repeat { node.timekeeper.keepTime() } while stopped.wait(atMost: .seconds(1), until: { $0 ? true : nil }) == nil
      node.timekeeper.keepTime()
      keepsTime.update { $0 = false }
    }
    if thread == nil { node.log.error("the system cannot create a thread to watch the clock; restart the server") }
    thread?.detach()
  }

  /// On a thread of its own, because a standby waits for the leader.
  private func saveUses() {
    let thread = BackgroundThread { [self] in
      while stopped.wait(atMost: .seconds(1), until: { $0 ? true : nil }) == nil { node.useRecorder.save() }
    }
    if thread == nil { node.log.error("the system cannot create a thread to save uses of secrets; restart the server") }
    thread?.detach()
  }

  /// A request that waits while it holds a lock can block all others. This is a bug in Coffer.
  private func reportWaitsWhileLocked() {
    for stack in LockedSection.takeReports() {
      node.log.error("a request waited while it held a lock; please report this", [("stack", stack)])
    }
  }

  private func update() {
    let statistics = server.statistics
    metrics.gauge("vault.http.connections").set(Double(statistics.openConnections))
    metrics.gauge("vault.http.workers").set(Double(statistics.workers))
    metrics.gauge("vault.core.in_flight_requests").set(Double(statistics.busyWorkers))
    for certificate in server.certificates {
      metrics.gauge("vault.http.certificate_expiry", [("listener", certificate.listener)])
        .set(Double(certificate.expiry.seconds))
    }
    process.update()
    metrics.gauge("vault.runtime.num_goroutines").set(Double(statistics.workers))
    metrics.history.record(metrics, at: WallClock.system.now())
  }
}
