internal import Consensus
internal import Files
internal import Glibc
internal import JSONText
internal import Primitives
internal import RaftStore
internal import StorageAPI

/// `peers.json` in the folder `raft` of the data: the way out if most nodes are lost for good, or if all have new
/// addresses. An operator lists the members that are left, and starts each of them with the same file. The first start
/// deletes the file.
struct PeersFile {
  struct Failure: Error, CustomStringConvertible { let description: String }

  private let path: String

  init(folder: String) { path = folder + "/peers.json" }

  func apply(to store: RaftStore, self settings: ClusterNodeSettings) throws {
    guard let text = try read() else { return }
    guard let current = try store.clusterMembers else { return }
    var left: [Consensus.Member] = []
    let peers = try Self.peers(text, path)
    // Then no member is lost, and the nodes still have to agree.
    let isComplete = StringSet(peers.map(\.name)) == StringSet(current.members.map(\.name))
    for peer in peers {
      guard var member = current.members.first(where: { $0.name == peer.name }) else {
        throw Failure(description: "\(path) names the node \"\(peer.name)\", which is not a member of the cluster")
      }
      member.address = peer.name == settings.name ? settings.peerAddress : peer.address
      if !isComplete { member.role = .voter }
      left.append(member)
    }
    guard left.contains(where: { $0.name == settings.name }) else {
      throw Failure(description: "\(path) does not name this node, \"\(settings.name)\"")
    }
    if isComplete {
      try store.replaceAddresses(ClusterConfiguration(left))
    } else {
      try store.replaceMembers(ClusterConfiguration(left))
    }
    unlink(path)
  }

  private func read() throws(Failure) -> [UInt8]? {
    do throws(FileFailure) { return try File.read(path, upTo: 64 << 10) } catch {
      if error.isMissing { return nil }
      throw Failure(description: "\(path): \(error.reason)")
    }
  }

  static func peers(_ text: [UInt8], _ path: String) throws(Failure) -> [(name: String, address: String)] {
    let list = (try? JSONParser.parse(text))?.arrayValue
    let peers = (list ?? []).compactMap { peer -> (name: String, address: String)? in
      guard let name = peer["id"]?.stringValue, let address = peer["address"]?.stringValue else { return nil }
      return (name, address)
    }
    guard let list, !list.isEmpty, peers.count == list.count else {
      throw Failure(description: "\(path) is not a list of members with \"id\" and \"address\"")
    }
    return peers
  }
}
