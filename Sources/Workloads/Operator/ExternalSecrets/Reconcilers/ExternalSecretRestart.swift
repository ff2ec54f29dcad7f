internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// Restarts the workloads of an ExternalSecret when its Secret changes. The restart's state is in an
/// annotation, because the schema of the status belongs to the External Secrets Operator.
final class ExternalSecretRestart: RestartRecord {
  private let resource: ExternalSecret
  private let attempt: Attempt
  private let key: ContentDigestKey
  private let secret: ObjectName
  private let hashBeforeSync: String?
  private let delivered: DeliveredSecret
  private var state: JSONObject

  /// Notes the Secret's current hash. Create this object before the sync, so that it can tell whether the data changed.
  init(_ resource: ExternalSecret, _ object: KubernetesObject, key: ContentDigestKey, _ attempt: Attempt) {
    self.resource = resource
    self.key = key
    self.attempt = attempt
    secret = ObjectName(namespace: resource.name.namespace, name: resource.target.name)
    let isFirstSync = object.status.text("refreshTime") == nil
    delivered = DeliveredSecret(resource.target.name, of: object, .externalSecret, attempt)
    hashBeforeSync =
      !resource.restartsWorkloads || isFirstSync
      ? nil : attempt.object(.secret, secret)?.annotations[SecretNames.hashAnnotation]
    state = Self.state(of: object)
  }

  fileprivate static func state(of object: KubernetesObject) -> JSONObject {
    object.annotations[ObjectChange.restartState].flatMap { try? JSONParser.parse($0).objectValue } ?? [:]
  }

  static func targets(of object: KubernetesObject) throws(SyncFailure) -> [RestartTarget] {
    try (object.annotations[ExternalSecret.restartAnnotation] ?? "").split { $0 == "," || $0.isWhitespace }.map {
      text throws(SyncFailure) in
      let parts = text.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
      let name = parts.count == 2 ? parts[1] : ""
      let target = RestartTarget(kind: parts[0], name: ObjectName(namespace: object.name.namespace, name: name))
      guard target.type != nil, name.first != ".", !name.isEmpty,
        name.utf8.allSatisfy({ "abcdefghijklmnopqrstuvwxyz0123456789-.".utf8.contains($0) })
      else {
        throw SyncFailure(
          "\(ExternalSecret.restartAnnotation) needs KIND/NAME, with the kind Deployment, StatefulSet, DaemonSet or argo.Rollout"
        )
      }
      return target
    }
  }

  var restartMessage: String { state.text("message") ?? "" }

  func store(restart: Condition?) throws(Interruption) {
    state["message"] = restart.map { .string($0.message) }
    try write(.string(JSONText(state).string))
  }

  /// Schedules a restart of the workloads if the Secret has changed, or performs one that is due. Call this method
  /// after every sync, even a failed one, because an earlier restart can still be pending.
  /// - Parameters: as for `DeliveredSecret.follow`.
  func follow(isWorking: Bool, request: (ValueSource) -> ServerRequest?) throws(Interruption) {
    let restart = RolloutRestart(resource.restartTargets, of: delivered, record: self, attempt)
    defer { delivered.follow(restart, isWorking: isWorking, request: request) }
    if !resource.restartsWorkloads { return state.isEmpty ? () : try write(.null) }
    guard let live = try attempt.get(.secret, secret), let hash = live.annotations[SecretNames.hashAnnotation] else {
      return
    }
    let stored = state.text("data") ?? ""
    var current = digest(hash)
    if [.merge, .createOrMerge].contains(resource.target.creationPolicy) {
      // Other resources restart the workloads for their own keys. A stored hash can be that of all.
      guard let own = hashOfOwnKeys(in: live) else { return try restart.performIfDue() }
      let ofAllKeys = current
      current = digest(own)
      if stored == ofAllKeys, stored != current, !attempt.hasInheritedRendering {
        state["data"] = .string(current)
        try write(.string(JSONText(state).string))
        return try restart.performIfDue()
      }
    }
    if stored == current, !attempt.hasInheritedRendering { return try restart.performIfDue() }
    state["data"] = .string(current)
    // An inherited rendering can owe a restart only because its keys vary, which is no change.
    let hasChanged = !attempt.hasInheritedRendering && (key.hasMarked(stored) || (hashBeforeSync ?? hash) != hash)
    try store(restart: hasChanged ? restart.announce(current) : nil)
  }

  /// Nil if it is not known. The Secret tells it only while nobody has edited it, so the last delivery counts, unless
  /// the resource does not sync when the operator starts.
  private func hashOfOwnKeys(in live: KubernetesObject) -> String? {
    if let delivered = attempt.memory.deliveredData { return delivered }
    guard !resource.followsStores, live.isIntact else { return nil }
    let own = WrittenFields(live, manager: SecretNames.fieldManager(of: resource.name.name)).data
    return DataHash.ofData(live.secretData.filter { own.contains($0.key) })
  }

  /// Returns a keyed digest of the Secret's hash, so that readers of the ExternalSecret cannot test guessed values.
  private func digest(_ hash: String) -> String { key.markedDigest([resource.name.description: Array(hash.utf8)]) }

  private func write(_ value: JSONValue) throws(Interruption) {
    try attempt.patch(
      .externalSecret, resource.name, .merge(["metadata": ["annotations": [ObjectChange.restartState: value]]]))
  }
}

extension ExternalSecret {
  package static let restartAnnotation: String = "coffer.dev/rollout-restart-targets"

  /// Empty if the annotation is not valid. The resource then fails with that cause.
  package static func restartTargets(of object: KubernetesObject) -> [RestartTarget] {
    (try? ExternalSecretRestart.targets(of: object)) ?? []
  }

  package static func restartMessage(of object: KubernetesObject) -> String {
    ExternalSecretRestart.state(of: object).text("message") ?? ""
  }
}
