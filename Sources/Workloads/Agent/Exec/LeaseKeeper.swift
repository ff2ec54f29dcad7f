internal import AutoAuth
internal import Client
internal import Primitives
internal import SecretMemory

/// Renews leases until a program has ended, and then revokes them.
final class LeaseKeeper: Sendable {
  private struct Lease {
    let id: String
    var schedule: RenewalSchedule
    var plan: RenewalSchedule.Plan
  }

  private struct State {
    var leases: [Lease] = []
    var isEnding = false
  }

  private let environment: AgentEnvironment
  private let token: @Sendable () -> SecretBytes
  private let state = ConditionLocked(State())

  init(_ environment: AgentEnvironment, token: @escaping @Sendable () -> SecretBytes) {
    self.environment = environment
    self.token = token
  }

  func add(_ secret: Secret) {
    guard !secret.leaseID.isEmpty else { return }
    var schedule = RenewalSchedule(random: environment.random)
    let plan = schedule.plan(
      ttl: .seconds(secret.leaseDuration), isRenewable: secret.renewable, isNew: true, at: environment.clock.now())
    state.update { $0.leases.append(Lease(id: secret.leaseID, schedule: schedule, plan: plan)) }
  }

  func start() {
    if state.withLock({ $0.leases.isEmpty }) { return }
    BackgroundThread { [self] in
      while true {
        let due = state.withLock { $0.leases.compactMap { Self.renewal($0) }.min() }
        let timeout = due.map { environment.clock.timeout(until: $0) }
        if state.wait(atMost: timeout, until: { $0.isEnding ? true : nil }) != nil { return }
        renewDue()
      }
    }?.detach()
  }

  /// Revokes the leases. Without the permission for that, they end with their token or by themselves.
  func end() {
    let leases = state.update { state in
      state.isEnding = true
      return state.leases
    }
    let reader = SecretReader(environment.server)
    for lease in leases { _ = try? reader.revoke(lease: lease.id, token: token()) }
  }

  /// The variables of a running program cannot change, so nothing replaces a lease that ends.
  private static func renewal(_ lease: Lease) -> Timestamp? {
    if case .renew(let time) = lease.plan { time } else { nil }
  }

  private func renewDue() {
    let now = environment.clock.now()
    for (index, lease) in state.withLock({ $0.leases }).enumerated() {
      guard let due = Self.renewal(lease), due <= now else { continue }
      var lease = lease
      do throws(APIError) {
        let (ttl, isRenewable) = try SecretReader(environment.server).renew(lease: lease.id, token: token())
        lease.plan = lease.schedule.plan(ttl: ttl, isRenewable: isRenewable, isNew: false, at: now)
      } catch { lease.plan = error.isRefusal ? .nothing : .renew(at: now + .seconds(5)) }
      state.withLock { $0.leases[index] = lease }
    }
  }
}
