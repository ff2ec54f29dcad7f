internal import Barrier
internal import Primitives
internal import SecretMemory

/// An unsealed node while another one is the leader. It keeps what it needs to take over.
package final class StandbyState: Sendable {
  package let cluster: ClusterIdentity
  let rootKey: SecretBytes
  /// Has the keys of the last known keyring, which lead to a root key that the leader has replaced.
  let barrier: Barrier
  /// A sealed node can lead for a moment after a start, until it has learnt that another one is unsealed.
  let endOfHandover: Deadline = Deadline(after: .seconds(5))

  init(cluster: ClusterIdentity, rootKey: SecretBytes, barrier: Barrier) {
    self.cluster = cluster
    self.rootKey = rootKey
    self.barrier = barrier
  }
}
