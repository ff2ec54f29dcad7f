internal import CommandFramework
internal import JSONText
internal import Kernel
internal import Primitives
internal import SecretMemory
internal import ServerConfiguration
internal import SnapshotStorageAPI
internal import SystemEngine

/// `coffer operator raft snapshot open`: tests that a snapshot can be restored (a drill), or gives access to its
/// secrets without a server.
struct SnapshotOpenCommand: Command, ForwardsFlags {
  private static let keyFile: Flag<String> = Flag(
    "key-file", "The key of the static seal, or the manifest of its Secret.")
  private static let config: Flag<[String]> = Flag(
    "config", "Use the seals in this configuration of a server. Repeatable.")
  private static let maxAge: Flag<TimeSpan> = Flag("max-age", "Fail if the snapshot is older.")
  private static let record: Flag<Bool> = Flag(
    "record", "After a good drill, show the running server that the key file exists.")

  let words: [String] = ["operator", "raft", "snapshot", "open"]
  let synopsis: String = "Test a snapshot, or read its secrets without a server"
  let usage: String = "SOURCE [-- COMMAND...]"
  let details: String = """
    Decrypts a snapshot into a private copy in memory, which calls no other system. SOURCE is a file,
    an https URL or s3://BUCKET/NAME. In a folder, it takes the newest good snapshot. Without -key-file
    and -config, it asks for the unseal keys or the seal's key.

    Alone, this is a drill. It shows the snapshot's age and contents. The exit status is 2 if the
    snapshot does not open, is too old, or is not the newest of its folder.

        $ coffer operator raft snapshot open -key-file=coffer-recovery.yaml s3://backups/coffer/

    COMMAND gets VAULT_ADDR and a root token in VAULT_TOKEN, both for this copy alone. Its changes are
    lost at the end. Database engines and LDAP are not available.

        $ coffer operator raft snapshot open backup.snap -- coffer kv get secret/dns
    """
  let arity: Arity = .atLeast(1)
  let takesData: Bool = true
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client, .format]
  let flags: [any AnyFlag] = [keyFile, config, maxAge, record, SnapshotSource.region, SnapshotSource.endpoint]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let rest = Array(call.arguments.dropFirst())
    guard rest.isEmpty || rest.count > 1 && rest[0] == "--" else {
      throw .local("Put flags before SOURCE, and -- before the command")
    }
    if call.isSet(Self.keyFile), call.isSet(Self.config) { throw .local("Use either -key-file or -config") }
    if call[Self.record], !call.isSet(Self.keyFile) || !rest.isEmpty {
      throw .local("-record needs -key-file, and no command")
    }
    ProcessMemory.forbidDumps()
    let key = call.isSet(Self.keyFile) ? try SealKeyFile(path: call[Self.keyFile], call.environment) : nil
    let source = SnapshotSource(
      url: call.environment.expanded(call.argument(0)),
      storages: SnapshotStorages(
        environment: call.environment.variables.merging(key?.variables ?? [:]) { _, saved in saved },
        http: call.environment.http), region: call[SnapshotSource.region], endpoint: call[SnapshotSource.endpoint])
    if source.pathInS3 != nil, rest.isEmpty { try key?.checkBucketKeys(call) }
    var problems: [String] = []
    do {
      let choice = try choose(source, key, call) {
        call.warn("Passed over \($0)")
        problems.append("a file of the folder is not a good snapshot")
      }
      let age = choice.snapshot.time.map { call.environment.clock.now() - $0 }
      if let limit = call.given(Self.maxAge), age.map({ $0 > limit }) ?? true {
        if !rest.isEmpty { throw CommandFailure.remote("The snapshot is older than \(limit.goDescription)") }
        problems.append("the snapshot is older than \(limit.goDescription)")
      }
      let copy = try SnapshotCopy(choice.snapshot)
      defer { copy.close() }
      guard rest.isEmpty else {
        let status = try copy.serve(Array(rest.dropFirst()), call.environment)
        if status != 0 { throw CommandFailure(status: status) }
        return
      }
      try show(choice, age: age, copy, call, output)
    } catch let failure as CommandFailure { throw failure } catch {
      throw .remote("Error opening \(source.shown): \(error)")
    }
    if let problem = problems.last { throw .remote("The drill has failed: \(problem)") }
    if call[Self.record] { try key?.verifyCopy(to: try call.client(), call) }
  }

  // MARK: Keys

  private func choose(
    _ source: SnapshotSource, _ key: SealKeyFile?, _ call: Invocation, skipped: (String) -> Void
  ) throws -> SnapshotSource.Choice {
    guard let folder = try source.folder() else {
      let file = try source.copy(to: nil)
      let keys = try keys(key, call) { try SnapshotHead(file.read) }
      return SnapshotSource.Choice(snapshot: try VerifiedSnapshot(file, keys: keys, needsKey: true), url: source.shown)
    }
    let keys = try keys(key, call) {
      for file in try SnapshotFolder(folder).candidates(SnapshotKeys(seals: SealParts.shamir), unreadable: { _, _ in })
      {
        do { return try SnapshotHead { try folder.read(file.name, receive: $0) } } catch is DamagedSnapshot {}
      }
      throw SnapshotStorageError("all snapshots are damaged")
    }
    return try source.newest(in: folder, keys: keys, needsKey: true, spool: nil, skipped: skipped)
  }

  private func keys(_ file: SealKeyFile?, _ call: Invocation, head: () throws -> SnapshotHead) throws -> SnapshotKeys {
    func keys(_ seal: SealKeyFile) -> SnapshotKeys {
      SnapshotKeys(
        seals: ConfiguredSeals(shares: SealParts.shamir.shares, automatic: [NamedSeal(name: "static", seal: seal)]))
    }
    if let file { return keys(file) }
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
      guard head.sealTypes.contains("static") else {
        throw CommandFailure.local(
          "It is sealed by \(head.sealTypes.joined(separator: ", ")): name that seal with -config")
      }
      return keys(try SealKeyFile(key: SecretBytes(copying: try ask("Seal key", call).utf8)))
    }
    var entered = SnapshotKeys(seals: SealParts.shamir)
    while entered.shares.count < head.threshold, entered.shares.isEmpty || !head.isOpened(by: entered) {
      guard let share = KeyShare.read(try ask("Unseal key \(entered.shares.count + 1)", call)) else {
        throw CommandFailure.local("An unseal key is written in hexadecimal or base64")
      }
      entered.shares.append(share)
    }
    return entered
  }

  private func ask(_ name: String, _ call: Invocation) throws(CommandFailure) -> String {
    let isPerson = call.environment.isInputTerminal
    if isPerson { call.environment.writeErrorBytes(Array("\(name) (will be hidden): ".utf8)) }
    defer { if isPerson { call.environment.writeError("") } }
    guard let line = call.environment.readLine(true)?.trimmingWhitespace(), !line.isEmpty else {
      throw .local("\(name) is missing: enter it, or use -key-file or -config")
    }
    return line
  }

  // MARK: The drill

  private func show(
    _ choice: SnapshotSource.Choice, age: TimeSpan?, _ copy: SnapshotCopy, _ call: Invocation, _ output: Output
  ) throws {
    let mounts = try copy.mounts(call.environment)
    let time = choice.snapshot.time.map { Timestamp(seconds: $0.seconds).rfc3339 } ?? ""
    guard output.isTable else {
      let list: [JSONValue] = mounts.map {
        ["path": .string($0.path), "type": .string($0.type), "secrets": $0.secrets.map { .int($0) } ?? .null]
      }
      return output.structured([
        "snapshot": .string(choice.url), "time": .string(time), "age": age.map { .int($0.seconds) } ?? .null,
        "cluster_id": .string(copy.clusterID), "values": .int(choice.snapshot.values), "mounts": .array(list),
      ])
    }
    output.line(
      Table.keyValue([
        ("Snapshot", choice.url), ("Taken", time),
        ("Age", age.map { TimeSpan.seconds($0.seconds).goDescription } ?? "n/a"),
        ("Cluster ID", copy.clusterID), ("Values", "\(choice.snapshot.values), all decrypted"),
      ]))
    let rows = mounts.map { [PlainText.oneLine($0.path), $0.type, $0.secrets.map(String.init) ?? ""] }
    if !rows.isEmpty { output.line("\n" + Table.text(header: ["Mount", "Type", "Secrets"], rows: rows)) }
  }
}
