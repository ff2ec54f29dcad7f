internal import CommandFramework
internal import HTTPClientAPI
internal import Kernel
internal import KubernetesClient
internal import Primitives
internal import SelfInitialization
internal import ServerConfiguration

/// The stanza `initialize`, with what the rest of the configuration and the environment add to it.
struct InitializationPlan: Sendable {
  static let refusal = "this server initializes itself, because its configuration has a stanza \"initialize\""

  let settings: InitializationConfiguration
  let ownName: String
  let claimFile: ClaimFile
  let permission: any Permission
  /// Nil if no key is generated.
  let keys: (any SealKeyStore)?
  /// Nil if the node does not look for a lost cluster.
  var recovery: RecoveryPlan?
  let peers: [JoinTarget]
  /// False if the peers are only the pods that a StatefulSet may have. Then they need not respond.
  let peersExist: Bool

  /// - Parameter joinTargets: from `retry_join`, or guessed.
  init(
    _ settings: InitializationConfiguration, recovery: DisasterRecoveryConfiguration? = nil, raft: RaftConfiguration,
    joinTargets: [JoinTarget],
    environment: StringMap<String>, http: any HTTPClient
  ) throws {
    self.settings = settings
    let podName = environment["KUBERNETES_SERVICE_HOST"] == nil ? nil : environment["HOSTNAME"]
    ownName = raft.nodeID ?? podName ?? MachineName.current
    claimFile = ClaimFile(path: raft.path + "/initialization")

    let configured = raft.retryJoin.isEmpty ? [] : joinTargets
    let named = settings.peers.filter { peer in !configured.contains { $0.address == peer } }.map { address in
      // The request is public, and a forged response cannot replace the permission.
      var target = JoinTarget(address: address)
      target.isGuess = true
      target.certificate = configured.first?.certificate ?? ""
      target.key = configured.first?.key
      return target
    }
    peersExist = !(configured + named).isEmpty
    peers = peersExist ? configured + named : joinTargets

    switch settings.permission {
    case .file(let path):
      let file = FilePermission(path: path)
      if file.isInside(raft.path) {
        throw CommandFailure.local("initialize: \(file.name) must be outside the data folder \(raft.path)")
      }
      permission = file
      keys = nil
    case .kubernetes(let configMap):
      let namespace = try OwnNamespace(environment: environment, http: http)
      permission = ConfigMapPermission(namespace.api, namespace.object(configMap))
      keys = settings.generatedKey.map(namespace.secret)
      self.recovery = recovery.map {
        RecoveryPlan(
          settings: $0, namespace: namespace, permission: configMap, keySecret: settings.generatedKey?.secret,
          nodes: (configured + named).count + 1, dataFolder: raft.path, environment: environment)
      }
    }
  }
}
