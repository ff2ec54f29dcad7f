internal import Handover
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// Finds the resources that nobody syncs. Their own status stays as it was, so it cannot be trusted.
extension ClusterWorkloads {
  static func isOfOriginal(_ pod: KubernetesObject) -> Bool {
    ResourceFamily.allCases.contains { $0.isLiveController(pod) }
  }

  /// The operators' Leases, as far as the caller may read them, each with whether its operator is gone.
  /// - Parameter home: where to look without the right to list Leases.
  /// - Parameter pause: waits for a second look. The caller's clock may be ahead, so a Lease must also stand still.
  func readOperators(home: String, now: Timestamp, pause: ((TimeSpan) -> Void)?) throws(KubernetesError)
    -> [(lease: OperatorLease, isSilent: Bool)]
  {
    func read() throws(KubernetesError) -> [OperatorLease] {
      if let all = try OperatorLease.all(api) { return all }
      return try OperatorLease.read(in: home, api) ?? []
    }
    let first = try read()
    var second = first
    if let pause, first.contains(where: { $0.isStale(now: now) }) {
      pause(.seconds(LeaseTimes().retry.seconds + 1))
      second = try read()
    }
    return second.map { ($0, $0.isStale(now: now) && first.contains($0)) }
  }

  /// Marks the resources that Coffer leaves to an original operator without a ready pod, and those that Coffer would
  /// serve if its operator ran.
  /// - Parameter pods: those of the original operators, if they are listed already.
  mutating func addUnattended(
    pods: [KubernetesObject]?, operators: [(lease: OperatorLease, isSilent: Bool)] = []
  ) throws(KubernetesError) {
    if entries.isEmpty { return }
    var pods = pods
    if pods == nil {
      // The rights for one namespace do not cover the operators' pods.
      pods = try unlessForbidden { [api] () throws(KubernetesError) in
        try api.list(.pod, namespace: nil, where: Self.isOfOriginal)
      }
    }
    var known: [ObjectKey: KubernetesObject?] = [:]
    let places = StringMap(entries.indices.filter { entries[$0].state != .frozen }.map { (entries[$0].uid, $0) }) { $1 }
    for family in ResourceFamily.allCases {
      let original = OriginalState(pods: (pods ?? []).filter(family.isLiveController))
      var unreadyPod: ObjectName?
      if case .notReady(let pod, _) = original { unreadyPod = pod }
      guard unreadyPod != nil || operators.contains(where: \.isSilent) else { continue }
      let responsibility = Responsibility { _ in original }
      for type in ResourceKind.types(.reportsReady, of: family) where entries.contains(where: { $0.kind == type.kind })
      {
        for object in try api.listWithManagers(type, namespace: namespace) {
          guard let index = places[object.uid] else { continue }
          if responsibility.serves(object, type, api, find: { [self] in find($0, $1, &known) }) {
            let serving = operators.filter { $0.lease.serves(family, in: object.name.namespace) }
            if let lease = serving.first?.lease, serving.allSatisfy(\.isSilent) { markSilent(index, lease) }
          } else if let unreadyPod {
            entries[index].state = .notReady
            entries[index].cause =
              "it waits for \(family.title), whose pod \(unreadyPod) is not ready: repair or remove that"
            entries[index].awaitsOperator = true
          }
        }
      }
    }
  }

  private mutating func markSilent(_ index: Int, _ lease: OperatorLease) {
    if entries[index].state == .ready { entries[index].state = .unknown }
    entries[index].cause =
      "no operator has run since \(Timestamp(seconds: lease.lastRenewal.seconds).rfc3339), by the Lease \(lease.name): "
      + "see kubectl -n \(lease.name.namespace) get pods"
  }
}
