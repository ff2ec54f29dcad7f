internal import ClusterTransport
internal import Consensus
package import Primitives

package struct ClusterNodeSettings: Sendable {
  /// The name that people use (`node_id`).
  package var name: String
  /// The folder for the identity of the node.
  package var folder: String
  /// Where to listen for the other nodes.
  package var endpoints: [(host: String, port: Int)] = [("", 0)]
  /// The node never listens for other nodes, so it cannot begin or join a cluster.
  package var staysAlone = false
  /// URLs for clients and for other nodes.
  package var apiAddress = ""
  package var clusterAddress = ""
  package var hostname = ""
  package var version = ""
  /// How long nodes tolerate silence between them and the leader. Nil for the default.
  package var leaderTimeout: TimeSpan?

  package init(name: String, folder: String) {
    self.name = name
    self.folder = folder
  }

  var replica: ReplicaSettings {
    var replica = ReplicaSettings()
    if let leaderTimeout { replica.leaderTimeout = Milliseconds(clamping: leaderTimeout.nanoseconds / 1_000_000) }
    return replica
  }

  var network: PeerNetwork.Settings {
    var network = PeerNetwork.Settings()
    // A new connection must be there before the followers give up on their leader.
    network.timeout = max(network.timeout, .milliseconds(Int64(clamping: replica.leaderTimeout / 2)))
    return network
  }

  /// Host and port of the cluster address.
  var peerAddress: String {
    let address = ClusterNode.peerAddress(clusterAddress)
    return address.isEmpty ? endpoints.first.map { "\($0.host):\($0.port)" } ?? "" : address
  }
}
