internal import Primitives
internal import ServerLogging
internal import ServerMetrics
internal import WorkloadAccess

/// Carries out the actions of the subscription to changes.
extension AgentLoop {
  /// Does what is due. Returns when to call this again.
  func performSubscription() -> Timestamp? {
    if isEnding || hasLimitedUses || configuration.exitsAfterAuth && configuration.exec == nil { return nil }
    while true {
      switch subscription.next(at: now) {
      case .watch(let paths): watch.follow(paths)
      case .wait(let time): return [time, watch.performDue()].compactMap(\.self).min()
      }
    }
  }

  func changed(_ event: WatchLoop.Event) {
    switch event {
    case .notice(.leaseEnded(let lease)): runner.leaseEnded(lease, at: now)
    case .notice(let notice): for query in subscription.outdated(by: notice) { runner.outdated(query, at: now) }
    case .warnOfPolling: log.warn(WatchFallback.warning)
    case .rescheduled: break
    }
    publishWatchState()
  }

  func publishWatchState() { environment.metrics.gauge("vault.agent.watch.down").set(watch.isPolling ? 1 : 0) }
}
