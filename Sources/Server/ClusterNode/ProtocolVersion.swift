import Primitives

/// The version of what the nodes tell each other.
enum ProtocolVersion {
  /// Unlike with `oldest`, a node counts the uses of secrets (`UseRecorder`), and a leader tells a standby whether a
  /// client may restore (`leaderPermits`).
  static let own = 8
  /// Nodes with a lower version are refused.
  ///
  /// A node of this version needs it in `agreed_protocol` and `reported_protocol` of each heartbeat, and in `reads` of
  /// a request to join. It takes a missing field for version 1.
  static let oldest = 7

  /// Why a node with this version is refused, or nil if it is not.
  static func refusal(of version: Int) -> String? {
    version >= oldest
      ? nil
      : "it speaks version \(version) of the cluster's protocol: upgrade all nodes to 0.6.0 first and remove their "
        + "protocol_version, or stop all nodes and upgrade them together"
  }
}
