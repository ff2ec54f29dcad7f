internal import Primitives

/// A node that belongs to the cluster.
package struct Member: Sendable, Equatable {
  /// The numbers are part of the format.
  package enum Role: UInt8, Sendable {
    /// Gets the log, but has no vote yet.
    case learner = 0
    case voter = 1
  }

  package var id: NodeID
  /// The name that people use (`node_id`).
  package var name: String
  /// Host and port for other nodes.
  package var address: String
  /// The certificate that the node shows to others, in DER and Base64. Without its entry here, it is worth nothing.
  package var certificate: String
  package var role: Role

  package init(id: NodeID, name: String, address: String, certificate: String = "", role: Role) {
    self.id = id
    self.name = name
    self.address = address
    self.certificate = certificate
    self.role = role
  }

  fileprivate var text: String { "\(name)@\(address)@\(certificate)" }

  /// Nil if the text is malformed. Only names can contain "@".
  fileprivate init?(id: NodeID, text: some BidirectionalCollection<UInt8>, role: Role) {
    let at = UInt8(ascii: "@")
    guard let last = text.lastIndex(of: at), let middle = text[..<last].lastIndex(of: at) else { return nil }
    self.init(
      id: id, name: String(decoding: text[..<middle], as: UTF8.self),
      address: String(decoding: text[text.index(after: middle)..<last], as: UTF8.self),
      certificate: String(decoding: text[text.index(after: last)...], as: UTF8.self), role: role)
  }
}

/// The members of a cluster. A log entry of the kind `configuration` contains them in the format of the raft library:
/// a version (1 byte), the number of members (8), then for each its id (8), a text that ends with a zero byte, and its
/// role (1); zeros up to a multiple of 8. The text is `NAME@HOST:PORT@CERTIFICATE`.
package struct ClusterConfiguration: Sendable, Equatable {
  package var members: [Member]

  private static let version: UInt8 = 1
  private static let memberLimit = 100

  package init(_ members: [Member]) { self.members = members }

  package var voters: [NodeID] { members.filter { $0.role == .voter }.map(\.id) }

  package subscript(id: NodeID) -> Member? { members.first { $0.id == id } }

  /// The next change on the way to having this member. If another node has its name, that one has to leave first.
  package func stepTowards(having member: Member) -> ClusterConfiguration {
    if self[member.id] != nil { return self }
    let others = members.filter { $0.name != member.name }
    return ClusterConfiguration(others.count < members.count ? others : members + [member])
  }

  /// Why these members cannot be a configuration. Nil if they can.
  package var fault: String? {
    if members.isEmpty || members.count > Self.memberLimit { return "a cluster has 1 to \(Self.memberLimit) members" }
    var names = StringSet()
    var ids: Set<NodeID> = []
    for member in members {
      if member.id == 0 || !ids.insert(member.id).inserted { return "the node \(member.name) has no id of its own" }
      if member.name.isEmpty || !names.insert(member.name).inserted { return "two nodes have the name \(member.name)" }
      let withoutName = member.address + member.certificate
      if member.text.utf8.contains(0) || withoutName.utf8.contains(UInt8(ascii: "@")) {
        return "the name or address of the node \(member.name) contains a character that is not allowed"
      }
    }
    return nil
  }

  package var encoded: [UInt8] {
    var bytes = [Self.version]
    bytes.appendField(UInt64(members.count))
    for member in members {
      bytes.appendField(member.id)
      bytes += Array(member.text.utf8) + [0, member.role.rawValue]
    }
    return bytes + [UInt8](repeating: 0, count: (8 - bytes.count % 8) % 8)
  }

  /// Nil if the bytes are malformed, so the library only gets valid ones.
  package init?(encoded: [UInt8]) {
    members = []
    let isComplete = encoded.withUnsafeBytes { bytes -> Bool in
      guard bytes.first == Self.version, let count = bytes.field(UInt64.self, at: 1), count <= Self.memberLimit else {
        return false
      }
      var at = 9
      for _ in 0..<count {
        guard let id = bytes.field(UInt64.self, at: at), let end = bytes[(at + 8)...].firstIndex(of: 0),
          let role = bytes.field(UInt8.self, at: end + 1).flatMap(Member.Role.init),
          let member = Member(id: id, text: bytes[(at + 8)..<end], role: role)
        else { return false }
        members.append(member)
        at = end + 2
      }
      return true
    }
    guard isComplete, fault == nil, self.encoded == encoded else { return nil }
  }
}

/// A state that contains all entries up to a position.
package struct SnapshotPoint: Sendable, Equatable {
  package var position: LogPosition
  /// The members at that position, and the entry that made them.
  package var configuration: ClusterConfiguration
  package var configurationIndex: UInt64

  package init(position: LogPosition, configuration: ClusterConfiguration, configurationIndex: UInt64) {
    self.position = position
    self.configuration = configuration
    self.configurationIndex = configurationIndex
  }
}
