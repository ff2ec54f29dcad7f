internal import JSONText
package import KubernetesClient
package import Primitives
package import Reconciliation

/// Runs reconcilers against a simulated cluster and server, with virtual time and failures from a seed.
package final class OperatorSimulation {
  package let cluster = SimulatedCluster()
  package let vault: SimulatedVault
  package private(set) var now = Timestamp(seconds: 1_800_000_000)
  /// The probability of a failure, in per mille, for each request to the API server and for each attempt.
  package var failureRate: UInt64 = 0
  /// The error of an action; nil to perform it.
  package var failure: (Action) -> KubernetesError? = { _ in nil }
  /// Watches report changes up to this late.
  package var watchDelay = TimeSpan.zero
  package private(set) var events: [ObjectEvent] = []

  private let reconcilers: [any Reconciler]
  private let scopes: [WatchScope]
  private let random: RandomSource
  private var controller: Controller
  private var reports: [(time: Timestamp, type: ResourceType, event: WatchEvent)] = []
  private var isLeaderLost = false

  package init(
    _ reconcilers: [any Reconciler], scopes: [WatchScope], vault: SimulatedVault = SimulatedVault(), seed: UInt64 = 1
  ) {
    self.reconcilers = reconcilers
    self.scopes = scopes
    self.vault = vault
    random = .seeded(seed)
    controller = Controller(reconciled: reconcilers.map(\.type), scopes: scopes)
  }

  package func chance(_ perMille: UInt64) -> Bool { random.below(1000) < perMille }
  package func below(_ bound: UInt64) -> UInt64 { random.below(bound) }

  /// Another operator takes over. It knows only what is in the cluster.
  package func changeLeader() {
    controller = Controller(reconciled: reconcilers.map(\.type), scopes: scopes)
    reports = []
    _ = cluster.takeChanges()
    for scope in scopes {
      controller.observe(scope, .replaced(cluster.objects(scope.type).filter(scope.contains)), now: now)
    }
  }

  /// Lets time pass. `each` runs once a second.
  package func run(_ span: TimeSpan, each: () -> Void = {}) {
    let end = now + span
    while now < end {
      each()
      settle()
      now = now + .seconds(1)
    }
  }

  private func settle() {
    // A limit, so that a controller that never rests fails a test instead of hanging it.
    for _ in 0..<2000 {
      deliver()
      guard let work = controller.begin(now: now) else { break }
      attempt(work)
    }
    if vault.isSealed == false {
      for address in controller.awaitedServers { controller.serverIsAvailable(address, now: now, random: 500) }
    }
  }

  private func deliver() {
    for change in cluster.takeChanges() {
      let delay =
        watchDelay > .zero ? TimeSpan(nanoseconds: Int64(random.below(UInt64(watchDelay.nanoseconds)))) : .zero
      // The reports of one type keep their order.
      let last = reports.last { $0.type == change.type }?.time ?? now
      reports.append((max(last, now + delay), change.type, change.event))
    }
    let due = reports.filter { $0.time <= now }
    reports.removeAll { $0.time <= now }
    for report in due {
      for scope in scopes where scope.type == report.type {
        switch report.event {
        case .changed(let object), .deleted(let object):
          if scope.contains(object) { controller.observe(scope, report.event, now: now) }
        case .replaced: break
        }
      }
    }
  }

  private func attempt(_ work: Controller.Work) {
    guard let reconciler = reconcilers.first(where: { $0.type == work.key.type }) else { return }
    let cache = controller.cache
    isLeaderLost = false
    let attempt = Attempt(
      now: now, namespace: work.key.name.namespace, memory: work.memory, seed: random.below(.max),
      cache: { self.controller.read($0, for: work.key) },
      search: { cache.objects($0, namespace: $1) })
    let outcome = attempt.run { attempt throws(Interruption) in
      try reconciler.reconcile(work.object, attempt)
    } perform: { [self] action in
      // The operator can die between any two actions.
      if chance(failureRate / 10) { isLeaderLost = true }
      if isLeaderLost { return .kubernetesError(KubernetesError(status: 0, "this operator is gone")) }
      return perform(action)
    }
    if isLeaderLost { return changeLeader() }
    controller.end(work.key, attempt, outcome, now: now, random: random.below(.max))
  }

  // MARK: Actions

  private func perform(_ action: Action) -> ActionResult {
    do throws(KubernetesError) {
      switch action {
      case .report(let event), .reportAt(_, let event):
        events.append(event)
        return .done
      case .readClock: return .time(now)
      default: break
      }
      if let failure = failure(action) { throw failure }
      if chance(failureRate) {
        throw KubernetesError(status: [409, 429, 500][Int(random.below(3))], "a random failure")
      }
      switch action {
      case .get(let type, let name): return .object(cluster.object(type, name))
      case .create(let type, let object): return written(type, try cluster.create(type, object))
      case .replace(let type, let object, let subresource):
        return written(type, try cluster.replace(type, object, subresource: subresource))
      case .patch(let type, let name, .merge(let changes), let subresource),
        .patch(let type, let name, .strategicMerge(let changes), let subresource):
        return written(type, try cluster.patch(type, name, changes, subresource: subresource))
      case .list(let type, let namespace, _):
        return .objects(cluster.objects(type).filter { $0.name.namespace == namespace })
      case .listConsumers(let secret): return .consumers(try cluster.consumers(of: secret))
      case .evict(let pod):
        try cluster.evict(pod)
        return .done
      case .delete(let type, let name, let uid, _):
        try cluster.delete(type, name, uid: uid)
        controller.delete(type, name, uid: uid)
        return .done
      default: return performOnServer(action)
      }
    } catch { return .kubernetesError(error) }
  }

  private func written(_ type: ResourceType, _ object: KubernetesObject) -> ActionResult {
    controller.store(type, object)
    return .object(object)
  }

  private func performOnServer(_ action: Action) -> ActionResult {
    do throws(ServerError) {
      switch action {
      case .request(let request): return .response(try vault.send(request, now: now))
      case .logIn(let login): return .response(ServerResponse(status: 200, json: [:], tokenID: try vault.logIn(login)))
      case .requestWithCurrentLogin(_, _, let body, _): vault.revoke(body["lease_id"]?.stringValue ?? "")
      default: break
      }
      return .done
    } catch { return .serverError(error) }
  }
}
