internal import AutoAuth
internal import Client
internal import Primitives
internal import SecretMemory
internal import ServerLogging
internal import WorkloadAccess

/// Renews leases until a program has ended, and then revokes them. The variables of a running program cannot change, so
/// the end of a lease leads to a warning.
final class LeaseKeeper: Sendable {
  private struct Lease {
    let id: String
    /// Of the request.
    let path: String
    var schedule: RenewalSchedule
    var plan: RenewalSchedule.Plan
    /// Whether the last renewal has failed.
    var hasFailed: Bool = false
  }

  private struct State {
    var leases: [Lease] = []
    var isEnding = false
    var hasLostToken: Bool = false
  }

  private let environment: AgentEnvironment
  private let token: @Sendable () -> SecretBytes?
  private let state = ConditionLocked(State())

  init(_ environment: AgentEnvironment, token: @escaping @Sendable () -> SecretBytes?) {
    self.environment = environment
    self.token = token
  }

  func add(_ secret: Secret, from path: String) {
    guard !secret.leaseID.isEmpty else { return }
    var schedule = RenewalSchedule(random: environment.random)
    let plan = schedule.plan(
      ttl: .seconds(secret.leaseDuration), isRenewable: secret.renewable, isNew: true, at: environment.clock.now())
    state.update { $0.leases.append(Lease(id: secret.leaseID, path: path, schedule: schedule, plan: plan)) }
  }

  func start() {
    if state.withLock({ $0.leases.isEmpty }) { return }
    BackgroundThread { [self] in
      while true {
        let due = state.withLock { $0.leases.compactMap(\.plan.time).min() }
        let timeout = due.map { environment.clock.timeout(until: $0) }
        if state.wait(atMost: timeout, until: { $0.isEnding ? true : nil }) != nil { return }
        renewDue()
      }
    }?.detach()
  }

  /// Revokes the leases. Without the permission for that, they end with their token or by themselves.
  /// - Returns: the paths of those that are revoked, and of those that are left.
  func end() -> (revoked: [String], left: [String]) {
    let leases = state.update { state in
      state.isEnding = true
      return state.leases
    }
    var result: (revoked: [String], left: [String]) = ([], [])
    for lease in leases {
      let isRevoked = (try? CredentialCheck(environment.server, token: token()).revoke(lease: lease.id)) != nil
      if isRevoked { result.revoked.append(lease.path) } else { result.left.append(lease.path) }
    }
    return result
  }

  /// The token cannot be renewed any longer, and its leases end with it.
  func tokenEnds(at end: Timestamp) {
    let leases = state.withLock { state in
      defer { state.hasLostToken = true }
      return state.isEnding || state.hasLostToken ? [] : state.leases
    }
    for lease in leases {
      warn(lease, "ends with the login, which cannot be renewed", at: end)
    }
  }

  private func warn(_ lease: Lease, _ problem: String, at end: Timestamp?) {
    let left: TimeSpan = .seconds(max(0, ((end ?? environment.clock.now()) - environment.clock.now()).seconds))
    environment.log.logger("exec").error(
      "a secret of the program \(problem); restart the program to get a new one",
      [("path", lease.path), ("time_left", left.goDescription)])
  }

  private func renewDue() {
    let now = environment.clock.now()
    for (index, lease) in state.withLock({ $0.leases }).enumerated() {
      guard let due = lease.plan.time, due <= now else { continue }
      let next = renewed(lease, at: now)
      state.withLock { $0.leases[index] = next }
    }
  }

  private func renewed(_ old: Lease, at now: Timestamp) -> Lease {
    var lease = old
    if case .renew = lease.plan {
      switch CredentialCheck(environment.server, token: token()).renew(lease: lease.id) {
      case .renewed(let ttl, let isRenewable):
        lease.plan = lease.schedule.plan(ttl: ttl, isRenewable: isRenewable, isNew: false, at: now)
        lease.hasFailed = false
        if case .renew = lease.plan { return lease }
      case .failed(let error, let hasEnded):
        let now = environment.clock.now()
        guard !hasEnded, let retry = RenewalRetry.next(expiry: lease.schedule.expiry ?? now, ttl: .zero, at: now)
        else { break }
        if !lease.hasFailed {
          environment.log.logger("exec").error(
            "a lease of the program was not renewed; will retry until it expires",
            [("path", lease.path), ("error", error.line)])
        }
        lease.hasFailed = true
        lease.plan = .renew(at: retry)
        return lease
      }
    }
    warn(lease, "cannot be renewed", at: lease.schedule.expiry)
    lease.plan = .nothing
    return lease
  }
}
