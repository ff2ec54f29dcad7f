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
      case .open(let stream, let paths): open(stream, paths)
      case .identifyServer:
        requests.run { [events, environment] in events.post(.changes(.identified(environment.server.identify()))) }
      case .wait(let time): return time
      }
    }
  }

  private func open(_ stream: Int, _ paths: [String]) {
    watch?.stop()
    let request = WatchRequest(paths: paths, environment)
    watch = request.watch
    let events = events
    let token = token
    // It has a thread of its own, because it would take one from the requests for ever.
    let isStarted = environment.background.startStream {
      let end = request.run(token: token) { events.post(.changes(.notice(stream: stream, $0))) }
      events.post(.changes(.ended(stream: stream, end)))
    }
    if !isStarted { events.post(.changes(.ended(stream: stream, .interrupted))) }
  }

  func changed(_ report: ChangeSubscription.Report) {
    for effect in subscription.handle(report, mayLookUp: mayLookUp, at: now) {
      switch effect {
      case .outdated(let query): runner.outdated(query, at: now)
      case .leaseEnded(let lease): runner.leaseEnded(lease, at: now)
      case .checkToken: keeper?.accessLost()
      case .warnOfPolling: log.warn(WatchFallback.warning)
      }
    }
    environment.metrics.gauge("vault.agent.watch.down").set(subscription.isPolling ? 1 : 0)
  }
}
