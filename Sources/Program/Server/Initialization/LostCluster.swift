internal import Backups
internal import HTTPClientAPI
internal import HTTPServer
internal import JSONText
internal import Kernel
internal import KubernetesClient
internal import Primitives
internal import SealAPI
internal import SelfInitialization
internal import ServerConfiguration
internal import ServerLogging
internal import SnapshotStorageAPI

/// The settings for disaster recovery: the stanza `disaster_recovery`, and what it needs from the rest of the server's
/// configuration.
struct RecoveryPlan: Sendable {
  var settings: DisasterRecoveryConfiguration
  let namespace: OwnNamespace
  /// The name of the ConfigMap that records the one-time permission to initialise a cluster.
  let permission: String
  let keySecret: String?
  let nodes: Int
  let dataFolder: String
  let environment: StringMap<String>
  /// Reads the stanza `disaster_recovery` from the configuration files again.
  var reload: @Sendable () -> DisasterRecoveryConfiguration? = { nil }

  var traces: ClusterTraces {
    ClusterTraces(
      namespace.api,
      record: settings.recordNamespace.isEmpty
        ? nil : ObjectName(namespace: settings.recordNamespace, name: permission),
      claims: settings.volumeClaims.isEmpty ? nil : namespace.object(settings.volumeClaims), nodes: nodes)
  }
}

/// Looks for what an earlier cluster has left (snapshots, volumes and a ConfigMap with its ID), and restores its newest
/// good snapshot.
final class LostCluster: DisasterRecovery {
  /// The minimum pause before the bucket's snapshots are listed again or a failed restore is retried. A node can wait
  /// for days, and providers bill each request.
  private static let pause: TimeSpan = .seconds(10)
  private static let credentialNames: [String] = ["ACCESS_KEY_ID", "SECRET_ACCESS_KEY"]

  private let current: Locked<RecoveryPlan>
  private let local: LocalBootstrapNode
  private let node: Node
  private let http: any HTTPClient
  private let log: Logger
  private let isStopped: @Sendable () -> Bool
  private let listing: Locked<(until: Deadline, clusters: [String])?> = Locked(nil)
  private let failedRestore: Locked<(until: Deadline, failure: any Error)?> = Locked(nil)
  private let original: OriginalServer
  private let usedSavedKey: Locked<Bool> = Locked(false)

  init(
    _ plan: RecoveryPlan, local: LocalBootstrapNode, node: Node, http: any HTTPClient, log: Logger,
    isStopped: @escaping @Sendable () -> Bool
  ) {
    current = Locked(plan)
    original = OriginalServer(dataFolder: plan.dataFolder, random: .system)
    self.local = local
    self.node = node
    self.http = http
    self.log = log
    self.isStopped = isStopped
  }

  private var plan: RecoveryPlan { current.withLock { $0 } }
  private var permission: ConfigMapPermission {
    ConfigMapPermission(plan.namespace.api, plan.namespace.object(plan.permission))
  }

  /// Applies a changed stanza `disaster_recovery` without a restart, because Kubernetes restarts no pod of a
  /// StatefulSet while all of them wait.
  func reload() {
    guard let settings = plan.reload(), settings != plan.settings else { return }
    current.withLock { $0.settings = settings }
    listing.withLock { $0 = nil }
    failedRestore.withLock { $0 = nil }
  }

  var request: String { plan.settings.beginAnew }

  func takePermissionAgain(_ claim: Claim) throws {
    log.warn("beginning an empty cluster in place of an earlier one, because begin_anew says so")
    try permission.takeAgain(claim)
  }

  func earlierClusters() throws -> EarlierClusters {
    var earlierClusters = try plan.traces.earlierClusters()
    if plan.settings.snapshots.isEmpty { return earlierClusters }
    if let last = listing.withLock({ $0 }), !last.until.hasPassed {
      earlierClusters.snapshots = last.clusters
      return earlierClusters
    }
    let source = try source()
    do {
      let names = try source.folder().map { try SnapshotFolder($0).names() } ?? []
      earlierClusters.snapshots = StringSet(names.map { SnapshotName($0)?.cluster ?? "" }).sorted(by: <)
    } catch {
      let reason =
        (error as? SnapshotStorageError)?.isMissing == true ? "it does not exist" : "it is away, or refuses the keys"
      throw BootstrapFailure(
        "this node does not begin an empty cluster, because it cannot look into the bucket (\(reason))",
        cause: "\(error)")
    }
    if !earlierClusters.snapshots.isEmpty {
      listing.withLock { [earlierClusters] in $0 = (Deadline(after: Self.pause), earlierClusters.snapshots) }
    }
    return earlierClusters
  }

  func restore() throws {
    if let last = failedRestore.withLock({ $0 }), !last.until.hasPassed { throw last.failure }
    let start = WallClock.monotonicTime()
    var source = try source()
    let nextReport = Locked(Deadline(after: .zero))
    source.progress = { [self] step in
      if isStopped() { throw SnapshotStorageError("the server stops") }
      guard nextReport.withLock({ $0.hasPassed }) else { return }
      nextReport.withLock { $0 = Deadline(after: .seconds(5)) }
      log.info("restoring", [("step", step)])
      node.initializer.report(warning: "this node restores the newest snapshot")
    }
    do {
      guard let folder = try source.folder() else { throw SnapshotStorageError("the URL is not that of a folder") }
      let confirmation = plan.settings.confirmRestore
      try original.requireGone(
        from: folder, keys: SnapshotKeys(seals: node.composition.seals), confirmation: confirmation)
      // The permission is lost with the namespace, and so is the key's Secret.
      let isNewNamespace = try permission.state() == .unused
      try local.fill {
        try RestoreAtStart(source: source, confirmation: confirmation).restoreNewest(
          in: folder, node, after: original, spool: SpoolFolder(plan.dataFolder), needsKey: true, log: log)
      }
      usedSavedKey.withLock { [plan] in $0 = isNewNamespace && plan.keySecret != nil }
    } catch let obstacle as OriginalServer.Obstacle {
      failedRestore.withLock { $0 = (Deadline(after: RestoreClaim.interval), obstacle) }
      throw obstacle
    } catch {
      let ambiguity = error as? SnapshotSource.AmbiguousChoice
      let hasOtherKey = ambiguity?.hasOtherKey ?? ((error as? SnapshotSource.NoGoodSnapshot)?.hasOtherKey == true)
      let choice = ambiguity == nil ? "" : " (two come into question: see the log, and set server.restore.url to one)"
      let code = (try? earlierClusters().code) ?? ""
      let failure = BootstrapFailure(
        "the bucket has snapshots, but this node cannot restore them"
          + (hasOtherKey ? " (the seal key is not theirs: apply the saved one)" : choice),
        cause: "\(error). Only to give up the earlier data, set begin_anew (in the chart: preset.beginAnew) to \(code)")
      let spent = WallClock.monotonicTime() - start
      failedRestore.withLock {
        $0 = (Deadline(after: TimeSpan(nanoseconds: Self.pause.nanoseconds + 2 * spent.nanoseconds)), failure)
      }
      throw failure
    }
  }

  /// Records that a copy of the seal key exists, if this node has just restored a snapshot with that copy.
  func recordSavedKey(_ state: ActiveState) throws {
    guard usedSavedKey.withLock({ $0 }), try node.keyVerifier.sealKeyCopy(state).keyID != nil,
      let seal = node.composition.seals.automatic.first?.seal
    else { return }
    try node.keyVerifier.verifyCopy(state, ciphertext: try seal.wrap(SealKeyCopy.challenge).ciphertext)
    usedSavedKey.withLock { $0 = false }
  }

  private func source() throws -> SnapshotSource {
    var variables = plan.environment
    if !plan.settings.credentialsSecret.isEmpty {
      for (name, value) in try credentials().values { variables["COFFER_RESTORE_S3_" + name] = value }
    }
    return SnapshotSource(
      url: plan.settings.snapshots.withoutTrailingSlash + "/",
      storages: SnapshotStorages(environment: variables, http: http),
      region: plan.settings.region, endpoint: plan.settings.endpoint)
  }

  /// Reads the bucket's credentials from their Secret, through the Kubernetes API because the Secret may be created
  /// after the pod. The saved Secret with the seal key can contain them too, so that one Secret restores everything.
  private func credentials() throws -> (values: StringMap<String>, areSaved: Bool) {
    let api = plan.namespace.api
    let name = plan.namespace.object(plan.settings.credentialsSecret)
    func values(_ secret: KubernetesObject?) -> StringMap<String>? {
      var values: StringMap<String> = [:]
      for key in Self.credentialNames {
        guard let bytes = secret?["data"]?["AWS_" + key]?.stringValue.flatMap({ try? Base64.decode($0) }) else {
          return nil
        }
        values[key] = String(decoding: bytes, as: UTF8.self)
      }
      return values
    }
    if let own = values(try api.get(.secret, name)) { return (own, false) }
    guard let saved = values(try plan.keySecret.flatMap { try api.get(.secret, plan.namespace.object($0)) }) else {
      let advice = plan.keySecret.map { ". To restore, apply the saved Secret \($0). For a new server, create \(name)" }
      throw BootstrapFailure(
        "this node does not begin an empty cluster, because the Secret \(name) with the bucket's keys is missing"
          + (advice ?? ""),
        cause: "it needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
    }
    return (saved, true)
  }

  /// Creates the Secret with the bucket's credentials from the saved one, because the pod that applies the configuration
  /// does not start without it. Call it only when the node has data: a copy of wrong keys would hide their correction.
  func storeCredentials() throws {
    if plan.settings.snapshots.isEmpty || plan.settings.credentialsSecret.isEmpty { return }
    let saved: StringMap<String>
    do {
      guard case (let values, true) = try credentials() else { return }
      saved = values
    } catch is BootstrapFailure { return }
    var secret = KubernetesObject(.secret, plan.namespace.object(plan.settings.credentialsSecret))
    secret["data"] = .object(JSONObject(saved.map { ("AWS_" + $0.key, .string(Base64.encode(Array($0.value.utf8)))) }))
    try plan.namespace.api.createUnlessPresent(.secret, secret)
  }
}
