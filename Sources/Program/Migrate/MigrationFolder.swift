internal import Backups
internal import CommandFramework
internal import EngineAPI
internal import Files
internal import Glibc
internal import Kernel
internal import Primitives
internal import RaftStore
internal import ServerLogging
internal import ServerMetrics
internal import StorageAPI
internal import VaultMigration

/// The folder for the result. Everything is written to a folder beside it, which gets the name at the end.
struct MigrationFolder {
  private let path: String
  private let incomplete: String

  /// Removes what an interrupted migration has left.
  init(_ path: String) throws {
    var path = path
    while path.utf8.count > 1, path.hasSuffix("/") { path.removeLast() }
    self.path = path
    incomplete = path + ".incomplete"
    if Self.isMountPoint(path) {
      throw CommandFailure.local("\(path) is a mount point, which cannot be replaced: choose a new folder inside it")
    }
    if File.exists(path), (try? Folder.names(in: path, followsLink: false))?.isEmpty != true {
      throw CommandFailure.local("\(path) exists and is not empty: choose another folder")
    }
    Folder.removeTree(incomplete)
    guard mkdir(incomplete, 0o700) == 0 else {
      throw CommandFailure.local("Error creating \(incomplete): \(SystemError.text(errno))")
    }
  }

  private static func isMountPoint(_ path: String) -> Bool {
    var folder = stat()
    var parent = stat()
    return stat(path, &folder) == 0 && stat(path + "/..", &parent) == 0 && folder.st_dev != parent.st_dev
  }

  /// The path of a temporary file.
  var scratch: String { incomplete + "/snapshot" }
  private var data: String { incomplete + "/data" }

  func removeLeftovers() { Folder.removeTree(incomplete) }

  /// Converts, reads the result back and gives the folder its name.
  func convert(
    _ migration: VaultMigration, _ keys: VaultKeys, progress: (String) -> Void
  ) throws -> MigrationReport {
    let report = try withNode(keys) { node in
      try migration.run(node, keys: keys.destination, random: .system, progress: progress)
    }
    progress("the check")
    let count = try withNode(keys) { node in try node.importer.readBack(keys.destination) }
    report.count("stored values, read back", count)
    // An empty folder may be there.
    guard rmdir(path) == 0 || errno == ENOENT, rename(data, path) == 0 else {
      throw CommandFailure.local("Error renaming the result to \(path): \(SystemError.text(errno))")
    }
    return report
  }

  private func withNode<R>(_ keys: VaultKeys, _ body: (Node) throws -> R) throws -> R {
    var settings = RaftStoreSettings(folder: data, nodeID: "")
    // A Vault can be configured to store larger values than this program stores by default.
    settings.maxEntrySize = 256 << 20
    let store = try RaftStore.open(settings) { _, _ in }
    defer { store.close() }
    let conversion = ConversionStore(store)
    return try conversion.importing { try body(try MigrationNode.make(conversion, keys.seals)) }
  }
}

/// A node that only converts data: it has no listeners and calls no other system but its seals.
enum MigrationNode {
  static func make(_ store: any PhysicalStore, _ seals: ConfiguredSeals) throws -> Node {
    try Node(
      Composition(
        engineTypes: Parts.engines, auditDeviceTypes: [], seals: seals, store: store,
        backups: SnapshotScheduler.factory(), clock: .system, random: .system,
        log: .silent, metrics: MetricsRegistry()),
      settings: NodeSettings(version: Version.number, buildDate: Version.buildDate, storageType: "raft"))
  }
}

/// Texts for errors of all parts.
enum MigrationFailure {
  static func text(_ error: any Error) -> String {
    (error as? EngineError)?.messages.joined(separator: "; ") ?? "\(error)"
  }
}
