internal import Client
internal import Primitives
internal import SecretMemory

/// Renews the leases and tokens of kept responses, so that their clients do not have to. Drops a response before its
/// lease ends. Runs on its own thread.
package final class LeaseRenewer: Sendable {
  private static let interval = TimeSpan.seconds(1)

  private let cache: LeaseCache
  private let environment: ProxyEnvironment
  private let isStopped = ConditionLocked(false)

  package init(_ cache: LeaseCache, _ environment: ProxyEnvironment) {
    self.cache = cache
    self.environment = environment
  }

  /// False if the system cannot start another thread.
  package func start() -> Bool {
    let thread = BackgroundThread { [self] in
      while isStopped.wait(atMost: Self.interval, until: { $0 ? true : nil }) == nil { renewDue() }
    }
    thread?.detach()
    return thread != nil
  }

  package func stop() { isStopped.update { $0 = true } }

  func renewDue() {
    while let (key, entry) = cache.nextDue(at: environment.clock.now()) {
      guard case .renew = entry.renewal.plan else {
        cache.update(key, nil)
        continue
      }
      switch renew(entry) {
      case .renewed(let ttl, let isRenewable):
        var renewal = entry.renewal
        renewal.renewed(ttl: ttl, isRenewable: isRenewable, at: environment.clock.now())
        cache.update(key, renewal)
      case .failed(let error, let hasEnded):
        environment.log.warn("a lease could not be renewed", [("path", entry.path), ("error", error.line)])
        // A lease ends with the token that has made it.
        let isDenied = error.isRefusal && error.status == 403
        cache.update(key, hasEnded || isDenied ? nil : entry.renewal.retried(at: environment.clock.now()))
      }
    }
  }

  private func renew(_ entry: LeaseCache.Entry) -> CredentialCheck.Renewal {
    let server = environment.server.with { $0.namespace = entry.namespace }
    if entry.token.isEmpty {
      return CredentialCheck(server, token: SecretBytes(entry.parent)).renew(lease: entry.lease)
    }
    do throws(APIError) {
      guard let auth = try server.client(token: SecretBytes(entry.token)).put("auth/token/renew-self", [:])?.auth
      else { throw .malformed("the response to the renewal contains no token") }
      return .renewed(ttl: .seconds(auth.leaseDuration), isRenewable: auth.renewable)
    } catch { return .failed(error, hasEnded: error.isRefusal) }
  }
}
