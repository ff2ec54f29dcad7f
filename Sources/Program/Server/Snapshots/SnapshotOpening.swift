internal import Backups
internal import CommandFramework
internal import Kernel
internal import Primitives
internal import SecretMemory
internal import ServerConfiguration
internal import SnapshotStorageAPI
internal import SystemEngine

/// Finds the snapshot that a command's first argument names, and the keys that open it.
struct SnapshotOpening {
  static let keyFile: Flag<String> = Flag("key-file", "The key of the static seal, or the manifest of its Secret.")
  static let config: Flag<[String]> = Flag(
    "config", "The server's configuration, which has its seals. Repeatable.")
  static let flags: [any AnyFlag] = [
    keyFile, config, SnapshotTime.flag, SnapshotSource.region, SnapshotSource.endpoint,
  ]

  let key: SealKeyFile?
  let source: SnapshotSource
  private let call: Invocation

  init(_ call: Invocation) throws(CommandFailure) {
    if call.isSet(Self.keyFile), call.isSet(Self.config) { throw .local("Use either -key-file or -config") }
    let until = try SnapshotTime.of(SnapshotTime.flag, call)
    ProcessMemory.forbidDumps()
    self.call = call
    let key = call.isSet(Self.keyFile) ? try SealKeyFile(path: call[Self.keyFile], call.environment) : nil
    self.key = key
    source = SnapshotSource(
      url: call.environment.expanded(call.argument(0)),
      storages: SnapshotStorages(
        environment: call.environment.variables.merging(key?.variables ?? [:]) { _, saved in saved },
        http: call.environment.http), region: call[SnapshotSource.region], endpoint: call[SnapshotSource.endpoint],
      until: until)
  }

  /// Turns the errors of `body` into a failure of the command.
  func reporting(_ body: () throws -> Void) throws(CommandFailure) {
    do { try body() } catch let failure as CommandFailure { throw failure } catch {
      throw .remote("Error opening \(source.shown): \(error)")
    }
  }

  /// - Parameter skipped: is called for each bad file of a folder that is passed over.
  func choose(skipped: (String) -> Void) throws -> SnapshotSource.Choice {
    guard let folder = try source.folder() else {
      let file = try source.copy(to: nil)
      let keys = try keys { try SnapshotHead(file.read) }
      return SnapshotSource.Choice(snapshot: try VerifiedSnapshot(file, keys: keys, needsKey: true), url: source.shown)
    }
    let keys = try keys {
      let survey = try SnapshotFolder(folder).survey(SnapshotKeys(seals: SealParts.shamir), until: source.until) {
        _, _ in
      }
      for file in survey.candidates {
        do { return try SnapshotHead { try folder.read(file.name, receive: $0) } } catch is DamagedSnapshot {}
      }
      throw SnapshotStorageError("all snapshots are damaged")
    }
    let choice = try source.newest(in: folder, keys: keys, needsKey: true, spool: nil, skipped: skipped)
    for note in choice.notes { call.warn(note) }
    return choice
  }

  // MARK: Keys

  private func keys(head: () throws -> SnapshotHead) throws -> SnapshotKeys {
    func keys(_ seal: SealKeyFile) -> SnapshotKeys {
      SnapshotKeys(
        seals: ConfiguredSeals(shares: SealParts.shamir.shares, automatic: [NamedSeal(name: "static", seal: seal)]))
    }
    if let key { return keys(key) }
    if call.isSet(Self.config) {
      let variables = call.environment.variables
      let configuration = try ConfigurationReader(environment: variables).read(
        paths: call[Self.config])
      let server = ConfiguredServer(
        configuration: configuration, environment: variables, http: call.environment.http
      ) { configuration }
      let seals = try server.seals()
      if seals.isAutomatic { return SnapshotKeys(seals: seals) }
    }
    let head = try head()
    if head.threshold == 0 {
      guard head.sealTypes.contains("static"), !call.isSet(Self.config) else {
        throw CommandFailure.local(
          "It is sealed by \(head.sealTypes.joined(separator: ", ")): name a file that has this seal with -config")
      }
      return keys(try SealKeyFile(key: SecretBytes(copying: try ask("Seal key").utf8)))
    }
    var entered = SnapshotKeys(seals: SealParts.shamir)
    while entered.shares.count < head.threshold, entered.shares.isEmpty || !head.isOpened(by: entered) {
      guard let share = KeyShare.read(try ask("Unseal key \(entered.shares.count + 1)")) else {
        throw CommandFailure.local("An unseal key is written in hexadecimal or base64")
      }
      entered.shares.append(share)
    }
    return entered
  }

  private func ask(_ name: String) throws(CommandFailure) -> String {
    let isPerson = call.environment.isInputTerminal
    if isPerson { call.environment.writeErrorBytes(Array("\(name) (will be hidden): ".utf8)) }
    defer { if isPerson { call.environment.writeError("") } }
    guard let line = call.environment.readLine(true)?.trimmingWhitespace(), !line.isEmpty else {
      throw .local("\(name) is missing: enter it, or use -key-file or -config")
    }
    return line
  }
}
