package import KubernetesClient
package import Primitives
internal import Reconciliation

/// What has stopped working in the delivery of secrets.
package struct DeliveryReport: Sendable {
  /// The resources that deliver a secret and are not ready, including those that never were.
  package var unready: [StatusEntry] = []
  /// Those of `unready` that were ready before, or wait for an original operator.
  package var failing: [StatusEntry] = []
  /// The resources whose last restart has failed.
  package var unrestarted: [StatusEntry] = []
  /// The resources with `deadPods`.
  package var withDeadCredentials: [StatusEntry] = []
  /// False if the pods of a resource with dead values could not be listed.
  package var knowsPods: Bool = true
  /// As `NAMESPACE/NAME`. Nil unless all kinds of resources could be listed.
  package var frozenSecrets: [String]?
  package var silentOperators: [(namespace: String, lastRenewal: Timestamp)] = []
  /// False if the Leases could not be read, or one of them needs a second look.
  package var knowsOperators: Bool = false
  /// Whether the caller may read nothing.
  package var isForbidden: Bool = false
}

/// Compares each look at the operator's resources and Lease with the one before.
package struct DeliveryObserver: Sendable {
  /// How long a pod may have a dead value before that is a problem.
  private static let restartTime: TimeSpan = .seconds(15)
  /// The same after the change of the Secret, if a rollout can replace the pod.
  private static let rolloutTime: TimeSpan = .minutes(3)
  /// A cluster can have many pods, so they are listed rarely, unless resources wait for one.
  private static let podInterval: TimeSpan = .minutes(5)

  /// When the pods were last listed, if no resource has waited for one then.
  private var podsListed: Timestamp?
  /// The UIDs of the existing resources that have been seen ready.
  private var wereReady: StringSet = []
  /// By namespace.
  private var renewals: StringMap<Timestamp> = [:]
  /// By the uid of a resource, its dead values that no pod has. No pod can get them again, so it needs no further look.
  private var unusedValues: StringMap<[ReplacedValue]> = [:]

  package init() {}

  package mutating func observe(
    _ api: any KubernetesAPI, ownNamespace: String, now: Timestamp
  ) throws(KubernetesError) -> DeliveryReport {
    var status = try ClusterWorkloads(resourcesOf: api)
    if podsListed.map({ $0 <= now && now - $0 < Self.podInterval }) != true {
      try status.addUnattended(pods: nil)
      podsListed = status.entries.isEmpty || status.entries.contains(where: \.awaitsOperator) ? nil : now
    }
    let entries = status.entries.filter { $0.target != nil || $0.kind == ResourceType.pushSecret.kind }
    var report = DeliveryReport()
    report.unready = entries.filter { $0.state == .notReady || $0.state == .unknown }
    report.failing = report.unready.filter {
      $0.state == .notReady && ($0.hasDelivered || $0.awaitsOperator || wereReady.contains($0.uid))
    }
    wereReady = StringSet(entries.filter { $0.state == .ready || wereReady.contains($0.uid) }.map(\.uid))
    report.unrestarted = entries.filter { $0.restartFailure != nil }
    try addDeadCredentials(of: entries, to: &report, api, now: now)
    if status.forbidden.isEmpty {
      report.frozenSecrets = entries.filter { $0.state == .frozen }.map {
        "\($0.name.namespace)/\($0.target ?? $0.name.name)"
      }
    }
    guard let leases = try Self.leases(api, ownNamespace: ownNamespace) else {
      report.isForbidden = entries.isEmpty && !status.forbidden.isEmpty
      return report
    }
    report.knowsOperators = true
    let earlier = renewals
    renewals = [:]
    for lease in leases {
      let time = lease.lastRenewal
      let namespace = lease.name.namespace
      renewals[namespace] = time
      // The clocks of two machines can differ, so the time must also have stood still between two looks.
      guard lease.isStale(now: now) else { continue }
      if earlier[namespace] == time { report.silentOperators.append((namespace, time)) }
      if earlier[namespace] == nil { report.knowsOperators = false }
    }
    return report
  }

  private mutating func addDeadCredentials(
    of entries: [StatusEntry], to report: inout DeliveryReport, _ api: any KubernetesAPI, now: Timestamp
  ) throws(KubernetesError) {
    let existing = StringSet(entries.map(\.uid))
    let time = now - Self.restartTime
    unusedValues = unusedValues.filter { existing.contains($0.key) }
    let open = entries.filter {
      !$0.endedValues(now: time).isEmpty && $0.endedValues(now: time) != unusedValues[$0.uid]
    }
    for (namespace, entries) in StringMap(grouping: open, by: \.name.namespace) {
      let pods = try unlessForbidden { () throws(KubernetesError) in
        try api.list(.pod, namespace: namespace) { pod in entries.contains { $0.outdated(pod, now: time)?.dead != nil }
        }
      }
      guard let pods else {
        report.knowsPods = false
        return
      }
      for var entry in entries {
        let dead = pods.compactMap { entry.outdated($0, now: time) }.filter { $0.dead != nil }
        unusedValues[entry.uid] = dead.isEmpty ? entry.endedValues(now: time) : nil
        entry.outdatedPods = dead.filter { !$0.pod.hasController || $0.dead?.time ?? now <= now - Self.rolloutTime }
        if !entry.outdatedPods.isEmpty { report.withDeadCredentials.append(entry) }
      }
    }
  }

  /// Anybody could create a Lease of that name elsewhere, so the one beside the server decides if there is one. Nil
  /// without the right to read it.
  private static func leases(_ api: any KubernetesAPI, ownNamespace: String) throws(KubernetesError)
    -> [OperatorLease]?
  {
    let own = try OperatorLease.read(in: ownNamespace, api)
    if own?.isEmpty == false { return own }
    return try OperatorLease.all(api)?.filter { $0.name.name == OperatorLease.name } ?? own
  }
}
