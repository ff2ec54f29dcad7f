internal import CommandFramework
internal import ExternalSecrets
internal import HTTPClientAPI
internal import Handover
internal import InjectedWorkloads
internal import InjectorServer
internal import JSONText
internal import KubernetesClient
internal import KubernetesCommands
internal import KubernetesOperator
internal import Primitives
internal import ProbeEndpoints
internal import Reconciliation
internal import ResourceDefinitions
internal import SecretMemory
internal import ServerLogging
internal import ServerMetrics
internal import VaultSecrets
internal import WorkloadStatus

/// Runs the operator until a signal ends it. Of several replicas, the leader works and the others wait.
struct OperatorProcess {
  struct Settings: Sendable {
    /// The ServiceAccount of stores that name none, in the operator's own namespace.
    var account: ObjectName
    var addresses: [String]
    /// Empty for the whole cluster.
    var namespaces: [String]
    /// Empty for both.
    var families: [ResourceFamily]
    var installsDefinitions: Bool
    var createsNamespace: Bool
    var excludesRaw: Bool
    /// Whether to look after workloads whose pods have agents.
    var servesInjectedWorkloads: Bool
    /// Whether to evict pods that started without their agent.
    var replacesMissingAgents: Bool
    /// In the server, for agents that name none.
    var agentNamespace: String = ""
    var metricsAddress: String
    /// Names this replica.
    var instance: String
    var tenants = TenantOptions()
    var defaultServer = DefaultServer()
    /// A second address, without the metrics.
    var probeAddress = ""
    /// The name of the lease that the leader holds.
    var lease = OperatorLease.name
    /// Whether to leave resources to the original operators while they run.
    var noticesOtherOperators = true
    /// Whether tokens with leases are kept in Secrets for the next leader.
    var keepsTokens = true
  }

  private static let digestKey = "vso-cc-storage-hmac-key"

  let client: APIServerClient
  /// For servers.
  let http: any HTTPClient
  let settings: Settings
  let log: LogSink
  private let others: OtherOperators
  private let metrics: MetricsRegistry

  init(client: APIServerClient, http: any HTTPClient, settings: Settings, log: LogSink) {
    self.client = client
    self.http = http
    self.settings = settings
    self.log = log
    let metrics = MetricsRegistry()
    self.metrics = metrics
    others = OtherOperators(needsRight: settings.families.isEmpty, log: log.logger("operator"), metrics: metrics)
  }

  func run() throws {
    // Before any thread starts, because threads inherit the blocked signals.
    let signals = Signals()
    ProcessMemory.limitArenas()
    ProcessMemory.forbidDumps()
    let log = log.logger("operator")
    if settings.createsNamespace { try createAccount() }
    let families = settings.families.isEmpty ? ResourceFamily.allCases : settings.families
    if settings.installsDefinitions {
      try installDefinitions(client, for: families, report: { log.info($0) })
    }
    let instance = "\(settings.instance)-\(RandomSource.system.base62(8))"
    let lease = ObjectName(namespace: settings.account.namespace, name: settings.lease)
    let election = LeaderElection(
      client, lease: lease, identity: instance,
      annotations: OperatorLease.annotations(namespaces: settings.namespaces, families: families))
    let work = LeaderWork {
      try leaderWork(limitedBy: election, instance: instance)
    } failed: {
      log.error("the operator stopped: \($0)")
    }
    if settings.noticesOtherOperators && settings.namespaces.isEmpty {
      let events = recorder(client, instance: instance)
      try others.start(client, families) { family, message in
        work.reconsider(group: family.group)
        if let message {
          events.record(.normal, reason: "OtherOperator", message, about: KubernetesObject(.lease, lease))
        }
      }
    } else if settings.noticesOtherOperators {
      let names = families.map(\.operatorName).joined(separator: " or ")
      log.warn("with -namespace, other operators are not noticed; make sure that no \(names) serves these namespaces")
    }
    defer { others.stop() }
    let sidecars = try startSidecarMonitor(limitedBy: election, instance: instance)
    let endpoints = try ProbeEndpoints(address: settings.metricsAddress, metrics: metrics) { work.isReady }
    let probes = try ProbeEndpoints(address: settings.probeAddress, metrics: nil) { work.isReady }
    try election.start {
      log.warn("leader election: \($0)")
    } changed: { isLeader in
      log.info(isLeader ? "this replica is the leader" : "this replica is no longer the leader")
      sidecars?.setActive(isLeader)
      if isLeader { work.start() } else { work.stop() }
    }
    while case .reload = signals.next() {}
    log.info("stopping")
    election.stop()
    endpoints.stop()
    probes.stop()
  }

  /// Outside of a pod, nobody has created the operator's namespace and ServiceAccount. Stores that name no account log
  /// in with this one.
  private func createAccount() throws {
    let account = settings.account
    let objects: [(ResourceType, KubernetesObject)] = [
      (.namespace, KubernetesObject(.namespace, ObjectName(name: account.namespace))),
      (.serviceAccount, KubernetesObject(.serviceAccount, account)),
    ]
    for (type, object) in objects {
      do throws(KubernetesError) { _ = try client.create(type, object) } catch {
        if !error.isAlreadyExists && error.status != 403 { throw error }
      }
    }
  }

  private func recorder(_ api: APIServerClient, instance: String) -> EventRecorder {
    let log = log.logger("operator")
    return EventRecorder(api, instance: instance) { log.debug("an Event was not recorded: \($0)") }
  }

  // MARK: The leader's work

  private func startSidecarMonitor(limitedBy election: LeaderElection, instance: String) throws -> SidecarMonitor? {
    guard settings.servesInjectedWorkloads else { return nil }
    let api = client.limited(by: { election.timeLeft() })
    let monitor = SidecarMonitor(
      MissingSidecars(api, replacement: settings.replacesMissingAgents ? api : nil), namespaces: settings.namespaces,
      events: recorder(api, instance: instance), log: log.logger("operator"), metrics: metrics)
    try monitor.start()
    return monitor
  }

  private func leaderWork(limitedBy election: LeaderElection, instance: String) throws -> LeaderWork.Work {
    let api = client.limited(by: { election.timeLeft() })
    let log = log.logger("operator")
    var secrets = VaultSecretsSettings(
      operatorNamespace: settings.account.namespace, digestKey: try digestKey(api))
    secrets.excludesRaw = settings.excludesRaw
    secrets.defaultAddress = settings.defaultServer.address
    secrets.defaultAuthoritySecret = settings.defaultServer.authoritySecret
    let tenants = settings.tenants
    let addresses = AddressPolicy(
      settings.addresses, allowed: tenants.allowed, mounts: tenants.mounts, isStrict: tenants.isStrict)
    var options = OperatorRuntime.Settings(addresses: addresses, account: settings.account)
    options.keepsTokens = settings.keepsTokens
    let setup = OperatorSetup(
      namespace: settings.account.namespace, responsibility: Responsibility { [others] in others.state(of: $0) }
    ) { [secrets] in reconcilers(secrets, $0) }
    let runtime = OperatorRuntime(
      api: api, watches: api, http: http, events: RecordedEvents(recorder: recorder(api, instance: instance)),
      reconcilers: setup.exclusiveReconcilers, scopes: scopes, settings: options, log: log, metrics: metrics)
    guard settings.noticesOtherOperators else { return (runtime, runtime.run) }
    let responder = HandoverResponder(api, runtime, setup) { log.warn($0) }
    return (runtime, { try responder.responding(api, while: runtime.run) })
  }

  private func serves(_ family: ResourceFamily) -> Bool {
    settings.families.isEmpty || settings.families.contains(family)
  }

  private func reconcilers(_ secrets: VaultSecretsSettings, _ responsibility: Responsibility) -> [any Reconciler] {
    var reconcilers: [any Reconciler] = []
    if serves(.vso) {
      reconcilers += [
        ConnectionReconciler(secrets), AuthReconciler(secrets), TransformationReconciler(),
        StaticSecretReconciler(secrets), DynamicSecretReconciler(secrets), PKISecretReconciler(secrets),
      ]
    }
    if serves(.eso) {
      let identity = OwnIdentity(account: settings.account, namespaces: settings.tenants.identityNamespaces)
      var selection = StoreSelection(identity: identity) { responsibility.original(.eso).isPresent }
      selection.ownServer = OwnServer(
        address: secrets.defaultAddress,
        authority: ObjectName(namespace: settings.account.namespace, name: secrets.defaultAuthoritySecret))
      reconcilers += ExternalSecretsResources.reconcilers(
        selection, key: secrets.digestKey, isClusterWide: settings.namespaces.isEmpty)
    }
    if settings.servesInjectedWorkloads {
      let address = settings.addresses.first.flatMap { $0 == "*" ? nil : $0 }
      reconcilers += WorkloadReconciler.types.map {
        WorkloadReconciler($0, secrets, address: address, defaultNamespace: settings.agentNamespace)
      }
    }
    return reconcilers
  }

  private var scopes: [WatchScope] {
    // Shared connections and logins are in the operator's own namespace.
    let namespaces =
      settings.namespaces.isEmpty
      ? [nil] : Array(StringSet(settings.namespaces + [settings.account.namespace])).map { $0 }
    return namespaces.flatMap { namespace in
      var scopes = [WatchScope(.serviceAccount, namespace: namespace, onlyMetadata: true)]
      if serves(.vso) {
        scopes += ResourceKind.types(.watched, of: .vso).map { WatchScope($0, namespace: namespace) }
        scopes.append(
          WatchScope(.secret, namespace: namespace, selector: OwnerLabels.selector, onlyMetadata: true))
      }
      if settings.servesInjectedWorkloads {
        scopes += WorkloadReconciler.types.map { WatchScope($0, namespace: namespace) }
      }
      if serves(.eso) { scopes += ExternalSecretsResources.scopes(namespace: namespace) }
      return scopes
    }
  }

  /// The key of digests in the status of resources. All leaders use the same one, or they would restart workloads.
  private func digestKey(_ api: any KubernetesAPI) throws -> ContentDigestKey {
    let name = ObjectName(namespace: settings.account.namespace, name: Self.digestKey)
    for _ in 0..<3 {
      if let text = try api.get(.secret, name)?["data"]?["key"]?.stringValue, let key = try? Base64.decode(text) {
        return ContentDigestKey(SecretBytes(copying: key))
      }
      var secret = KubernetesObject(.secret, name)
      secret["data"] = ["key": .string(Base64.encode(RandomSource.system.bytes(16)))]
      secret["immutable"] = true
      do throws(KubernetesError) { _ = try api.create(.secret, secret) } catch {
        if !error.isAlreadyExists { throw error }
      }
    }
    throw KubernetesError(status: 0, "the Secret \(name) has no key")
  }
}

private struct RecordedEvents: EventSink {
  let recorder: EventRecorder

  func record(_ event: ObjectEvent, for object: KubernetesObject) {
    recorder.record(event.isWarning ? .warning : .normal, reason: event.reason, event.message, about: object)
  }
}
