internal import Primitives

/// A random name for one attempt to bootstrap a cluster. It is first stored in the node's volume, and then in the
/// permission and beside a generated key. So a node recognises its own work after a crash, and only with that volume.
package struct Claim: Sendable, Equatable {
  package let text: String

  package init(_ text: String) { self.text = text }

  package static func == (a: Claim, b: Claim) -> Bool { a.text == b.text }
}

package enum PermissionState: Sendable, Equatable {
  case unused
  /// A node has taken it, and may not have finished.
  case claimed(Claim)
  case spent
}

package enum SealKeyState: Sendable, Equatable {
  case absent
  /// With the claim of the node that generated it, if one did.
  case present(Claim?)
}

/// What the other nodes say about their storage.
package enum PeerSurvey: Sendable, Equatable {
  case allEmpty
  case hasData(address: String)
  case silent(addresses: [String])
}

/// Decides what a node does next so that its cluster is bootstrapped exactly once.
///
/// All facts are durable, and are read again after each step. So a start after a crash is not a special case.
struct BootstrapState: Equatable {
  enum Step: Equatable {
    /// Find out what the other nodes have, and whether the files are valid.
    case survey
    case findEarlierClusters
    case restore
    case writeClaim
    case generateKey(Claim)
    case takePermission(Claim)
    case takePermissionAgain(Claim)
    case initialize
    case removeClaim
    case spendPermission
    case wait(Obstacle)
    case done
  }

  enum Obstacle: Equatable {
    /// The server was started to restore a snapshot.
    case restoring
    case notDesignated
    /// The cluster exists or has existed.
    case permissionSpent
    /// A node with another volume has begun, and no node has seen data.
    case claimedByOther
    case peerHasData(String)
    case peersSilent([String])
    /// The key was put back from an earlier cluster. Its owner wants that cluster's data, not an empty one.
    case earlierKey
    /// The generated key was deleted after the permission was taken.
    case keyLost
    /// Something is left of an earlier cluster, and this node cannot restore it.
    case earlierCluster(EarlierClusters)
  }

  var isDesignated: Bool
  var restores: Bool
  var hasData = false
  /// The one in this node's volume.
  var claim: Claim?
  var permission = PermissionState.unused
  /// Nil if this node does not generate the key.
  var key: SealKeyState?
  /// Nil before the survey.
  var peers: PeerSurvey?
  /// The value of `begin_anew`. Nil if the node does not look for earlier clusters.
  var request: String?
  /// Nil before the node has looked.
  var earlierClusters: EarlierClusters?

  var next: Step {
    if hasData {
      if claim != nil { return .removeClaim }
      return permission == .spent ? .done : .spendPermission
    }
    if restores { return .wait(.restoring) }
    if permission == .spent, request == nil { return .wait(.permissionSpent) }
    guard isDesignated else { return .wait(.notDesignated) }
    if case .claimed(let owner) = permission, owner != claim, request == nil { return .wait(.claimedByOther) }
    switch peers {
    case nil: return .survey
    case .hasData(let address): return .wait(.peerHasData(address))
    case .silent(let addresses): return .wait(.peersSilent(addresses))
    case .allEmpty: return request == nil ? nextOfDesignatedNode : nextAfterALoss
    }
  }

  private var hasEarlierKey: Bool {
    if case .present(let maker) = key { maker == nil || maker != claim } else { false }
  }

  /// Data that has survived outranks a new cluster, and a volume outranks a snapshot.
  private var nextAfterALoss: Step {
    if let claim, permission == .claimed(claim) { return key == .absent ? .wait(.keyLost) : .initialize }
    guard let earlierClusters else { return .findEarlierClusters }
    let isFirst = earlierClusters == EarlierClusters() && permission == .unused && !hasEarlierKey
    guard isFirst || request == earlierClusters.code else {
      let canRestore = earlierClusters.volumes.isEmpty && !earlierClusters.snapshots.isEmpty && key != .absent
      return canRestore ? .restore : .wait(.earlierCluster(earlierClusters))
    }
    guard let claim else { return .writeClaim }
    if key == .absent { return .generateKey(claim) }
    return permission == .unused ? .takePermission(claim) : .takePermissionAgain(claim)
  }

  private var nextOfDesignatedNode: Step {
    if hasEarlierKey { return .wait(.earlierKey) }
    guard let claim else { return .writeClaim }
    if permission == .unused { return key == .absent ? .generateKey(claim) : .takePermission(claim) }
    return key == .absent ? .wait(.keyLost) : .initialize
  }
}
