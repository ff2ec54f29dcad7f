internal import Primitives

/// Which node converts the data of a Vault. Each node of a Vault has a copy, but only one result can go on.
package enum VaultVolumeRole: Sendable, Equatable {
  case converts
  /// Waits for this node, and joins its cluster.
  case joins(String)

  /// - Parameters:
  ///   - members: the Vault's nodes, in the order that all of them have.
  ///   - name: this node's name among them.
  ///   - firstPod: the first pod of the StatefulSet; nil elsewhere. The other pods join it.
  ///   - hostname: the name of this pod.
  ///   - hasPeers: the configuration names other nodes.
  package init(members: [String], name: String, firstPod: String?, hostname: String, hasPeers: Bool) {
    if let firstPod {
      self = firstPod == hostname ? .converts : .joins(firstPod)
    } else if hasPeers, members.count > 1, let first = members.first, first != name {
      self = .joins(first)
    } else {
      self = .converts
    }
  }
}
