internal import ClusterTransport
internal import Consensus
internal import Cryptography
package import EngineAPI
package import JSONText
internal import Kernel
internal import Primitives
package import SecretMemory
internal import StorageAPI

/// The leader's side when a node joins.
extension ClusterNode {
  /// How long a node may take to respond to a challenge.
  private static let validity = TimeSpan.minutes(1)

  package func challenge(_ request: JSONObject, rootKey: SecretBytes) throws(EngineError) -> JSONObject {
    let nonce = try Self.bytes("node_nonce", request)
    return ["nonce": .string(Base64.encode(Self.nonce(for: nonce, at: clock.now(), rootKey)))]
  }

  package func admit(_ request: JSONObject, rootKey: SecretBytes) throws(EngineError) -> JSONObject {
    let nodeNonce = try Self.bytes("node_nonce", request)
    let nonce = try Self.bytes("nonce", request)
    guard let offered = ClusterConfiguration(encoded: try Self.bytes("member", request)), offered.members.count == 1,
      var member = offered.members.first
    else { throw .invalid("the node that joins is not described correctly") }
    let mac = JoinMAC(rootKey: rootKey, member: member, nodeNonce: nodeNonce, leaderNonce: nonce)
    guard isCurrent(nonce, for: nodeNonce, rootKey), JoinMAC.isEqual(try Self.bytes("proof", request), mac.ofNode)
    else { throw EngineError(status: 403, messages: ["the node that joins does not know the root key"]) }
    if let refusal = ProtocolVersion.refusal(of: Int(clamping: request["protocol"]?.int64Value ?? 1)) {
      throw .invalid("the node \"\(member.name)\" cannot join, because \(refusal)")
    }
    member.role = .learner
    if let existing = members.first(where: { $0.name == member.name }), existing.id == identity?.id {
      throw .invalid("the node \"\(member.name)\" has the name of the leader: set another node_id")
    }
    try beginCluster()
    if !members.contains(where: { $0.id == member.id }) {
      try change { () throws(StoreError) in try store.addMember(member) }
      log.info("a node has joined", [("node", member.name), ("address", member.address)])
    }
    let current = ClusterConfiguration(members)
    return [
      "members": .string(Base64.encode(current.encoded)), "proof": .string(Base64.encode(mac.ofLeader(current))),
    ]
  }

  // MARK: Nonces

  /// The leader keeps no list of its nonces, which unauthenticated clients could fill. Instead, a nonce contains its
  /// time, and a code that only the cluster can make.
  private static func nonce(for nodeNonce: [UInt8], at time: Timestamp, _ rootKey: SecretBytes) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.appendField(UInt64(bitPattern: time.nanoseconds))
    let key = HMACKey(HKDF.derive(from: rootKey, info: "coffer: challenge of a node, version 1", count: 32))
    return bytes + key.authenticate(bytes + nodeNonce).prefix(JoinMAC.nonceSize - bytes.count)
  }

  private func isCurrent(_ nonce: [UInt8], for nodeNonce: [UInt8], _ rootKey: SecretBytes) -> Bool {
    guard nonce.count == JoinMAC.nonceSize, let time = nonce.withUnsafeBytes({ $0.field(UInt64.self, at: 0) }) else {
      return false
    }
    let issued = Timestamp(nanoseconds: Int64(bitPattern: time))
    guard JoinMAC.isEqual(nonce, Self.nonce(for: nodeNonce, at: issued, rootKey)) else { return false }
    return clock.now() - issued < Self.validity
  }

  private static func bytes(_ name: String, _ request: JSONObject) throws(EngineError) -> [UInt8] {
    guard let bytes = (request[name]?.stringValue).flatMap({ try? Base64.decode($0) }), !bytes.isEmpty else {
      throw .invalid("\(name) is missing or is not valid base64")
    }
    return bytes
  }
}
