package import KubernetesClient
package import Primitives
package import ResourceDefinitions

/// Follows the pods and the Lease of an original operator. It is a plain state machine, to which watches report.
package struct OperatorPresence: Sendable {
  /// A Lease that looks older at first sight has ended. One that looks younger may come from a clock that is behind.
  private static let maxClockSkew: TimeSpan = .minutes(10)

  /// Without a Lease, this bridges the moment between an operator's last pod and its successor.
  private static let restartTime: TimeSpan = .seconds(3)

  private let family: ResourceFamily
  /// The state with the last pod, and when the operator counts as gone if it has no other by then.
  private var last: (state: OriginalState, end: Timestamp)?
  /// The live pods that each selector has found, by uid.
  private var pods: StringMap<StringMap<KubernetesObject>> = [:]
  /// With the time at which each ends, by this process's steady clock. Nil before the first list.
  private var leases: [ObjectName: (state: LeaseState, end: Timestamp)]?

  package init(_ family: ResourceFamily) { self.family = family }

  package var scopes: [WatchScope] {
    var lease = WatchScope(.lease)
    lease.name = family.leaseName
    return family.podScopes + [lease]
  }

  package func hasListed(_ scope: WatchScope) -> Bool {
    scope.type == .lease ? leases != nil : pods[scope.selector] != nil
  }

  package func state(now: Timestamp) -> OriginalState {
    guard let leases, pods.count == family.podScopes.count else { return .unknown }
    let state = OriginalState(pods: livePods, renewsLease: leases.values.contains { $0.end > now })
    if state == .gone, let last, last.end > now { return last.state }
    return state
  }

  private var livePods: [KubernetesObject] { pods.values.flatMap(\.values) }

  /// - Parameters:
  ///   - now: by a clock that does not jump.
  ///   - calendar: the time of day.
  package mutating func observe(_ scope: WatchScope, _ event: WatchEvent, now: Timestamp, calendar: Timestamp) {
    guard scope.type == .lease else {
      if family == .eso, !livePods.isEmpty { last = (OriginalState(pods: livePods), now + Self.restartTime) }
      return observePods(event, of: scope.selector)
    }
    var known = leases ?? [:]
    func note(_ lease: KubernetesObject) {
      guard let state = LeaseState(lease) else {
        known[lease.name] = nil
        return
      }
      let earlier = leases?[lease.name]
      let isRenewed = earlier.map { $0.state != state } ?? (state.end + Self.maxClockSkew > calendar)
      known[lease.name] = (state, isRenewed ? now + state.duration : earlier?.end ?? now)
    }
    switch event {
    case .replaced(let all):
      known = [:]
      for lease in all { note(lease) }
    case .changed(let lease): note(lease)
    case .deleted(let lease): known[lease.name] = nil
    }
    leases = known
  }

  private mutating func observePods(_ event: WatchEvent, of selector: String) {
    switch event {
    case .replaced(let all):
      pods[selector] = StringMap(all.filter(family.isLiveController).map { ($0.uid, $0) }, uniquingKeysWith: { $1 })
    case .changed(let pod) where family.isLiveController(pod): pods[selector, default: [:]][pod.uid] = pod
    case .changed(let pod), .deleted(let pod): pods[selector, default: [:]][pod.uid] = nil
    }
  }
}
