internal import ClusterTransport
internal import Consensus
internal import Files
internal import Glibc
internal import JSONText
internal import Primitives
package import RaftStore
internal import StorageAPI

/// A node of a cluster that is not running, for operators who repair the cluster.
package struct StoppedNode: Sendable {
  package struct Failure: Error, CustomStringConvertible, Sendable {
    package let description: String
    package fileprivate(set) var isDamage = false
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
    do throws(StoreError) {
      state =
        if Self.isRunning(folder) {
          try DataFolderState(inUse: folder, members: Self.members(ofRunning: folder))
        } else {
          try DataFolderState(folder: folder)
        }
    } catch {
      var failure = Failure("\(folder): \(error)")
      if case .damaged = error { failure.isDamage = true }
      throw failure
    }
    let known = state.members?.members ?? []
    members = known.map { Member(name: $0.name, address: $0.address) }
    var identity: NodeIdentity?
    // Reading it would create a missing one.
    if Self.hasIdentity(folder) { identity = try? NodeIdentity(folder: folder + "/raft", random: .system) }
    name = known.first { $0.id == identity?.id }?.name
  }

  /// A server notes its members a moment after it has joined.
  private static func members(ofRunning folder: String) -> ClusterConfiguration? {
    let end = Deadline(after: .seconds(5))
    while hasIdentity(folder), SelfRepair.notedMembers(in: folder) == nil, !end.hasPassed { usleep(50_000) }
    return SelfRepair.notedMembers(in: folder)
  }

  /// Then its folder can be read, but not changed.
  package static func isRunning(_ folder: String) -> Bool { FolderInspection.isInUse(folder) }

  package static func wasRemoved(_ folder: String) -> Bool { RemovalMarker.exists(in: folder + "/raft") }

  /// The next start replaces the members by these, or only their addresses if the names are the same.
  package func replaceMembers(by members: [Member]) throws(Failure) {
    let list = members.map { member -> JSONValue in
      ["id": .string(member.name), "address": .string(member.address), "non_voter": false]
    }
    let text = JSONText(JSONValue.array(list)).bytes + [UInt8(ascii: "\n")]
    let path = folder + "/raft/peers.json"
    do throws(FileFailure) { try File.write(text, to: path) } catch { throw Failure("\(path): \(error.reason)") }
    Self.copyOwner(of: folder, to: path)
  }

  /// Whether the node has been part of a cluster. This needs none of its data.
  package static func hasIdentity(_ folder: String) -> Bool { File.exists(folder + "/raft/node.pem") }

  /// Moves the data to a folder in the data folder, so that the node joins its cluster as a new one.
  /// - Returns: that folder.
  package static func setDataAside(_ folder: String) throws(Failure) -> String {
    let aside = newAside(in: folder)
    try moveData(of: folder, to: aside)
    return aside
  }

  static func moveData(of folder: String, to aside: String) throws(Failure) {
    try makeFolder(aside, in: folder)
    // The identity goes first. After a crash, it must not vote without its term or its log.
    for name in ["raft", "state", "log", "term"] {
      guard rename(folder + "/" + name, aside + "/" + name) == 0 || errno == ENOENT else {
        throw failure(folder + "/" + name)
      }
    }
  }

  /// Replaces a damaged state database and log by their readable parts.
  /// - Returns: the lines of a report, and whether damaged values are among those that were kept.
  package static func salvage(_ folder: String) throws(Failure) -> (lines: [String], keepsDamagedValues: Bool) {
    // If the damage has hit the list of members, the node would serve alone, beside its cluster.
    if let noted = SelfRepair.notedMembers(in: folder), noted.members.count > 1 {
      throw Failure("\(folder): \(StateSalvage.memberRefusal)")
    }
    let aside = newAside(in: folder)
    try makeFolder(aside, in: folder)
    do {
      let report = try StateSalvage.run(folder: folder, aside: aside)
      let summary = "Kept \(report.kept) values. The old files are in \(aside) now."
      return (report.damage + [summary], report.keepsDamagedValues)
    } catch {
      rmdir(aside)
      throw Failure("\(folder): \(error)")
    }
  }

  private static func newAside(in folder: String) -> String {
    folder + "/old-" + Hex.encode(RandomSource.system.bytes(4))
  }

  private static func makeFolder(_ path: String, in folder: String) throws(Failure) {
    guard mkdir(path, 0o700) == 0 else { throw failure(path) }
    copyOwner(of: folder, to: path)
  }

  /// Operators often run the command as root, and the server as another user.
  package static func copyOwner(of folder: String, to path: String) {
    if let status = File.status(folder) { _ = chown(path, status.st_uid, status.st_gid) }
  }

  private static func failure(_ path: String) -> Failure { Failure("\(path): \(SystemError.text(errno))") }
}
