internal import Primitives
internal import Protobuf
internal import VaultRecords

/// What a Raft node of a Vault has stored about its cluster: the bucket `config` in the file `vault.db`.
package struct RaftNodeState: Sendable, Equatable {
  package struct Member: Sendable, Equatable {
    package var name: String
    /// Host and port of its `cluster_addr`.
    package var address: String
    package var votes: Bool

    package init(name: String, address: String, votes: Bool) {
      self.name = name
      self.address = address
      self.votes = votes
    }
  }

  /// The last entry of the log whose changes are in the file.
  package let term: UInt64
  package let index: UInt64
  /// In the order that all nodes have.
  package let members: [Member]

  /// - Parameter path: the file `vault.db` of a stopped node.
  package init(_ path: String) throws {
    let entries = try BoltFile.entries(path, bucket: "config")
    let position = try ProtobufMessage(try entries.value("latest_indexes") ?? [])
    term = UInt64(bitPattern: position.int(1))
    index = UInt64(bitPattern: position.int(2))
    members = try ProtobufMessage(try entries.value("latest_config") ?? []).messages(2).map {
      Member(name: $0.text(2), address: $0.text(3), votes: $0.int(1) == 0)
    }
  }
}
