internal import HTTPClientAPI
internal import JSONText
internal import Kernel
internal import KubernetesClient
internal import Primitives
internal import WorkloadStatus

/// Reads the state of a Kubernetes cluster when somebody asks. Callers share each reading for a while, a failed one
/// too, so that they can neither overload the API server nor queue up behind one that is silent.
struct ClusterSurvey: Sendable {
  private struct Reading {
    let result: Result<ClusterWorkloads, KubernetesError>
    let time: Timestamp
    let expiry: Deadline
  }

  private static let timeLimit: TimeSpan = .seconds(20)
  private static let lifetime: TimeSpan = .seconds(15)

  private let client: APIServerClient?
  private let home: String
  private let clock: WallClock
  private let last: FiberMutex<Reading?> = FiberMutex(nil)

  init(_ access: ClusterAccess?, http: any HTTPClient, clock: WallClock) {
    client = access.map { APIServerClient($0, http: http, version: Version.number) }
    home = access?.namespace ?? ""
    self.clock = clock
  }

  /// Never by `KUBECONFIG` or the home folder: those have the rights of the person who started the server.
  static func access(variables: StringMap<String>) throws(KubernetesError) -> ClusterAccess? {
    guard let file = variables["COFFER_STATUS_KUBECONFIG"], !file.isEmpty else {
      return ClusterAccess.inCluster(variables: variables)
    }
    return try ClusterAccess.find(kubeconfig: file, variables: variables)
  }

  /// The list is null unless the cluster was read, so that nobody takes ignorance for an empty list.
  func report(_ name: String, list: (ClusterWorkloads) throws -> [JSONValue]) rethrows -> JSONObject {
    var report: JSONObject = ["state": "no_cluster", "error": "", "forbidden": [], "read_at": .null, name: .null]
    guard let reading = client.map(current) else { return report }
    report["read_at"] = .string(reading.time.rfc3339)
    switch reading.result {
    case .success(let status):
      report["state"] = status.forbidden.isEmpty ? "complete" : "partial"
      report["forbidden"] = .strings(status.forbidden)
      report[name] = .array(try list(status))
    case .failure(let error):
      report["state"] = error.status == 403 ? "forbidden" : "failed"
      report["error"] = .string(error.description)
    }
    return report
  }

  /// Nil without a cluster.
  func references() -> KubernetesReferences? {
    guard let reading = client.map(current) else { return nil }
    if case .success(let status) = reading.result { return KubernetesReferences(status) }
    var unknown = KubernetesReferences { _ in false }
    unknown.gaps = ["The server could not read the Kubernetes resources: see sys/kubernetes/status."]
    return unknown
  }

  private func current(_ client: APIServerClient) -> Reading {
    last.withLock { last in
      if let last, !last.expiry.hasPassed { return last }
      let end = Deadline(after: Self.timeLimit)
      let result = Result { () throws(KubernetesError) in
        try ClusterWorkloads(client.limited { end.remaining }, namespace: nil, operatorNamespace: home, pause: nil)
      }
      let reading = Reading(result: result, time: clock.now(), expiry: Deadline(after: Self.lifetime))
      last = reading
      return reading
    }
  }
}
