internal import AuditChain
internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives
internal import SecretMemory

struct AuditVerifyCommand: Command {
  let words = ["audit", "verify"]
  let synopsis = "Verify that a chained audit log was not changed"
  let usage = "FILE ..."
  let details = """
    Checks the files of a log that a file device wrote with chain=true, including rotated files, in
    any order. Reports every changed line, and every place where lines were removed, added or moved.

        $ coffer audit verify /var/log/coffer/audit.log*

    The files cannot show whether lines are missing at the very end. To check that, save the newest
    digest somewhere else and pass it as -anchor, or use -device to ask the running server for it.

    Each node of a cluster has its own log. To check all of them, pass their files and -nodes:

        $ coffer audit verify -nodes=3 node1/audit.log* node2/audit.log* node3/audit.log*

    Files that are compressed with gzip are decompressed. If the server deletes old files, it names
    the last deleted entry in the file audit.log.deleted. Pass this file, too.

    The exit status is 0 if the log is intact; 1 for wrong usage, an unreadable file or a log
    without a chain; 2 if the log was changed; and 3 if only the last line is incomplete, as after a
    crash.
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.file, .file, .file, .file]
  let sharedFlags: SharedFlags = [.client, .format]
  private let keyFile = Flag<String>("key-file", "File with the key of the chain, if the device uses one.").protecting
  private let anchor = Flag<[String]>(
    "anchor", "SEQ:HASH of an entry that the log must contain, as printed by an earlier run. Repeatable.")
  private let device = Flag<String>(
    "device", "Audit device whose newest entry must be in the log. The command asks the server for that entry."
  ).protecting
  private let partial = Flag<Bool>(
    "partial", "Accept a log without its beginning, for example because old files were deleted.")
  private let nodes = Flag<Int64>(
    "nodes", default: 1, "Number of nodes in the cluster, if the files are the logs of all of them.")
  var flags: [any AnyFlag] { [anchor, device, keyFile, nodes, partial] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    var anchors: [ChainVerifier.Anchor] = []
    for text in call[anchor] { anchors.append(try Self.anchor(text)) }
    // The server can write more entries while the files are read, so its newest entry is requested first.
    if call.isSet(device) { anchors.append(try head(call)) }
    let key = try key(call)
    let (paths, deleted) = try Self.deletedEntries(call)
    let logs = call[nodes] > 1 ? try NodeLogs.separated(paths, call.environment) : [paths]
    var report = VerifyReport(output: output)
    var missing = Array(anchors.indices)
    for log in logs {
      // An entry can be in the log of any node.
      let verifier = try verify(
        log, ChainVerifier(key: key, anchors: anchors, deleted: deleted, acceptsMissingBeginning: call[partial]),
        isOnly: logs.count == 1, &report, call)
      missing = missing.filter(verifier.missingAnchors.contains)
    }
    if logs.count > 1 { report.addMissing(missing.map { anchors[$0].sequence }) }
    if call[nodes] > 1, logs.count != call[nodes] { report.addWrongCount(of: logs.count, expected: call[nodes]) }
    report.finish()
    if report.status != 0 { throw CommandFailure(status: report.status) }
  }

  /// - Parameter isOnly: false if the anchors can also be in other logs.
  private func verify(
    _ paths: [String], _ initial: ChainVerifier, isOnly: Bool, _ report: inout VerifyReport, _ call: Invocation
  ) throws(CommandFailure) -> ChainVerifier {
    var verifier = initial
    let files = try ChainedFiles.inOrder(paths, call.environment)
    report.begin(files)
    var hasCarriageReturns = false
    // Findings are held back until the first link: lines of a log without a chain are not errors.
    var earlyFindings: [ChainVerifier.Finding] = []
    for (index, path) in files.enumerated() {
      if index > 0 { verifier.nextFile() }
      try call.environment.lines(of: path) { line in
        switch line {
        case .whole(let bytes):
          hasCarriageReturns = hasCarriageReturns || bytes.last == UInt8(ascii: "\r")
          verifier.read(bytes)
        case .unfinished(let bytes): verifier.read(bytes, isWhole: false)
        // The server never writes such a long line.
        case .tooLong: verifier.read([])
        }
        earlyFindings += verifier.take()
        if verifier.entries > 0 || earlyFindings.count > Self.maxEarlyFindings {
          report.add(earlyFindings)
          earlyFindings = []
        }
        return true
      }
    }
    verifier.finish()
    let isUnchained = verifier.entries == 0 && report.status == 0
    if isUnchained && !call.isSet(anchor) && !call.isSet(device) && !call.isSet(keyFile) && !hasCarriageReturns {
      throw .local(
        "The log has no chain, so it cannot be verified: its device was enabled without chain=true, or somebody "
          + "removed all links.")
    }
    report.add((earlyFindings + verifier.take()).filter { isOnly || $0.kind != .anchor })
    report.end(verifier)
    if hasCarriageReturns {
      call.warn(
        "Lines end with CR LF: the file was copied in text mode, which changed it. Copy it again in binary mode.")
    }
    return verifier
  }

  private static let maxEarlyFindings = 1000

  static func anchor(_ text: String) throws(CommandFailure) -> ChainVerifier.Anchor {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 2, let sequence = Int64(parts[0]), sequence > 0, parts[1].utf8.count == 64 else {
      throw .local("Invalid anchor \"\(text)\": expected SEQ:HASH, as \"audit verify\" prints it")
    }
    return ChainVerifier.Anchor(sequence: sequence, hash: parts[1].lowercased())
  }

  /// Separates the log's files from the record of the last deleted entry.
  private static func deletedEntries(_ call: Invocation) throws(CommandFailure) -> ([String], [DeletedEntries]) {
    var paths: [String] = []
    var all: [DeletedEntries] = []
    for path in call.arguments {
      guard path.hasSuffix(DeletedEntries.fileSuffix) else {
        paths.append(path)
        continue
      }
      guard case .success(let bytes) = call.environment.files.read(call.environment.expanded(path)),
        let deleted = DeletedEntries(bytes)
      else { throw .local("\(path) does not contain the last deleted entry") }
      all.append(deleted)
    }
    if paths.isEmpty { throw .local("The log has no files but the record of deleted entries") }
    return (paths, all)
  }

  private func key(_ call: Invocation) throws(CommandFailure) -> ChainKey {
    guard let path = call.given(keyFile) else { return .plain }
    switch call.environment.files.read(call.environment.expanded(path)) {
    case .failure(let error): throw .local("Error reading the key: \(error)")
    case .success(let bytes):
      guard bytes.count <= 4096, let key = ChainKey(SecretBytes(copying: bytes)) else {
        throw .local("Error reading the key: it must have \(ChainKey.minimumBytes) to 4096 bytes")
      }
      return key
    }
  }

  private func head(_ call: Invocation) throws(CommandFailure) -> ChainVerifier.Anchor {
    let client = try call.client()
    let path = Invocation.trimmed(call[device])
    let secret = try call.attempt("Error reading the newest entry") { () throws(APIError) in
      try client.read("sys/audit-chain/\(path)")
    }
    guard let data = secret?.data, let sequence = data["seq"]?.int64Value, let hash = data["hash"]?.stringValue else {
      throw .remote("Error reading the newest entry: the response contains no entry")
    }
    return ChainVerifier.Anchor(sequence: sequence, hash: hash)
  }
}
