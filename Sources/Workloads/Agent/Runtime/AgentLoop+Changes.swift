internal import Client
internal import Primitives
internal import WorkloadAccess

/// Carries out the actions of the subscription to changes.
extension AgentLoop {
  /// Does what is due. Returns when to call this again.
  func performSubscription() -> Timestamp? {
    if isEnding || hasLimitedUses || configuration.exitsAfterAuth && configuration.exec == nil { return nil }
    switch subscription.next(at: now) {
    case .open(let stream, let paths):
      open(stream, paths)
      return nil
    case .wait(let time): return time
    }
  }

  private func open(_ stream: Int, _ paths: [String]) {
    stopStream()
    let isStopped = Locked(false)
    stopStream = { isStopped.withLock { $0 = true } }
    let server = environment.server.with { $0.longestSilence = ChangedPaths.longestSilence }
    let (events, token, log) = (events, token, log)
    // It has a thread of its own, because it would take one from the requests for ever.
    let thread = BackgroundThread {
      let query = [("json", "true")] + paths.map { ("path", $0) }
      var changes = ChangedPaths(namespace: NamespaceHeader.prefix(server.configuration.namespace))
      var isStarted = false
      var isRefused = false
      do throws(APIError) {
        _ = try server.client(token: token).raw(APIRequest("GET", ChangedPaths.subscription, query: query)) { bytes in
          if !isStarted { events.post(.changes(.started(stream: stream))) }
          isStarted = true
          for path in changes.add(bytes) { events.post(.changes(.changed(path: path))) }
          return !isStopped.withLock { $0 }
        }
      } catch {
        isRefused = error.isRefusal
        log.debug("the server reports no changes, so secrets are read at their interval", [("error", error.line)])
      }
      events.post(.changes(.ended(stream: stream, isRefused: isRefused)))
    }
    if let thread { thread.detach() } else { events.post(.changes(.ended(stream: stream, isRefused: false))) }
  }
}
