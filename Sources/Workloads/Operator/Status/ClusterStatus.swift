internal import ExternalSecrets
internal import Handover
internal import JSONText
package import KubernetesClient
package import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import VaultSecrets

/// The resources of the operator and the pods with agents, as the API server has them now. It reads no Secret.
package struct ClusterStatus {
  private static let delivering: [ResourceType] = ResourceKind.types(.writesSecret, of: .vso)
  private static let stores: [ResourceType] = ResourceKind.types(.store)
  private static let types: [ResourceType] = ResourceKind.types(.reportsReady)

  /// By namespace.
  package private(set) var entries: [StatusEntry] = []
  /// The plurals of the types that the caller may not list.
  package private(set) var forbidden: [String] = []
  private var workloads: [Workload] = []
  private let api: any KubernetesAPI
  private let namespace: String?

  /// - Parameter namespace: nil for the whole cluster.
  package init(_ api: any KubernetesAPI, namespace: String?, now: Timestamp = WallClock.system.now())
    throws(KubernetesError)
  {
    self.api = api
    self.namespace = namespace
    let pods = try api.list(.pod, namespace: namespace) { Workload(.pod, $0) != nil || Self.isOfOriginal($0) }
    workloads = pods.compactMap { Workload(.pod, $0) }
    for type in Workload.types {
      workloads += try list(type) { Workload(type, $0) != nil }.compactMap { Workload(type, $0) }
    }
    try addResources()
    entries += pods.compactMap { pod in Workload(.pod, pod).flatMap { StatusEntry(pod: pod, $0) } }
    try addCauses()
    try addRefusedLogins()
    try addAgentProblems(now: now)
    try addWaiting(pods: namespace == nil ? pods : nil)
    entries.sort { $0.name.namespace < $1.name.namespace }
  }

  /// Reads only the operator's resources, which costs little enough to be repeated.
  init(resourcesOf api: any KubernetesAPI) throws(KubernetesError) {
    self.api = api
    namespace = nil
    try addResources()
  }

  /// The workloads that get a secret, or those below a folder.
  /// - Parameter path: as for `kv get` or `read`. A folder ends with `/`.
  package func users(of path: String) -> [SecretUser] { users { $0.place(of: path) } }

  /// For the server, which need not guess how one secret can be spelled.
  package func users(ofExactly spellings: [String]) -> [SecretUser] { users { $0.place(among: spellings) } }

  private func users(_ find: (UsedSecrets) -> String?) -> [SecretUser] {
    var users: [SecretUser] = []
    func add(_ secrets: UsedSecrets, _ namespace: String, _ workloads: [String], source: String) {
      let place = find(secrets)
      guard place != nil || !secrets.isComplete else { return }
      for workload in workloads.isEmpty ? [""] : workloads {
        let user = SecretUser(namespace: namespace, workload: workload, source: source, path: place)
        if !users.contains(user) { users.append(user) }
      }
    }
    for entry in entries where entry.target != nil {
      add(entry.secrets, entry.name.namespace, entry.workloads, source: "\(entry.kind)/\(entry.name.name)")
    }
    for workload in workloads {
      if let agent = workload.agent { add(agent, workload.namespace, [workload.name], source: "agent") }
    }
    return users.sorted { $0.namespace == $1.namespace ? $0.workload < $1.workload : $0.namespace < $1.namespace }
  }

  // MARK: Reading

  private mutating func list(
    _ type: ResourceType, where isWanted: (KubernetesObject) -> Bool = { _ in true }
  ) throws(KubernetesError) -> [KubernetesObject] {
    guard type.isNamespaced || namespace == nil else { return [] }
    do throws(KubernetesError) { return try api.list(type, namespace: namespace, where: isWanted) } catch {
      // A cluster has only the definitions of the resources that its operator serves.
      if error.isNotFound { return [] }
      guard error.status == 403 else { throw error }
      forbidden.append(type.plural)
      return []
    }
  }

  /// Reads an object only once. What cannot be read makes the paths incomplete.
  private func find(_ type: ResourceType, _ name: ObjectName, _ known: inout [ObjectKey: KubernetesObject?])
    -> KubernetesObject?
  {
    if let object = known[ObjectKey(type, name)] { return object }
    let object = try? api.get(type, name)
    known[ObjectKey(type, name)] = .some(object)
    return object
  }

  private mutating func addResources() throws(KubernetesError) {
    var known: [ObjectKey: KubernetesObject?] = [:]
    let find = { [self] in self.find($0, $1, &known) }
    for type in Self.types {
      for object in try list(type) {
        if type == .vaultAuth { known[ObjectKey(type, object.name)] = object }
        if Self.stores.contains(type) {
          known[ObjectKey(type, object.name)] = object
          if (try? SecretStore(object))?.isForVault == false { continue }
        }
        if let entry = entry(type, object, find) { entries.append(entry) }
      }
    }
  }

  /// Nil for a resource of another provider.
  private func entry(
    _ type: ResourceType, _ object: KubernetesObject, _ find: @escaping (ResourceType, ObjectName) -> KubernetesObject?
  ) -> StatusEntry? {
    let ready = object.condition("Ready")
    var entry = StatusEntry(type, object, ready?.status == .yes ? .ready : ready?.status == .no ? .notReady : .unknown)
    if ready?.reason == SecretOrigin.frozenReason { entry.state = .frozen }
    if entry.state != .ready { entry.cause = ready?.message ?? "no operator has looked at it: check that one runs" }
    if entry.state == .ready, entry.isWatchDown { entry.cause = "its watch is down: " + PollingReporter.message }
    if Self.delivering.contains(type) {
      entry.secrets.places = [[VaultResources.secretPath(of: object, find: find)]]
      entry.target = object.spec["destination"]?["name"]?.stringValue
    } else if type == .externalSecret || type == .pushSecret {
      let origins = SecretOrigins(object, find: find)
      if origins.hasForeignSource, origins.places.isEmpty, origins.isComplete { return nil }
      entry.secrets = UsedSecrets(places: origins.places, isComplete: origins.isComplete)
      entry.target = origins.target
    }
    if let target = entry.target {
      let users = workloads.filter { $0.namespace == object.name.namespace && $0.secrets.contains(target) }
      entry.workloads = StringSet(users.map(\.name)).sorted()
    }
    return entry
  }

  private static func isOfOriginal(_ pod: KubernetesObject) -> Bool {
    ResourceFamily.allCases.contains { $0.isLiveController(pod) }
  }

  /// Marks the resources that Coffer leaves to an original operator without a ready pod. Nobody syncs them, so their
  /// own status stays as it was.
  /// - Parameter pods: those of the whole cluster, if they are listed already.
  mutating func addWaiting(pods: [KubernetesObject]?) throws(KubernetesError) {
    if entries.isEmpty { return }
    var known: [ObjectKey: KubernetesObject?] = [:]
    var causes: StringMap<String> = [:]
    do throws(KubernetesError) {
      let pods = if let pods { pods } else { try api.list(.pod, namespace: nil, where: Self.isOfOriginal) }
      for family in ResourceFamily.allCases {
        let state = OriginalState(pods: pods.filter(family.isLiveController))
        guard case .notReady(let pod, _) = state else { continue }
        let responsibility = Responsibility { _ in state }
        for type in ResourceKind.types(.reportsReady, of: family)
        where entries.contains(where: { $0.kind == type.kind }) {
          for object in try api.listWithManagers(type, namespace: namespace) {
            if responsibility.serves(object, type, api, find: { [self] in find($0, $1, &known) }) { continue }
            causes[object.uid] = "it waits for \(family.title), whose pod \(pod) is not ready: repair or remove that"
          }
        }
      }
    } catch {
      // The rights for one namespace do not cover the operators' pods.
      guard error.status == 403 else { throw error }
    }
    for index in entries.indices where entries[index].state != .frozen {
      guard let cause = causes[entries[index].uid] else { continue }
      entries[index].state = .notReady
      entries[index].cause = cause
      entries[index].awaitsOperator = true
    }
  }

  /// A VaultAuth does not log in, so its own conditions do not tell that its role is wrong. It is not ready while a
  /// resource fails with the cause that the operator has reported at it.
  private mutating func addRefusedLogins() throws(KubernetesError) {
    let failing = entries.filter { $0.state == .notReady && $0.target != nil && !$0.cause.isEmpty }
    let ready: [Int] = entries.indices.filter {
      entries[$0].kind == ResourceType.vaultAuth.kind && entries[$0].state == .ready
    }
    if failing.isEmpty || ready.isEmpty { return }
    let events = try list(.event) { $0["type"] == "Warning" && $0["involvedObject"]?["kind"] == "VaultAuth" }
    for index in ready {
      for event in events where event["involvedObject"]?["uid"] == .string(entries[index].uid) {
        let message = event["message"]?.stringValue ?? ""
        let namespace = entries[index].name.namespace
        guard failing.contains(where: { $0.name.namespace == namespace && message.hasSuffix($0.cause) }) else {
          continue
        }
        entries[index].state = .notReady
        entries[index].cause = message
      }
    }
  }

  /// A pod stays ready while its agent fails, so that it keeps its traffic. The agent's liveness probe prints the
  /// problem, which the kubelet repeats as an Event at least every five minutes.
  private mutating func addAgentProblems(now: Timestamp) throws(KubernetesError) {
    let ready = entries.indices.filter { entries[$0].kind == ResourceType.pod.kind && entries[$0].state == .ready }
    if ready.isEmpty { return }
    let events = try list(.event) { event in
      let time = event["lastTimestamp"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
      return event["reason"] == "Unhealthy" && time.map { now - $0 < .minutes(6) } == true
        && event["involvedObject"]?["fieldPath"]?.stringValue?.hasSuffix("{vault-agent}") == true
    }
    var problems: StringMap<String> = [:]
    for event in events {
      guard let text = event["message"]?.stringValue?.after(prefix: "Liveness probe failed: ") else { continue }
      problems[event["involvedObject"]?["uid"]?.stringValue ?? ""] = String(text).trimmingWhitespace()
    }
    for index in ready {
      guard let problem = problems[entries[index].uid] else { continue }
      entries[index].state = .notReady
      entries[index].cause = problem
    }
  }

  /// The conditions of the External Secrets resources have fixed texts, and pods have none for their agent. Their last
  /// warning has the cause.
  private mutating func addCauses() throws(KubernetesError) {
    let ownKinds = StringSet(ResourceKind.types(of: .vso).map(\.kind))
    let open = entries.indices.filter { index in
      let entry = entries[index]
      return entry.state != .ready && entry.state != .frozen && !ownKinds.contains(entry.kind)
        && (entry.kind != ResourceType.pod.kind || entry.cause.isEmpty)
    }
    if open.isEmpty { return }
    let uids = StringSet(open.map { entries[$0].uid })
    func uid(_ event: KubernetesObject) -> String { event["involvedObject"]?["uid"]?.stringValue ?? "" }
    // Times have whole seconds, and a resource often fails for one cause right after another.
    func time(_ event: KubernetesObject) -> (String, UInt64) {
      (event["lastTimestamp"]?.stringValue ?? event["eventTime"]?.stringValue ?? "", UInt64(event.resourceVersion) ?? 0)
    }
    var warnings: StringMap<String> = [:]
    let events = try list(.event) { $0["type"] == "Warning" && uids.contains(uid($0)) }
    for event in events.sorted(by: { time($0) < time($1) }) { warnings[uid(event)] = event["message"]?.stringValue }
    for index in open { entries[index].cause = warnings[entries[index].uid] ?? entries[index].cause }
  }
}
