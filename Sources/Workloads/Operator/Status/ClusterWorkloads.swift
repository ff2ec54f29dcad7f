internal import ExternalSecrets
internal import JSONText
package import KubernetesClient
package import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import VaultSecrets

/// The resources of the operator and the pods with agents, as the API server has them now. It reads no Secret.
package struct ClusterWorkloads {
  private static let delivering: [ResourceType] = ResourceKind.types(.writesSecret, of: .vso)
  private static let stores: [ResourceType] = ResourceKind.types(.store)
  private static let types: [ResourceType] = ResourceKind.types(.reportsReady)

  /// By namespace.
  package internal(set) var entries: [StatusEntry] = []
  /// The plurals of the types that the caller may not list.
  package private(set) var forbidden: [String] = []
  private var workloads: [Workload] = []
  let api: any KubernetesAPI
  let namespace: String?

  /// - Parameters:
  ///   - namespace: nil for the whole cluster.
  ///   - operatorNamespace: where to look for the operator's Lease, if the caller may not list all.
  ///   - pause: blocks for a time. Nil for a caller that may not wait, and whose clock is that of the cluster.
  package init(
    _ api: any KubernetesAPI, namespace: String?, operatorNamespace: String = "coffer",
    now: Timestamp = WallClock.system.now(), pause: ((TimeSpan) -> Void)? = { WallClock.blockThread(for: $0) }
  ) throws(KubernetesError) {
    self.api = api
    self.namespace = namespace
    let listed = Result { () throws(KubernetesError) in
      try api.list(.pod, namespace: namespace) { Workload(.pod, $0) != nil || Self.isOfOriginal($0) }
    }
    if case .failure(let error) = listed {
      guard error.status == 403 else { throw error }
      forbidden.append(ResourceType.pod.plural)
    }
    let pods = try? listed.get()
    workloads = (pods ?? []).compactMap { Workload(.pod, $0) }
    let (existing, withAgents) = try addWorkloads()
    try addResources()
    addDefaultRole(of: operatorNamespace)
    // Without any right, an empty list would look like good news.
    if entries.isEmpty { _ = try listed.get() }
    entries += (pods ?? []).compactMap { pod in Workload(.pod, pod).flatMap { StatusEntry(pod: pod, $0) } }
    try addCauses()
    try addRefusedLogins()
    try addAgentProblems(now: now)
    try addRefusedPods(of: withAgents)
    addRestartProblems(existing: existing)
    addOutdatedPods(pods: pods, now: now)
    let operators = entries.isEmpty ? [] : try readOperators(home: operatorNamespace, now: now, pause: pause)
    try addUnattended(pods: namespace == nil ? pods ?? [] : nil, operators: operators)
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

  /// The resources that put this secret into a Secret.
  package func resources(delivering path: String) -> [StatusEntry] {
    entries.filter { $0.target != nil && $0.secrets.place(of: path) != nil }
  }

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

  mutating func list(
    _ type: ResourceType, where isWanted: (KubernetesObject) -> Bool = { _ in true }
  ) throws(KubernetesError) -> [KubernetesObject] {
    guard type.isNamespaced || namespace == nil else { return [] }
    do throws(KubernetesError) { return try api.list(type, namespace: namespace, where: isWanted) } catch {
      // A cluster has only the definitions of the resources that its operator serves.
      if error.isNotFound { return [] }
      guard error.status == 403 else { throw error }
      if !forbidden.contains(type.plural) { forbidden.append(type.plural) }
      return []
    }
  }

  /// Reads an object only once. What cannot be read makes the paths incomplete.
  func find(_ type: ResourceType, _ name: ObjectName, _ known: inout [ObjectKey: KubernetesObject?])
    -> KubernetesObject?
  {
    if let object = known[ObjectKey(type, name)] { return object }
    let object = try? api.get(type, name)
    known[ObjectKey(type, name)] = .some(object)
    return object
  }

  /// Returns the names of all workloads of the types that the caller may list, and the workloads with agents.
  private mutating func addWorkloads() throws(KubernetesError) -> (
    existing: [ResourceType: Set<ObjectName>], withAgents: [(type: ResourceType, object: KubernetesObject)]
  ) {
    var existing: [ResourceType: Set<ObjectName>] = [:]
    var withAgents: [(type: ResourceType, object: KubernetesObject)] = []
    for type in Workload.types {
      var names: Set<ObjectName> = []
      let users = try list(type) { object in
        names.insert(object.name)
        return Workload(type, object) != nil
      }
      if !forbidden.contains(type.plural) { existing[type] = names }
      for object in users {
        guard let workload = Workload(type, object) else { continue }
        workloads.append(workload)
        if workload.agent != nil { withAgents.append((type, object)) }
      }
    }
    return (existing, withAgents)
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

  /// A resource that names no VaultAuth uses the operator's default.
  private mutating func addDefaultRole(of operatorNamespace: String) {
    let name = ObjectName(namespace: operatorNamespace, name: "default")
    guard let auth = entries.first(where: { $0.kind == ResourceType.vaultAuth.kind && $0.name == name }) else { return }
    for index in entries.indices where entries[index].usesDefaultAuth { entries[index].roles = auth.roles }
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
    if type == .vaultAuth || Self.delivering.contains(type) {
      entry.roles = VaultResources.role(of: object, find: find).map { [$0] } ?? []
    } else if Self.stores.contains(type) {
      let provider = try? SecretStore(object).vault()
      entry.roles = provider?.role.map { [$0] } ?? []
      entry.ownIdentityRoles = provider?.ownIdentityRole.map { [$0] } ?? []
      entry.reservesRoles = !type.isNamespaced && object.spec["conditions"]?.arrayValue?.isEmpty == false
    }
    if Self.delivering.contains(type) {
      entry.usesDefaultAuth = (object.spec["vaultAuthRef"]?.stringValue ?? "").isEmpty
      entry.secrets.places = [[VaultResources.secretPath(of: object, find: find)]]
      entry.target = object.spec["destination"]?["name"]?.stringValue
    } else if type == .externalSecret || type == .pushSecret {
      let origins = SecretOrigins(object, find: find)
      if origins.hasForeignSource, origins.places.isEmpty, origins.isComplete { return nil }
      entry.secrets = UsedSecrets(places: origins.places, isComplete: origins.isComplete)
      entry.target = origins.target
      entry.roles = origins.roles
      entry.ownIdentityRoles = origins.ownIdentityRoles
    }
    if let target = entry.target {
      let users = workloads.filter { $0.namespace == object.name.namespace && $0.secrets.contains(target) }
      entry.workloads = StringSet(users.map(\.name)).sorted()
    }
    return entry
  }
}
