internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// Moves the resources of the Vault Secrets Operator to Coffer, by stopping that operator.
struct VaultSecretsTakeOver: OperatorSwitch {
  /// The number of replicas before.
  private static let annotation: String = "coffer.dev/replicas"
  private static let family: ResourceFamily = .vso

  private let api: any KubernetesAPI
  private let clock: WallClock
  private var deployments: [KubernetesObject]
  private(set) var hasMoved: Bool = false

  init(_ api: any KubernetesAPI, clock: WallClock) throws(KubernetesError) {
    self.api = api
    self.clock = clock
    deployments = try Self.family.deployments(api)
  }

  var request: HandoverRequest { HandoverRequest(Self.family, originals: deployments) }
  private var running: [KubernetesObject] { deployments.filter { $0.replicas > 0 } }

  func warnings() throws(KubernetesError) -> [String] {
    guard !running.isEmpty else { return [] }
    return try api.objects(.vaultDynamicSecret).filter { $0.isWorking && !$0.hasLease && !$0.isStaticRole }.map {
      "VaultDynamicSecret \($0.name): if it generates a value, save that, because going back or an undo replaces it"
    }
  }

  func leftBehind() -> [String] { [] }

  func problems(home: String?) throws(KubernetesError) -> [String] {
    var problems = running.compactMap { Self.adviceForGit($0, replicas: 0) }
    if deployments.isEmpty, try Self.family.isOriginalRunning(api, now: clock.now()) {
      problems.append("the Vault Secrets Operator runs, but has no Deployment: stop it, and run this command again")
    }
    guard let home, !running.isEmpty else { return problems }
    let encrypting = try api.objects(.vaultAuth).filter { $0.spec["storageEncryption"]?.objectValue?.isEmpty == false }
    if let auth = encrypting.first(where: { request.originalNamespaces.contains($0.name.namespace) }),
      !encrypting.contains(where: { $0.name.namespace == home })
    {
      problems.append(
        "the VaultAuth \(auth.name) asks to encrypt stored tokens, which Coffer cannot do: "
          + "copy it to the namespace \(home), and Coffer stores none")
    }
    return problems
  }

  private static func adviceForGit(_ deployment: KubernetesObject, replicas: Int) -> String? {
    Management.tool(deployment).map {
      "\($0) manages the Deployment \(deployment.name) and would change it back: set its replicas (in the chart, "
        + "controller.replicas) to \(replicas) in Git instead, and run this command again"
    }
  }

  mutating func handOver(report: (String) -> Void) throws(KubernetesError) {
    for index in deployments.indices where deployments[index].replicas > 0 {
      let deployment = deployments[index]
      deployments[index] = try scale(deployment, to: 0, remembered: .string(String(deployment.replicas)))
      hasMoved = true
      report("Scaled \(deployment.name) to 0. Coffer begins when its last pod and its Lease have ended.")
    }
  }

  private func scale(
    _ deployment: KubernetesObject, to replicas: Int64, remembered: JSONValue
  ) throws(KubernetesError) -> KubernetesObject {
    let handover: OriginalState.Handover = replicas == 0 ? .takenOver : .givenBack
    let annotations: JSONObject = [OriginalState.Handover.annotation: .string(handover.rawValue)]
    let patch: JSONObject = [
      "metadata": ["uid": .string(deployment.uid), "annotations": [Self.annotation: remembered]],
      "spec": ["replicas": .int(replicas), "template": ["metadata": ["annotations": .object(annotations)]]],
    ]
    return try api.patch(.deployment, deployment.name, .merge(patch), subresource: "")
  }

  // MARK: Going back

  func planOfReturn() throws(KubernetesError) -> HandoverReport {
    var plan = HandoverReport()
    guard running.isEmpty else { return plan }
    for type in ResourceKind.types(.writesSecret, of: Self.family) {
      plan.resources += try api.objects(type).map { Self.predictReturn(of: $0, type) }
    }
    return plan
  }

  /// The Vault Secrets Operator takes Coffer's `secretMAC` for a change, and requests a VaultDynamicSecret again after
  /// each new login.
  private static func predictReturn(of object: KubernetesObject, _ type: ResourceType) -> ResourceReport {
    var entry = ResourceReport(type, object.name)
    guard object.isWorking else {
      entry.reason = "it is not ready now"
      return entry
    }
    // Its own digest has 32 bytes.
    let hasOwnDigest = [0, 44].contains(object.status["secretMAC"]?.stringValue?.utf8.count ?? 0)
    if type == .vaultDynamicSecret {
      entry.change = object.hasLease ? .replaced : .different
      entry.reason =
        if object.hasLease { "its lease ends with Coffer's login" } else if object.isStaticRole {
          "the password stays, but keys that show its remaining time change"
        } else { "the Vault Secrets Operator requests it again at each start, so a generated value is replaced" }
    } else if hasOwnDigest {
      return entry
    } else {
      if type == .vaultPKISecret { entry.change = .replaced }
      entry.reason = "the Vault Secrets Operator has another key for status.secretMAC"
    }
    entry.restarts = object.restartTargets(type)
    return entry
  }

  func giveBack(_ waiting: Waiting, report: (String) -> Void) throws(KubernetesError) -> [String] {
    var pending: [(type: ResourceType, name: ObjectName)] = []
    for type in ResourceKind.types(.writesSecret, of: Self.family) {
      pending += try api.objects(type).filter(\.isWorking).map { (type, $0.name) }
    }
    let before = try LeaseState.all(named: Self.family.leaseName, api)
    if running.isEmpty {
      if deployments.isEmpty { return ["the Vault Secrets Operator is not installed, so Coffer goes on"] }
      if let advice = deployments.lazy.compactMap({ Self.adviceForGit($0, replicas: 1) }).first { return [advice] }
    }
    for deployment in deployments where deployment.replicas == 0 {
      let former = deployment.annotations[Self.annotation].flatMap { Int64($0) }
      guard former != nil || deployments.count == 1 else { continue }
      _ = try scale(deployment, to: former ?? 1, remembered: .null)
      report(
        "Scaled \(deployment.name) to \(former ?? 1). Coffer leaves its resources alone as soon as a pod runs.")
    }
    var isBack = false
    _ = waiting.until { () throws(KubernetesError) in
      if !isBack { isBack = try hasReturned(since: before) }
      guard isBack else { return false }
      pending = pending.filter { resource in (try? isSyncedByOriginal(resource.type, resource.name)) != true }
      return pending.isEmpty
    }
    guard isBack else { return ["the Vault Secrets Operator has not started: look at its pods"] }
    return pending.map { "\($0.type.kind) \($0.name) is not synced by the Vault Secrets Operator yet" }
  }

  /// Without leader election, only its pods tell.
  private func hasReturned(since before: [LeaseState]) throws(KubernetesError) -> Bool {
    guard !before.isEmpty else { return try Self.family.isOriginalRunning(api, now: clock.now()) }
    return try LeaseState.all(named: Self.family.leaseName, api).contains { !before.contains($0) }
  }

  private func isSyncedByOriginal(_ type: ResourceType, _ name: ObjectName) throws(KubernetesError) -> Bool {
    guard let object = try api.get(type, name) else { return true }
    let bookkeeping = ForeignWrites.bookkeeping(of: Self.family)
    return object.isWorking && object.fieldManagers.contains { !$0.isCoffer && bookkeeping.contains(where: $0.manages) }
  }
}

extension KubernetesObject {
  /// Of a Deployment.
  var replicas: Int64 { spec["replicas"]?.int64Value ?? 1 }

  /// Of a VaultDynamicSecret.
  fileprivate var hasLease: Bool { status["secretLease"]?["id"]?.stringValue?.isEmpty == false }
  fileprivate var isStaticRole: Bool { status["staticCredsMetaData"]?["lastVaultRotation"]?.int64Value ?? 0 > 0 }
}
