internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Sends the requests of `coffer kubernetes take-over` to Coffer's operator.
struct OperatorChannel {
  private static let lease: String = "coffer-operator"
  /// How long the operator may take to confirm a request. A new leader needs the Lease first.
  private static let confirmationTimeout: TimeSpan = .seconds(20)

  let namespace: String
  private let api: any KubernetesAPI
  private let waiting: Waiting

  /// - Parameter namespace: nil to look for the operator in all.
  init(_ api: any KubernetesAPI, namespace: String?, _ waiting: Waiting) throws(TakeOverError) {
    self.api = api
    self.waiting = waiting
    var leases = try reading { () throws(KubernetesError) in try LeaseState.all(named: Self.lease, api) }
    leases = leases.filter { namespace == nil || $0.name.namespace == namespace }
    // An operator that was killed leaves its Lease behind.
    if leases.count > 1 { leases = leases.filter { $0.end > waiting.clock.now() } }
    guard let lease = leases.first else {
      let place = namespace.map { " in the namespace \($0)" } ?? ""
      throw TakeOverError(
        "Coffer's operator does not run\(place): install it with `coffer kubernetes manifests` or the chart")
    }
    guard leases.count == 1 else {
      let names = leases.map(\.name.namespace).joined(separator: ", ")
      throw TakeOverError("Coffer's operator runs in the namespaces \(names): choose one with -operator-namespace")
    }
    self.namespace = lease.name.namespace
  }

  /// Returns the operator's first report that is final, or its last one when the time is over.
  func ask(_ request: HandoverRequest, isFinal: (HandoverReport) -> Bool = { _ in true }) throws(TakeOverError)
    -> HandoverReport
  {
    var request = request
    request.timeout = waiting.timeout
    let name = ObjectName(namespace: namespace, name: "coffer-handover-" + Hex.encode(RandomSource.system.bytes(6)))
    let secret = try reading { () throws(KubernetesError) in try api.create(.secret, request.secret(named: name)) }
    defer { try? api.delete(.secret, name, uid: secret.uid, resourceVersion: "") }
    let start = waiting.clock.now()
    var isConfirmed = false
    var report: HandoverReport?
    _ = waiting.until { () throws(KubernetesError) in
      let response = try api.get(.secret, name)?["data"]?[HandoverRequest.responseKey]?.stringValue
      guard let response else { return !isConfirmed && waiting.clock.now() - start > Self.confirmationTimeout }
      isConfirmed = true
      report = (try? Base64.decode(response)).flatMap(HandoverReport.init(encoded:)) ?? report
      return report.map(isFinal) ?? false
    }
    if let report { return report }
    throw TakeOverError(
      isConfirmed
        ? "Coffer's operator has not finished in time: read its log, or raise -timeout"
        : "Coffer's operator in the namespace \(namespace) does not respond: check that it runs, and is of this release"
    )
  }
}
