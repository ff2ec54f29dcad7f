package import KubernetesClient
package import Primitives
package import ResourceDefinitions

/// Follows whether an original operator runs: while its Lease is renewed, or its controller has a pod that has not
/// ended. It is a plain state machine, to which watches report.
package struct OperatorPresence: Sendable {
  /// A Lease that looks older at first sight has ended. One that looks younger may come from a clock that is behind.
  private static let maxClockSkew: TimeSpan = .minutes(10)

  /// Without a Lease, this bridges the moment between an operator's last pod and its successor.
  private static let restartTime: TimeSpan = .seconds(3)

  private let family: ResourceFamily
  /// When the operator counts as gone if it has no pod by then.
  private var end: Timestamp?
  /// The uids of the live pods that each selector has found.
  private var pods: StringMap<StringSet> = [:]
  /// With the time at which each ends, by this process's steady clock. Nil before the first list.
  private var leases: [ObjectName: (state: LeaseState, end: Timestamp)]?

  package init(_ family: ResourceFamily) { self.family = family }

  package var scopes: [WatchScope] {
    var lease = WatchScope(.lease)
    lease.name = family.leaseName
    return family.podSelectors.map { WatchScope(.pod, selector: $0) } + [lease]
  }

  package func hasListed(_ scope: WatchScope) -> Bool {
    scope.type == .lease ? leases != nil : pods[scope.selector] != nil
  }

  /// Nil until all watches have listed their objects.
  package func isRunning(now: Timestamp) -> Bool? {
    guard let leases, pods.count == family.podSelectors.count else { return nil }
    return hasPod || end.map { $0 > now } == true || leases.values.contains { $0.end > now }
  }

  private var hasPod: Bool { pods.values.contains { !$0.isEmpty } }

  /// - Parameters:
  ///   - now: by a clock that does not jump.
  ///   - calendar: the time of day.
  package mutating func observe(_ scope: WatchScope, _ event: WatchEvent, now: Timestamp, calendar: Timestamp) {
    guard scope.type == .lease else {
      if family == .eso, hasPod { end = now + Self.restartTime }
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
    case .replaced(let all): pods[selector] = StringSet(all.filter(family.isLiveController).map(\.uid))
    case .changed(let pod) where family.isLiveController(pod): pods[selector, default: []].insert(pod.uid)
    case .changed(let pod), .deleted(let pod): pods[selector, default: []].remove(pod.uid)
    }
  }
}
