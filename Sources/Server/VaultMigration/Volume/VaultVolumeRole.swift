internal import Primitives
package import VaultData

/// Which node converts the data of a cluster. Each node has a copy, but only one result can go on.
///
/// The stored members choose that node, because all copies agree on them. The configuration only tells a node which of
/// them it is: nodes that were joined by hand have no setting that names the others.
package enum VaultVolumeRole: Sendable, Equatable {
  case converts
  /// Waits for this node, and joins its cluster.
  case joins(String)
  /// The node cannot tell which member it is, so it waits like the others for the one with this name.
  case unidentified(first: String)

  /// - Parameters:
  ///   - members: the stored ones, in the order that all nodes have.
  ///   - names: what this node may have been called.
  ///   - clusterAddress: this node's, as a URL.
  ///   - firstPod: the first pod of the StatefulSet; nil elsewhere.
  ///   - hostname: the name of this pod.
  package init(
    members: [RaftNodeState.Member], names: [String], clusterAddress: String, firstPod: String?, hostname: String
  ) {
    let asPod = firstPod.map { $0 == hostname ? Self.converts : .joins($0) }
    guard members.count > 1, let first = Self.first(of: members) else {
      self = asPod ?? .converts
      return
    }
    // A `node_id` can be copied from another node, so one name of another member is enough to make this node wait.
    let matching = names.compactMap { name in members.first { $0.name.utf8.elementsEqual(name.utf8) } }
    let named = matching.first { $0 != first } ?? matching.first
    let address = clusterAddress.split(separator: "/").dropFirst().first ?? ""
    let addressed = members.filter { !address.isEmpty && $0.address.utf8.elementsEqual(address.utf8) }
    guard let own = named ?? (addressed.count == 1 ? addressed.first : nil) else {
      self = asPod ?? .unidentified(first: first.name)
      return
    }
    self = own == first ? .converts : .joins(Pod(first.address)?.name ?? first.name)
  }

  /// Among the pods of one StatefulSet it is the lowest, because the others may not start before it is ready.
  private static func first(of members: [RaftNodeState.Member]) -> RaftNodeState.Member? {
    let voters = members.contains(where: \.votes) ? members.filter(\.votes) : members
    let pods = voters.compactMap { Pod($0.address) }
    guard pods.count == voters.count, StringSet(pods.map(\.statefulSet)).count == 1 else { return voters.first }
    return zip(voters, pods).min { $0.1.ordinal < $1.1.ordinal }?.0
  }

  /// An address such as `vault-1.vault-internal:8201`, whose domain is the headless Service of the charts.
  private struct Pod {
    let name: String
    let ordinal: Int
    /// The address without the ordinal.
    let statefulSet: String

    init?(_ address: String) {
      let labels = (address.split(separator: ":").first ?? "").split(separator: ".")
      guard labels.count > 1, labels[1].hasSuffix("-internal"), let dash = labels[0].lastIndex(of: "-"),
        let ordinal = Int(labels[0][dash...].dropFirst())
      else { return nil }
      name = String(labels[0])
      self.ordinal = ordinal
      statefulSet = ([labels[0][..<dash]] + labels.dropFirst()).joined(separator: ".")
    }
  }
}
