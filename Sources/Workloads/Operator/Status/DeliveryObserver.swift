internal import JSONText
package import KubernetesClient
package import Primitives

/// What has stopped working in the delivery of secrets.
package struct DeliveryReport: Sendable {
  /// The resources that deliver a secret and are not ready, including those that never were.
  package var unready: [StatusEntry] = []
  /// Those of `unready` that were ready before, or wait for an original operator.
  package var failing: [StatusEntry] = []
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
  private static let leaseName: String = "coffer-operator"
  /// An operator that restarts takes its Lease again well within this time.
  private static let maxSilence: TimeSpan = .seconds(45)

  /// A cluster can have many pods, so they are listed rarely, unless resources wait for one.
  private static let podInterval: TimeSpan = .minutes(5)

  /// When the pods were last listed, if no resource has waited for one then.
  private var podsListed: Timestamp?
  /// The UIDs of the existing resources that have been seen ready.
  private var wereReady: StringSet = []
  /// By namespace.
  private var renewals: StringMap<Timestamp> = [:]

  package init() {}

  package mutating func observe(
    _ api: any KubernetesAPI, ownNamespace: String, now: Timestamp
  ) throws(KubernetesError) -> DeliveryReport {
    var status = try ClusterStatus(resourcesOf: api)
    if podsListed.map({ $0 <= now && now - $0 < Self.podInterval }) != true {
      try status.addWaiting(pods: nil)
      podsListed = status.entries.isEmpty || status.entries.contains(where: \.awaitsOperator) ? nil : now
    }
    let entries = status.entries.filter { $0.target != nil || $0.kind == ResourceType.pushSecret.kind }
    var report = DeliveryReport()
    report.unready = entries.filter { $0.state == .notReady || $0.state == .unknown }
    report.failing = report.unready.filter {
      $0.state == .notReady && ($0.hasDelivered || $0.awaitsOperator || wereReady.contains($0.uid))
    }
    wereReady = StringSet(entries.filter { $0.state == .ready || wereReady.contains($0.uid) }.map(\.uid))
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
      guard let time = lease.spec["renewTime"]?.stringValue.flatMap({ Timestamp(rfc3339: $0) }) else { continue }
      let namespace = lease.name.namespace
      renewals[namespace] = time
      // The clocks of two machines can differ, so the time must also have stood still between two looks.
      guard now - time > Self.maxSilence else { continue }
      if earlier[namespace] == time { report.silentOperators.append((namespace, time)) }
      if earlier[namespace] == nil { report.knowsOperators = false }
    }
    return report
  }

  /// Anybody could create a Lease of that name elsewhere, so the one beside the server decides if there is one. Nil
  /// without the right to read it.
  private static func leases(_ api: any KubernetesAPI, ownNamespace: String) throws(KubernetesError)
    -> [KubernetesObject]?
  {
    var isAbsentHere = false
    do throws(KubernetesError) {
      if let own = try api.get(.lease, ObjectName(namespace: ownNamespace, name: leaseName)) { return [own] }
      isAbsentHere = true
    } catch { if error.status != 403 { throw error } }
    do throws(KubernetesError) { return try api.list(.lease, namespace: nil) { $0.name.name == leaseName } } catch {
      if error.status != 403 { throw error }
      return isAbsentHere ? [] : nil
    }
  }
}
