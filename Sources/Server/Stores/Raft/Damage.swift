internal import Files
internal import Glibc
internal import Primitives
internal import StorageAPI

/// What operators are told about damaged data.
enum DamageAdvice {
  /// A file in the data folder that names the last good snapshot. The stored status of the schedules is of no use,
  /// because a damaged node cannot read it.
  static let snapshotNote = "last-snapshot"

  static func text(_ damage: String, folder: String) -> String {
    let advice =
      " Check the disk. In a cluster, `coffer operator recover -rejoin` gets the data from the other nodes. On a single"
      + " node, restore the newest snapshot into an empty folder; without one, `coffer operator recover -salvage` keeps what is readable."
    guard let snapshot = try? File.read(folder + "/" + snapshotNote, upTo: 256 << 10) else { return damage + advice }
    return damage + advice + " The last scheduled snapshot is \(String(decoding: snapshot, as: UTF8.self))."
      + " Give its folder to -restore, and not this file, because `follow_changes` saves newer snapshots there."
  }
}

/// A file that tells the next start what a running server has found.
enum DamageMark: String, CaseIterable {
  /// The start checks the whole state, however long it takes.
  case suspect
  /// The state is intact in itself, but differs from that of the other nodes.
  case differs

  func path(in folder: String) -> String { folder + "/state/" + rawValue }
  func exists(in folder: String) -> Bool { File.exists(path(in: folder)) }
  func set(in folder: String) { try? File.replace(path(in: folder), with: []) }
  static func clear(in folder: String) { for mark in allCases { unlink(mark.path(in: folder)) } }

  static let difference = "the data of this node differs from that of the other nodes, which agree."

  static func checkDifference(in folder: String) throws(StoreError) {
    guard differs.exists(in: folder) else { return }
    throw .damaged("\(difference) To use it nevertheless, delete \(differs.path(in: folder)).")
  }
}
