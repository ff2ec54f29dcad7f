internal import JSONText
internal import Primitives
internal import ServerMetrics

/// Sets the gauges of the node, its storage and its cluster.
struct NodeGauges: NodePart {
  let context: NodeContext
  let lifecycle: Lifecycle
  let collection: GaugeCollection = GaugeCollection()

  /// Publishes as 0 what only an event would set. An alert that compares a missing series with 0 stays silent, and so
  /// does one that waits for an increase, because the first event creates the series.
  func publishInitialValues() {
    let metrics = composition.metrics
    for name in ["vault.core.unsealed", "vault.core.active", "vault.core.unseal_keys.waiting"] {
      metrics.gauge(name).set(0)
    }
    for name in [
      "vault.core.emergency_access.used", "vault.core.emergency_access.refused", "vault.audit.log_request_failure",
      "vault.audit.log_response_failure", "vault.autosnapshots.save.errors",
    ] { _ = metrics.counter(name) }
    _ = metrics.summary("vault.core.leadership_lost")
  }

  /// Updates the metrics that only change slowly. Call this every few seconds.
  func update() {
    let metrics = composition.metrics
    updateStorageGauges(metrics)
    guard let state = lifecycle.state else { return collection.clear(metrics) }
    collection.updateIfDue(state, metrics, now: composition.clock.now())
  }

  private func updateStorageGauges(_ metrics: MetricsRegistry) {
    guard let status = composition.storageStatus?() else { return }
    let peer = [("peer_id", status.nodeID)]
    metrics.gauge("vault.raft_storage.stats.applied_index", peer).set(Double(status.appliedIndex))
    metrics.gauge("vault.raft_storage.stats.commit_index", peer).set(Double(status.committedIndex))
    metrics.gauge("vault.raft_storage.stats.fsm_pending", peer).set(
      Double(status.committedIndex > status.appliedIndex ? status.committedIndex - status.appliedIndex : 0))
    metrics.gauge("vault.raft_storage.stats.term", peer).set(Double(status.term))
    guard let cluster = composition.cluster else { return }
    let view = cluster.status
    metrics.gauge("vault.raft.peers").set(Double(max(1, view.members.count)))
    let silence = lifecycle.state == nil ? view.leader?.age : nil
    metrics.gauge("vault.raft.leader.lastContact").set(Double(silence?.nanoseconds ?? 0) / 1_000_000)
    guard let state = lifecycle.state else {
      // Only the leader knows how healthy the others are.
      for name in ["vault.autopilot.healthy", "vault.autopilot.failure_tolerance", "vault.autopilot.node.healthy"] {
        metrics.setGauges(name, [])
      }
      return
    }
    let autopilot = AutopilotState(
      view, AutopilotSettings(state.autopilot.value), leaderSince: state.since, now: composition.clock.now()
    ).json
    metrics.gauge("vault.autopilot.healthy").set(autopilot["healthy"] == true ? 1 : 0)
    metrics.gauge("vault.autopilot.failure_tolerance").set(Double(autopilot["failure_tolerance"]?.int64Value ?? 0))
    metrics.setGauges(
      "vault.autopilot.node.healthy",
      (autopilot["servers"]?.objectValue?.members ?? []).map { server in
        (labels: [("node_id", server.name)], value: server.value["healthy"] == true ? 1 : 0)
      })
  }
}
