package import EngineAPI
package import JSONText
package import Primitives
package import SecretMemory
package import ServerProblems
package import StorageAPI

/// The cluster that replicates the node's storage, as the node sees it.
package protocol ClusterControl: AnyObject, Sendable {
  /// True if this node may process requests: it has no other nodes, or it is the leader and has all earlier changes.
  var isLeading: Bool { get }
  var hasOtherNodes: Bool { get }
  var status: ClusterView { get }
  /// Another node has removed this one. Its data must be deleted before it can join again.
  var isRemoved: Bool { get }
  /// The problems of this node's storage and of its part in the cluster. It never waits.
  var problems: [ServerProblem] { get }
  /// What the clocks of the other voters show now, as far as they are in contact. Nil if there are no other voters.
  var peerClocks: [Timestamp]? { get }

  /// Returns when reads see every change that any node acknowledged before this call.
  func confirmReads() throws(StoreError)

  /// The same as `confirmReads` on a node that is not the leader. Throws if the leader does not respond.
  func confirmStandbyReads() throws(StoreError)
  /// The last change that reads on this node can see.
  var appliedIndex: CommitIndex { get }

  /// Only an unsealed node can become the leader.
  func setUnsealed(_ isUnsealed: Bool)
  /// Makes this node the leader while it is still sealed, because only the leader can store another seal.
  func leadSealed() throws(EngineError)
  /// Lets the running calls of plugins finish, and then another node lead. Returns when that has happened.
  func stepDown() throws(EngineError)
  /// Does nothing if there is no such node.
  func remove(_ name: String) throws(EngineError)

  // MARK: Files of this node

  /// A small file that is not replicated. Nil if there is none.
  func localFile(_ name: String) -> [UInt8]?
  /// - Parameter content: nil to delete the file.
  func writeLocalFile(_ name: String, _ content: [UInt8]?) throws(StoreError)

  // MARK: Joining

  /// The seal configuration of the cluster that this node is joining. It needs that cluster's root key to go on.
  var sealConfigurationOfJoinedCluster: [UInt8]? { get }
  /// Asks a node of a cluster for its seal configuration.
  func join(_ target: JoinTarget) throws(EngineError)
  /// Keeps trying until a node of the cluster responds.
  func joinLater(_ target: JoinTarget)
  /// The address of another configured node that says that it is initialised. Nil if none says so.
  func initializedPeer() -> String?
  /// Takes part in the cluster, which may mean to join it first. Returns when the node has its data.
  func enter(rootKey: SecretBytes) throws(EngineError)

  /// Responds to the two calls of a node that joins.
  func challenge(_ request: JSONObject, rootKey: SecretBytes) throws(EngineError) -> JSONObject
  func admit(_ request: JSONObject, rootKey: SecretBytes) throws(EngineError) -> JSONObject

  // MARK: Rate limits

  /// Has the leader count a request that this standby serves. Nil if it exceeds the quota, or if there is no response.
  func admitOnLeader(quota: String, client: String) -> RateLimit.Decision?

  // MARK: Uses of secrets

  /// - Returns: whether the leader has stored the batch. See `UseRecorder`.
  func sendUsesToLeader(_ batch: [UInt8]) -> Bool
  /// On the leader: has each other node send its uses now.
  /// - Returns: whether all of them are stored.
  func collectUses() -> Bool
}

extension ClusterControl {
  package var peerClocks: [Timestamp]? { nil }
}

/// A node of the cluster to join, and how to recognise it.
package struct JoinTarget: Sendable, Equatable {
  package var address: String
  package var serverName = ""
  /// PEM certificates, or empty for the system's store.
  package var authorities = ""
  /// PEM.
  package var certificate = ""
  package var key: SecretBytes?
  /// There may be no such node. Its certificate needs no authority, because both sides verify that the other knows the
  /// root key.
  package var isGuess = false

  package init(address: String) { self.address = address.withoutTrailingSlash }
}

extension EngineError {
  /// No node at the target's address lets this one join.
  package static let challengeFailed = EngineError(
    status: 500, messages: ["failed to join raft cluster: failed to get raft challenge"])
}

/// What a node knows about its cluster at one moment.
package struct ClusterView: Sendable {
  package struct Member: Sendable {
    package var name: String
    /// Host and port for other nodes.
    package var address: String
    package var isLeader = false
    package var isVoter = true
    /// What the node last reported. Nil if this node has heard nothing from it.
    package var report: Report?

    package init(name: String, address: String) {
      self.name = name
      self.address = address
    }
  }

  /// What a node tells the leader about itself twice a second.
  package struct Report: Sendable {
    package var hostname = ""
    package var version = ""
    package var apiAddress = ""
    package var clusterAddress = ""
    package var isSealed = false
    package var term: UInt64 = 0
    package var lastIndex: UInt64 = 0
    /// Nil for the node itself.
    package var received: Timestamp?
    /// When the node began to report without a gap.
    package var since = Timestamp(nanoseconds: 0)
    package var clockSkew = TimeSpan.zero
    /// How long the leader took to respond to the report before this one.
    package var duration = TimeSpan.zero
    /// The newest version of the protocol between the nodes that this one knows.
    package var protocolVersion = 1
    /// Why the leader does not work with this node.
    package var refusal: String?
    package var problems: [ServerProblem] = []

    package init() {}

    var hasFailure: Bool { refusal != nil || problems.contains(where: \.kind.makesUnhealthy) }
  }

  /// A standby's contact to the leader.
  package struct Contact: Sendable {
    package var apiAddress = ""
    package var clusterAddress = ""
    package var age = TimeSpan.zero
    package var clockSkew = TimeSpan.zero
    package var duration = TimeSpan.zero
    package var isHealthy = false
    /// Those of the whole cluster, as the leader has found them.
    package var sharedProblems: [ProblemKind] = []

    package init() {}
  }

  /// Only the leader has reports of the other members.
  package var members: [Member] = []
  /// Nil on the leader, and while there is no leader.
  package var leader: Contact?
  /// Since its start, this node has neither led nor had contact with a leader that knows its present address.
  package var awaitsFirstLeader: Bool = false

  package init() {}

  /// On the leader: whether another node is ready to take over.
  var hasSuccessor: Bool { members.contains { !$0.isLeader && $0.isVoter && $0.report?.isSealed == false } }
}
