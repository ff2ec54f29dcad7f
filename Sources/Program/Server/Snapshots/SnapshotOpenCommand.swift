internal import CommandFramework
internal import JSONText
internal import Kernel
internal import Primitives

/// `coffer operator raft snapshot open`: tests that a snapshot can be restored (a drill), or gives access to its
/// secrets without a server.
struct SnapshotOpenCommand: Command, ForwardsFlags {
  private static let maxAge: Flag<TimeSpan> = Flag<TimeSpan>("max-age", "Fail if the snapshot is older.").protecting
  private static let record: Flag<Bool> = Flag(
    "record", "After a good drill, show the running server that the key file exists.")

  let words: [String] = ["operator", "raft", "snapshot", "open"]
  let synopsis: String = "Test a snapshot, or read its secrets without a server"
  let usage: String = "SOURCE [-- COMMAND...]"
  let details: String = """
    Decrypts a snapshot into a private copy in memory, which calls no other system. SOURCE is a file,
    an https URL or s3://BUCKET/NAME. In a folder, it takes the snapshot that a restore would take, or
    the last one until the time of -at. Without -key-file and -config, it asks for the unseal keys or
    the seal's key.

    Alone, this is a drill. It shows the snapshot's age and contents. The exit status is 2 if the
    snapshot does not open or is too old, or if a bad file of the folder had to be passed over.

        $ coffer operator raft snapshot open -key-file=coffer-recovery.yaml s3://backups/coffer/

    COMMAND gets VAULT_ADDR and a root token in VAULT_TOKEN, both for this copy alone. Its changes are
    lost at the end.

        $ coffer operator raft snapshot open backup.snap -- coffer kv get secret/dns
    """
  let arity: Arity = .atLeast(1)
  let takesData: Bool = true
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client, .format]
  let flags: [any AnyFlag] = SnapshotOpening.flags + [maxAge, record]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let rest = Array(call.arguments.dropFirst())
    guard rest.isEmpty || rest.count > 1 && rest[0] == "--" else {
      throw .local("Put flags before SOURCE, and -- before the command")
    }
    if call[Self.record], !call.isSet(SnapshotOpening.keyFile) || !rest.isEmpty {
      throw .local("-record needs -key-file, and no command")
    }
    let opening = try SnapshotOpening(call)
    if opening.source.pathInS3 != nil, rest.isEmpty { try opening.key?.checkBucketKeys(call) }
    var problems: [String] = []
    try opening.reporting {
      call.environment.showProgress("Reading the snapshot")
      let choice = try opening.choose {
        call.warn("Passed over \($0)")
        problems.append("a file of the folder is not a good snapshot")
      }
      let age = choice.snapshot.time.map { call.environment.clock.now() - $0 }
      if let limit = call.given(Self.maxAge), age.map({ $0 > limit }) ?? true {
        if !rest.isEmpty { throw CommandFailure.remote("The snapshot is older than \(limit.goDescription)") }
        problems.append("the snapshot is older than \(limit.goDescription)")
      }
      call.environment.showProgress("Opening the snapshot")
      let copy = try SnapshotCopy(choice.snapshot)
      call.environment.endProgress()
      defer { copy.close() }
      guard rest.isEmpty else {
        if opening.source.until != nil { call.warn(choice.description) }
        let status = try copy.serve(Array(rest.dropFirst()), call.environment)
        if status != 0 { throw CommandFailure(status: status) }
        return
      }
      try show(choice, age: age, copy, call, output)
    }
    if let problem = problems.last { throw .remote("The drill has failed: \(problem)") }
    if call[Self.record] { try opening.key?.verifyCopy(to: try call.client(), call) }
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
