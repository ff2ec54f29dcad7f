internal import Cryptography
internal import JSONText
internal import Primitives

/// What is left of earlier clusters, outside the volumes of the running nodes.
package struct EarlierClusters: Sendable, Equatable {
  /// The sorted tags of the clusters that have snapshots in the backup bucket.
  package var snapshots: [String] = []
  /// The sorted names of the persistent data volumes that no node uses.
  package var volumes: [String] = []
  /// The sorted names of the data claims that an installation of another name has left in the namespace.
  package var abandonedClaims: [String] = []
  /// The ID of the cluster that last ran in this installation, as a ConfigMap in another namespace records it.
  package var recordedCluster: String?

  package init() {}

  /// The value of the setting `begin_anew` that lets an empty cluster start in place of exactly these lost ones. A new
  /// cluster leaves other snapshots and volumes, so a value that stays in Git does not work after the next loss.
  package var code: String {
    var all: [JSONValue] = [.strings(snapshots), .strings(volumes), .string(recordedCluster ?? "")]
    if !abandonedClaims.isEmpty { all.append(.strings(abandonedClaims)) }
    return "abandon-" + Hex.encode(HashFunction.sha256.digest(of: JSONText(JSONValue.array(all)).bytes).prefix(4))
  }
}

/// Gives the bootstrapper access to what is left of a lost cluster, so that it can restore or abandon it.
package protocol DisasterRecovery: Sendable {
  /// The configured value of `begin_anew`, with which an operator asks for an empty cluster in place of an earlier one.
  var request: String { get }

  /// Looks for what earlier clusters have left: snapshots, volumes and a ConfigMap with the cluster's ID. Throws if
  /// Kubernetes or the backup bucket does not respond.
  func earlierClusters() throws -> EarlierClusters
  /// Fills the node's empty storage with the newest good snapshot from the bucket.
  func restore() throws
  /// Takes the one-time permission to initialise a cluster, although an earlier cluster has already spent it.
  func takePermissionAgain(_ claim: Claim) throws
}

/// An error during the bootstrap of a cluster. Its summary appears in the seal status, which anybody can read.
package struct BootstrapFailure: Error, Sendable {
  package let summary: String
  package let cause: String

  package init(_ summary: String, cause: String) {
    self.summary = summary
    self.cause = cause
  }
}
