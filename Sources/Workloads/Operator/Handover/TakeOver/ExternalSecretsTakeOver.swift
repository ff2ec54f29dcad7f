internal import ExternalSecrets
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// Moves the stores and generators for Vault from the External Secrets Operator to Coffer. That operator goes on with
/// other providers.
struct ExternalSecretsTakeOver: OperatorSwitch {
  private static let family: ResourceFamily = .eso
  private static let definition: ObjectName = ObjectName(name: "externalsecrets.external-secrets.io")

  private let api: any KubernetesAPI
  private let clock: WallClock
  private let namespace: String?
  private let deployments: [KubernetesObject]
  private var sources: [MovableSource] = []
  private(set) var hasMoved: Bool = false

  /// - Parameter namespace: nil for the whole cluster, with its ClusterSecretStores and ClusterGenerators.
  init(_ api: any KubernetesAPI, namespace: String?, clock: WallClock) throws(KubernetesError) {
    self.api = api
    self.clock = clock
    self.namespace = namespace
    deployments = try Self.family.deployments(api)
    for type in MovableSource.types {
      sources += try api.objects(type, namespace: namespace).compactMap { MovableSource(type, $0) }
    }
    if let namespace, sources.isEmpty, try api.get(.namespace, ObjectName(name: namespace)) == nil {
      throw KubernetesError(status: 0, "the namespace \(namespace) does not exist")
    }
  }

  var request: HandoverRequest {
    var request = HandoverRequest(Self.family, originals: deployments)
    request.namespace = namespace
    return request
  }

  func warnings() -> [String] {
    sources.filter { !$0.isCoffers }.compactMap { source in
      Management.tool(source.object).map {
        "\(source.title): \($0) manages it, so this command does not move it. Set \(source.field): coffer in Git."
      }
    }
  }

  func leftBehind() throws(KubernetesError) -> [String] {
    let managed = sources.filter { !$0.isCoffers && Management.tool($0.object) != nil }
    if managed.isEmpty { return [] }
    return try Self.family.isOriginalRunning(api, now: clock.now()) ? managed.map(\.title) : []
  }

  /// Without `helm.sh/resource-policy`, `helm uninstall` deletes the CRDs, and with them all resources and Secrets.
  func problems(home: String?) throws(KubernetesError) -> [String] {
    guard let definition = try api.get(.customResourceDefinition, Self.definition),
      let release = HelmRelease(of: definition), definition.annotations["helm.sh/resource-policy"] != "keep"
    else { return [] }
    let namespace = release.namespace.isEmpty ? "external-secrets" : release.namespace
    return [
      """
      removing the Helm release \(release.name) later would delete every ExternalSecret with its Secret. Prevent that \
      first: helm upgrade \(release.name) external-secrets/external-secrets -n \(namespace) --reuse-values \
      --set-string 'crds.annotations.helm\\.sh/resource-policy=keep'
      """
    ]
  }

  mutating func handOver(report: (String) -> Void) throws(KubernetesError) {
    let candidates = sources.filter { !$0.isCoffers && Management.tool($0.object) == nil }
    sources = []
    for source in candidates {
      let moved = try api.patch(source.type, source.object.name, .merge(source.handingOver), subresource: "")
      if let moved = MovableSource(source.type, moved) { sources.append(moved) }
      hasMoved = true
      report("\(source.title): moved to Coffer")
    }
  }

  // MARK: Going back

  func planOfReturn() throws(KubernetesError) -> HandoverReport {
    var plan = HandoverReport()
    for (type, object) in try resources() {
      let hasTemplate = type == .externalSecret && object.spec["target"]?["template"] != nil
      let reason = hasTemplate ? "unless its template is random, which gives a new result at each refresh" : ""
      plan.resources.append(ResourceReport(type, object.name, .unchanged, reason))
    }
    return plan
  }

  private func resources() throws(KubernetesError) -> [(type: ResourceType, object: KubernetesObject)] {
    try api.objects(.externalSecret, namespace: namespace).map { (.externalSecret, $0) }
      + api.objects(.pushSecret, namespace: namespace).map { (.pushSecret, $0) }
  }

  func giveBack(_ waiting: Waiting, report: (String) -> Void) throws(KubernetesError) -> [String] {
    let resources = try resources()
    try convertTokens(of: resources)
    var problems: [String] = []
    var returned: [MovableSource] = []
    for source in sources where source.isCoffers {
      if let tool = Management.tool(source.object) {
        problems.append(
          "\(source.title): \(tool) manages it: remove \(source.field) in Git, and run this command again")
        continue
      }
      _ = try api.patch(source.type, source.object.name, .merge(source.givingBack), subresource: "")
      returned.append(source)
      report("\(source.title): returned to the External Secrets Operator")
    }
    let running = deployments.filter { $0.replicas > 0 }
    guard !running.isEmpty else {
      let runs = try Self.family.isOriginalRunning(api, now: clock.now())
      return problems + [
        runs
          ? "the External Secrets Operator has no Deployment: restart it, or it does not look at its resources again"
          : "the External Secrets Operator does not run, so Coffer goes on until it does"
      ]
    }
    // It no longer schedules the resources of a store that was foreign, and does not watch stores for them.
    let start = Timestamp(seconds: clock.now().seconds)
    let annotations: JSONObject = [
      "kubectl.kubernetes.io/restartedAt": .string(start.rfc3339),
      OriginalState.Handover.annotation: .string(OriginalState.Handover.givenBack.rawValue),
    ]
    let restart: JSONObject = ["spec": ["template": ["metadata": ["annotations": .object(annotations)]]]]
    var pending = try requestSyncs(of: sources.filter { !$0.isCoffers } + returned, resources)
    for deployment in running {
      _ = try api.patch(.deployment, deployment.name, .merge(restart), subresource: "")
      report("Restarted \(deployment.name), so that it looks at its resources again.")
    }
    var hasRestarted = false
    _ = waiting.until { () throws(KubernetesError) in
      if !hasRestarted { hasRestarted = try hasPod(restartedAt: start) }
      guard hasRestarted else { return false }
      pending = pending.filter { (try? isSynced($0.type, $0.name)) != true }
      return pending.isEmpty
    }
    guard hasRestarted else { return problems + ["the External Secrets Operator has not restarted: look at its pods"] }
    return problems + pending.map { "\($0) is not synced by the External Secrets Operator yet" }
  }

  /// The External Secrets Operator takes the token of edits for a change, and would generate new values.
  private func convertTokens(of resources: [(type: ResourceType, object: KubernetesObject)]) throws(KubernetesError) {
    for (type, object) in resources where ChangeToken.hasTokenOfEdits(object) {
      try patchStatus(type, object.name, [ChangeToken.field: .string(ChangeToken.token(of: object))])
    }
  }

  /// An operator leaves no trace on an object that is in sync. So this removes the readiness of the stores, and the
  /// token of each ExternalSecret whose refresh changes nothing. The operator then has to write them again.
  /// - Returns: these objects.
  private func requestSyncs(
    of sources: [MovableSource], _ resources: [(type: ResourceType, object: KubernetesObject)]
  ) throws(KubernetesError) -> [ObjectKey] {
    let stores = sources.filter { ResourceKind.types(.store).contains($0.type) && $0.object.isWorking }
      .map { ObjectKey($0.type, $0.object.name) }
    for store in stores { try patchStatus(store.type, store.name, ["conditions": .null]) }
    var keys = stores
    for (type, object) in resources where type == .externalSecret && object.isWorking {
      guard let resource = try? ExternalSecret(object), resource.isRepeatable,
        resource.stores.allSatisfy({ stores.contains(ObjectKey($0.type, $0.objectName(from: object.name.namespace))) })
      else { continue }
      try patchStatus(type, object.name, [ChangeToken.field: .null])
      keys.append(ObjectKey(type, object.name))
    }
    return keys
  }

  private func patchStatus(_ type: ResourceType, _ name: ObjectName, _ status: JSONObject) throws(KubernetesError) {
    do throws(KubernetesError) {
      _ = try api.patch(type, name, .merge(["status": .object(status)]), subresource: "status")
    } catch { if !error.isMissingObject { throw error } }
  }

  private func hasPod(restartedAt time: Timestamp) throws(KubernetesError) -> Bool {
    try api.list(.pod, namespace: nil, where: Self.family.isLiveController).contains {
      $0.annotations["kubectl.kubernetes.io/restartedAt"] == time.rfc3339 && $0.status["phase"] == "Running"
    }
  }

  private func isSynced(_ type: ResourceType, _ name: ObjectName) throws(KubernetesError) -> Bool {
    guard let object = try api.get(type, name) else { return true }
    let field = ["status", type == .externalSecret ? ChangeToken.field : "conditions"]
    return object.condition("Ready")?.status == .yes
      && object.fieldManagers.contains { !$0.isCoffer && $0.manages(field) }
  }
}
