internal import Cryptography
internal import JSONText
internal import Primitives

/// What is left of earlier clusters, outside the volumes of the running nodes.
package struct EarlierClusters: Sendable, Equatable {
  /// The clusters with snapshots in the bucket, sorted.
  package var snapshots: [String] = []
  /// Data volumes that no node uses, sorted.
  package var volumes: [String] = []
  /// The ID of the cluster that ran here last.
  package var recordedCluster: String?

  package init() {}

  /// The value of `begin_anew` that abandons exactly these remains. A new cluster leaves others, so a value that stays
  /// in Git does not work after the next loss.
  package var code: String {
    let all: JSONValue = [.strings(snapshots), .strings(volumes), .string(recordedCluster ?? "")]
    return "abandon-" + Hex.encode(HashFunction.sha256.digest(of: JSONText(all).bytes).prefix(4))
  }
}

/// The founder's access to what is left of a lost cluster.
package protocol DisasterRecovery: Sendable {
  /// The value of `begin_anew`.
  var request: String { get }

  /// Throws if something does not answer.
  func earlierClusters() throws -> EarlierClusters
  /// Fills the storage with the newest good snapshot.
  func restore() throws
  /// Takes a permission that an earlier cluster has spent.
  func takePermissionAgain(_ claim: Claim) throws
}

/// An error whose summary is for the seal status, which anybody can read.
package struct BootstrapFailure: Error, Sendable {
  package let summary: String
  package let cause: String

  package init(_ summary: String, cause: String) {
    self.summary = summary
    self.cause = cause
  }
}
