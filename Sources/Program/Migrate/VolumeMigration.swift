internal import EngineAPI
internal import Glibc
internal import Kernel
internal import Primitives
internal import RaftStore
internal import SealAPI
internal import SecretMemory
internal import ServerLogging
internal import StorageAPI
internal import VaultData
internal import VaultMigration
internal import VaultRecords

/// Converts the data of a Vault whose volume this server got.
final class VolumeMigration: MigrationSource {
  private let volume: VaultVolume
  private let role: VaultVolumeRole
  private let store: ConversionStore
  private let configuredSeals: @Sendable () throws -> ConfiguredSeals
  private let log: Logger
  let shares: ShareConfiguration

  /// Says in the log what will happen to the data, if this server has none of its own.
  /// - Parameter seals: returns the seals of the server's configuration.
  init(
    _ volume: VaultVolume, role: VaultVolumeRole, store: RaftStore,
    seals: @escaping @Sendable () throws -> ConfiguredSeals, log: Logger
  ) throws {
    self.volume = volume
    self.role = role
    self.store = ConversionStore(store)
    configuredSeals = seals
    self.log = log
    if try SealStore.hasData(in: store) {
      shares = .empty
      return
    }
    let seal = try OpenedVault.seal(of: try volume.entries())
    shares = seal.isShamir ? ShareConfiguration(shares: seal.shares, threshold: seal.threshold) : .empty
    volume.forgetConversion()
    announce()
  }

  var program: String { volume.program.description }
  var location: String { volume.location }
  var exists: Bool { volume.exists }
  var position: String { volume.position.text }

  var refusal: String? {
    let data = "This node has the data of \(program) with several nodes."
    let join = "Unless it finds that node by itself, run here: coffer operator raft join ADDRESS_OF_THAT_NODE"
    switch role {
    case .converts: return nil
    case .joins(let node): return "\(data) \(node) converts it, and this node joins it. \(join)"
    case .unidentified(let first):
      return "\(data) Neither its node_id nor its cluster_addr is that of one of them. \(first) converts the data: "
        + "only if that is this node, set node_id to this name and restart. Otherwise this node joins it. \(join)"
    }
  }

  private func announce() {
    if let refusal {
      return log.warn(
        "found the data of \(program) with several nodes; another node converts it, and this one joins it",
        [("path", location), ("position", position), ("advice", refusal)])
    }
    log.warn(
      "found the data of \(program); it is converted when this server is unsealed "
        + (shares.threshold > 0 ? "with the same unseal keys" : "by the same seal")
        + ". The old data stays for the way back",
      [("path", location), ("position", position), ("unseal_keys", "\(shares.threshold) of \(shares.shares)")])
    if let (needed, free) = missingSpace {
      log.warn("there may not be enough space for the converted data", [("old_bytes", needed), ("free_bytes", free)])
    }
  }

  /// The converted data is about as large as the old data.
  private var missingSpace: (needed: String, free: String)? {
    var file = stat()
    var system = statvfs()
    guard volume.format == .raft, stat(location, &file) == 0, statvfs(volume.folder, &system) == 0 else { return nil }
    let free = UInt64(system.f_bavail) * UInt64(system.f_frsize)
    return free < UInt64(max(0, file.st_size)) ? ("\(file.st_size)", "\(free)") : nil
  }

  // MARK: Conversion

  func cancel() { store.cancel() }

  func convert(with entered: [SecretBytes]) throws {
    do {
      try store.importing { try convert(entered) }
    } catch {
      // The incomplete data does not count, but takes space.
      var leftovers = WriteBatch()
      leftovers.writes.append(.deletePrefix(""))
      _ = try? store.commit(leftovers)
      throw explained(error)
    }
  }

  private func convert(_ entered: [SecretBytes]) throws {
    let lock = try volume.lock()
    defer { withExtendedLifetime(lock) {} }
    let source = VaultSource(entries: try volume.entries())
    let keys = try VaultKeys(source, shares: { _ in entered }, seals: { _, _ in try configuredSeals() })
    let migration = try VaultMigration(keys.vault, engines: Parts.engines)
    if let obstacles = migration.obstacles(flagsOf: "coffer migrate vault -to=NEW_FOLDER OLD_FOLDER, with ") {
      throw MigrationError(obstacles)
    }
    log.info("converting the data of \(program)", [("path", location)])
    for note in migration.neededPrograms { log.warn(note) }
    let report = try migration.run(
      try MigrationNode.make(store, keys.seals), keys: keys.destination, random: .system,
      record: MigrationRecord(position: position, time: WallClock.system.now())
    ) { log.debug("converting", [("part", $0)]) }
    let counts = report.lines.map { "\($0.count) \($0.kind)" }
    log.info("converted the data of \(program)", [("result", counts.joined(separator: ", "))])
    for note in report.notes { log.warn(note) }
  }

  /// Clients get "internal error" for errors of an unknown type. Only those of the storage and of a seal that does not
  /// respond are transient.
  private func explained(_ error: any Error) -> any Error {
    switch error {
    case StoreError.tooLarge: EngineError.invalid("a value of \(program) is too large for this server")
    case StoreError.damaged(let text): EngineError.invalid(text)
    case is StoreError, SealError.unavailable: error
    case let error as EngineError where error.status > 500: error
    default: EngineError.invalid("the data of \(program) was not converted: \(MigrationFailure.text(error))")
    }
  }

  // MARK: The way back

  func isNewer(than position: String) -> Bool {
    VaultPosition(position).map { volume.isNewer(than: $0) } ?? false
  }

  var hasRunAgain: Bool { volume.convertedPosition.map { volume.isNewer(than: $0) } ?? false }

  func markConverted() throws { if volume.convertedPosition == nil { try volume.markConverted() } }

  func delete() throws { try volume.delete() }
}
