package import Consensus
internal import Cryptography
internal import Primitives
package import SecretMemory

/// Verifies both ways that a new node and the leader know the same root key, before the leader adds the node and the
/// node trusts the list of members. Each side chooses a nonce, so old MACs are worth nothing, and the MACs cover
/// everything that was agreed on.
package struct JoinMAC: Sendable {
  package static let nonceSize = 32

  private let key: HMACKey
  private let transcript: [UInt8]

  /// - Parameters:
  ///   - member: the new node, as the leader is asked to add it.
  ///   - nodeNonce: from the new node.
  ///   - leaderNonce: from the leader.
  package init(rootKey: SecretBytes, member: Member, nodeNonce: [UInt8], leaderNonce: [UInt8]) {
    key = HMACKey(HKDF.derive(from: rootKey, info: "coffer: join a cluster, version 1", count: 32))
    let encoded = ClusterConfiguration([member]).encoded
    transcript = Self.parts([nodeNonce, leaderNonce, encoded])
  }

  /// What the new node sends.
  package var ofNode: [UInt8] { key.authenticate(Self.parts([Array("node".utf8), transcript])) }

  /// The MAC that the leader sends in its response, together with the members.
  package func ofLeader(_ members: ClusterConfiguration) -> [UInt8] {
    key.authenticate(Self.parts([Array("leader".utf8), transcript, members.encoded]))
  }

  package static func isEqual(_ a: [UInt8], _ b: [UInt8]) -> Bool {
    a.withUnsafeBytes { a in b.withUnsafeBytes { constantTimeEqual(a, $0) } }
  }

  /// With their lengths, so that no two lists give the same bytes.
  private static func parts(_ parts: [[UInt8]]) -> [UInt8] {
    var bytes: [UInt8] = []
    for part in parts {
      bytes.appendField(UInt64(part.count))
      bytes += part
    }
    return bytes
  }
}
