internal import ClusterTransport
internal import Consensus
internal import Glibc
internal import JSONText
internal import Primitives
package import RaftStore

/// A node of a cluster that is not running, for operators who repair the cluster.
package struct StoppedNode: Sendable {
  package struct Failure: Error, CustomStringConvertible, Sendable {
    package let description: String
    package init(_ description: String) { self.description = description }
  }

  package struct Member: Sendable, Equatable {
    package let name: String
    package let address: String

    package init(name: String, address: String) {
      self.name = name
      self.address = address
    }
  }

  package let folder: String
  package let state: DataFolderState
  /// Nil if the folder does not say which member this is.
  package let name: String?
  package let members: [Member]

  package init(folder: String) throws(Failure) {
    self.folder = folder
    do { state = try DataFolderState(folder: folder) } catch { throw Failure("\(folder): \(error)") }
    let known = state.members?.members ?? []
    members = known.map { Member(name: $0.name, address: $0.address) }
    let file = folder + "/raft/node.pem"
    var identity: NodeIdentity?
    // Reading it would create a missing one.
    if access(file, F_OK) == 0 { identity = try? NodeIdentity(folder: folder + "/raft", random: .system) }
    name = known.first { $0.id == identity?.id }?.name
  }

  /// The next start replaces the members by these, or only their addresses if the names are the same.
  package func replaceMembers(by members: [Member]) throws(Failure) {
    let list = members.map { member -> JSONValue in
      ["id": .string(member.name), "address": .string(member.address), "non_voter": false]
    }
    let text = JSONText(JSONValue.array(list)).bytes + [UInt8(ascii: "\n")]
    let path = folder + "/raft/peers.json"
    let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw Self.failure(path) }
    defer { close(descriptor) }
    guard write(descriptor, text, text.count) == text.count, fsync(descriptor) == 0 else { throw Self.failure(path) }
    copyOwner(to: path)
  }

  /// Moves the data to a folder in the data folder, so that the node joins its cluster as a new one.
  /// - Returns: that folder.
  package func setDataAside() throws(Failure) -> String {
    let aside = folder + "/old-" + Hex.encode(RandomSource.system.bytes(4))
    guard mkdir(aside, 0o700) == 0 else { throw Self.failure(aside) }
    copyOwner(to: aside)
    for name in ["log", "state", "term", "raft"] {
      guard rename(folder + "/" + name, aside + "/" + name) == 0 || errno == ENOENT else {
        throw Self.failure(folder + "/" + name)
      }
    }
    return aside
  }

  /// Operators often run the command as root, and the server as another user.
  private func copyOwner(to path: String) {
    var status = stat()
    if stat(folder, &status) == 0 { _ = chown(path, status.st_uid, status.st_gid) }
  }

  private static func failure(_ path: String) -> Failure {
    Failure("\(path): \(String(cString: strerror(errno)))")
  }
}
