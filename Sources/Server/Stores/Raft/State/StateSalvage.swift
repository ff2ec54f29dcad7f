internal import Consensus
internal import Glibc
internal import Primitives
package import StorageAPI

/// Builds a new state database from the readable records of a damaged one, for a single node without a snapshot.
package enum StateSalvage {
  package struct Report: Sendable {
    package var damage: [String]
    /// The number of values.
    package let kept: Int
    package let keepsDamagedValues: Bool
    fileprivate let position: LogPosition
  }

  package static let memberRefusal: String = "the other nodes of its cluster have the data: use -rejoin"

  /// The checksum of the state can point to one record, but not to several.
  private static let unnamedDamage: String = """
    several keys are lost or damaged, and this command cannot tell which. Damaged values are still in the data, \
    and the server may be unable to unseal. Continue with docs/operate/runbooks.md#values-that-cannot-be-decrypted.
    """

  /// A damaged log is replaced, too. The old files stay in the folder `aside`.
  package static func run(folder: String, aside: String) throws(StoreError) -> Report {
    let lock = try FolderLock(folder: folder)
    defer { withExtendedLifetime(lock) {} }
    // A damaged term has another remedy.
    let election = try ElectionFile(folder: folder, files: LocalFileSystem())
    let incoming = try IncomingState(folder: folder)
    defer { incoming.discard() }
    let result = try StateFile.reading(in: folder + "/state") { file throws(StoreError) in
      try copy(file, to: incoming)
    }
    guard var result else { throw .unavailable("the state database is empty") }
    incoming.close()
    let path = folder + "/state/data.mdb"
    let new = folder + "/incoming/data.mdb"
    // Operators often run the command as root, and the server as another user.
    var owner = stat()
    if stat(path, &owner) == 0 { _ = chown(new, owner.st_uid, owner.st_gid) }
    // The log comes first, because the new state does not tell of an interrupted step.
    if let log = try LogSalvage(folder: folder, after: result.position) {
      try log.replaceLog(aside: aside, owner: owner)
      result.damage.append(log.summary)
    }
    // The last member of a cluster needs a term to start. It cannot have voted for another node.
    if !election.exists {
      let log = try SegmentLog(inspecting: folder + "/log", state: StateExtent(result.position))
      try election.save(ElectionRecord(term: max(log.last.term, result.position.term)))
      _ = chown(election.path, owner.st_uid, owner.st_gid)
    }
    guard link(path, aside + "/data.mdb") == 0, rename(new, path) == 0 else {
      throw StorageFileError(operation: "replacing \(path)", code: errno).storeError
    }
    DamageMark.clear(in: folder)
    return result
  }

  private static func copy(_ file: StateFile, to incoming: IncomingState) throws(StoreError) -> Report {
    var damage: [String] = []
    file.skipDamage = { if damage.count < 100, !damage.contains($0.text) { damage.append($0.text) } }
    let contents = try file.sum()
    guard let header = contents.header else { throw .unavailable("the state database is empty") }
    var changed: [UInt8]?
    var keepsDamagedValues = false
    if let stored = header.checksum, stored != contents.checksum {
      changed = try file.damagedRecord(contents.checksum, insteadOf: stored)
      keepsDamagedValues = changed == nil
      damage.append(changed.map { "the key \(SlicedKeys.name(of: $0)) is lost." } ?? unnamedDamage)
    }
    if let partial = header.extent.partialIndex {
      damage.append(
        "the entries after \(header.extent.position.index), up to \(partial), were written in part."
          + " Those that the log has lost stay incomplete.")
    }
    var changes = Changes()
    var kept = 0
    // The beginning of the keys in each layer of `SlicedKeys`. A link comes before its layer.
    var prefixes: [[UInt8]: [UInt8]] = [[0]: []]
    try file.forEachRecord { record, value throws(StoreError) in
      let layer = Array(record.prefix(record.first == 0 ? 1 : 9))
      guard let prefix = prefixes[layer], let number = value.field(UInt64.self, at: 0), changed != Array(record) else {
        return
      }
      let key = prefix + record.dropFirst(layer.count)
      if record.count - layer.count > SlicedKeys.largestSlice {
        prefixes[[1] + withUnsafeBytes(of: number.bigEndian) { Array($0) }] = Array(key.dropLast())
        return
      }
      if key.elementsEqual(ClusterRecord.key.utf8),
        ClusterConfiguration(encoded: Array(value.dropFirst(8)))?.members.count != 1
      {
        throw .unavailable(memberRefusal)
      }
      changes.copy(key, StoredValue(bytes: Array(value.dropFirst(8)), index: number))
      kept += 1
      if changes.byteCount > 4 << 20 {
        try incoming.add(changes)
        changes = Changes()
      }
    }
    try incoming.add(changes)
    _ = try incoming.finish(at: header.extent.position)
    return Report(damage: damage, kept: kept, keepsDamagedValues: keepsDamagedValues, position: header.extent.position)
  }
}
