package import Primitives
package import ServerLogging

/// Allows one initialisation. It is outside the node's volume, so it is still spent after that is lost.
package protocol Permission: Sendable {
  /// For messages: "the ConfigMap coffer/coffer-initialized".
  var name: String { get }
  /// What a person does to allow another initialisation.
  var renewal: String { get }

  func state() throws -> PermissionState
  /// Changes nothing unless the permission is unused. Of several callers, one wins.
  func take(_ claim: Claim) throws
  /// Ends every claim, too.
  func spend() throws
}

/// Where a generated seal key is stored.
package protocol SealKeyStore: Sendable {
  /// For messages: "the Secret coffer/coffer-seal-key".
  var name: String { get }

  func state() throws -> SealKeyState
  /// Changes nothing if there is a key.
  func generate(_ claim: Claim) throws
}

/// The node's side of bootstrapping a cluster.
package protocol BootstrapNode: Sendable {
  /// Also true as soon as the node is joining a cluster.
  func hasData() throws -> Bool
  func claim() throws -> Claim?
  func setClaim(_ claim: Claim?) throws
  /// Throws if an error in the files would make the initialisation fail.
  func checkFiles() throws
  func survey() -> PeerSurvey
  func initialize() throws
}

/// Reads the facts for `BootstrapState`, and carries out its steps.
package struct Bootstrapper: Sendable {
  package struct Role: Sendable {
    let designatedNode: String
    let isDesignated: Bool
    let restores: Bool

    /// - Parameter restores: the server was started with a snapshot.
    package init(ownName: String, designatedNode: String, restores: Bool) {
      self.designatedNode = designatedNode
      isDesignated = ownName == designatedNode
      self.restores = restores
    }
  }

  package enum Progress: Sendable, Equatable {
    /// The node has data, and the permission is spent.
    case done
    /// With the reason and the way out, for operators.
    case waiting(String)
  }

  /// More steps than a bootstrap has. Only a store that forgets what it was told leads to them.
  private static let maxSteps = 16

  private let role: Role
  private let node: any BootstrapNode
  private let permission: any Permission
  private let keys: (any SealKeyStore)?
  private let recovery: (any DisasterRecovery)?
  private let random: RandomSource
  private let log: Logger

  /// - Parameter keys: nil if no key is generated.
  package init(
    _ role: Role, node: any BootstrapNode, permission: any Permission, keys: (any SealKeyStore)?,
    recovery: (any DisasterRecovery)? = nil, random: RandomSource, log: Logger
  ) {
    self.role = role
    self.node = node
    self.permission = permission
    self.keys = keys
    self.recovery = recovery
    self.random = random
    self.log = log
  }

  /// Takes all steps that are possible now. Call it again after an error, and until it is done.
  package func advance() throws -> Progress {
    var peers: PeerSurvey?
    var earlierClusters: EarlierClusters?
    for _ in 0..<Self.maxSteps {
      switch try observe(peers, earlierClusters).next {
      case .findEarlierClusters: earlierClusters = try recovery?.earlierClusters()
      case .restore: try recovery?.restore()
      case .takePermissionAgain(let claim): try recovery?.takePermissionAgain(claim)
      case .survey:
        try node.checkFiles()
        peers = node.survey()
      case .writeClaim: try node.setClaim(Claim(random.uuid()))
      case .generateKey(let claim):
        try keys?.generate(claim)
        log.warn("generated the seal key: save a copy outside this cluster", [("in", keys?.name ?? "")])
      case .takePermission(let claim): try permission.take(claim)
      case .initialize: try node.initialize()
      case .removeClaim: try node.setClaim(nil)
      case .spendPermission:
        try permission.spend()
        log.info("the permission to initialise is spent", [("permission", permission.name)])
      case .wait(let obstacle): return .waiting(advice(obstacle))
      case .done: return .done
      }
    }
    return .waiting("\(permission.name) changes all the time: no other program may manage it")
  }

  private func observe(_ peers: PeerSurvey?, _ earlierClusters: EarlierClusters?) throws -> BootstrapState {
    var facts = BootstrapState(isDesignated: role.isDesignated, restores: role.restores, peers: peers)
    facts.request = recovery?.request
    facts.earlierClusters = earlierClusters
    facts.hasData = try node.hasData()
    facts.claim = try node.claim()
    // The claim goes at once, also while the permission cannot be read.
    if facts.next == .removeClaim { return facts }
    facts.permission = try permission.state()
    if !facts.hasData && peers != nil { facts.key = try keys?.state() }
    return facts
  }

  private func advice(_ obstacle: BootstrapState.Obstacle) -> String {
    let restore = "start the server with -restore=SNAPSHOT and the same seal key (in the chart: server.restore.url)"
    let anew = permission.renewal + (keys.map { ", and delete \($0.name)" } ?? "")
    switch obstacle {
    case .restoring: return "this node is empty, and waits to join the node that restores the snapshot"
    case .notDesignated: return "this node is empty, and waits to join the node \(role.designatedNode)"
    case .peerHasData(let address): return "this node is empty, and waits to join \(address)"
    case .peersSilent(let addresses):
      return "this node does not initialise until these nodes say that they are empty: "
        + addresses.joined(separator: ", ")
    case .permissionSpent:
      return "this node is empty and has no permission to initialise, so it waits to join a node with data. "
        + "If all volumes are lost, \(restore). Only for a new cluster without any data, \(anew)"
    case .claimedByOther:
      return "an initialisation with another volume has taken \(permission.name), so this node waits to join a node "
        + "with data. If there are snapshots, \(restore). Only for a new cluster without any data, \(anew)"
    case .earlierKey:
      return "\(keys?.name ?? "the seal key") is from an earlier cluster, so this node does not begin an empty one. "
        + "To get the data back, \(restore). Only for a new cluster without any data, delete it"
    case .keyLost:
      return "\(keys?.name ?? "the seal key") was deleted during the initialisation, and no second key is generated. "
        + "Put it back, or \(permission.renewal)"
    case .earlierCluster(let earlierClusters):
      return
        "this node does not begin an empty cluster, because \(reason(earlierClusters)). Only to give up the earlier "
        + "data, set begin_anew (in the chart: preset.beginAnew) to \(earlierClusters.code)"
    }
  }

  private func reason(_ earlierClusters: EarlierClusters) -> String {
    if !earlierClusters.volumes.isEmpty {
      return
        "these volumes of an earlier one survive: \(earlierClusters.volumes.joined(separator: ", ")). They can be newer "
        + "than any snapshot. Bind them to their claims again, or delete them to restore a snapshot"
    }
    if !earlierClusters.snapshots.isEmpty {
      return "the bucket has snapshots of an earlier one. To restore the newest, put \(keys?.name ?? "the key") back"
    }
    if !earlierClusters.abandonedClaims.isEmpty {
      return "an installation of another name has left its data in this namespace: "
        + "\(earlierClusters.abandonedClaims.joined(separator: ", ")). To use that data, install with the earlier name "
        + "of the release (in Argo CD: helm.releaseName)"
    }
    return "an earlier one ran here, and there is no snapshot to restore. Put the seal key back, and name the bucket "
      + "(in the chart: preset.snapshots) or a snapshot (server.restore.url)"
  }
}
