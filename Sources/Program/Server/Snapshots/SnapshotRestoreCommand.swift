internal import Backups
internal import Client
internal import CommandFramework
internal import Glibc
internal import HTTPClient
internal import HTTPClientAPI
internal import HTTPServer
internal import JSONText
internal import Kernel
internal import Primitives
internal import SnapshotStorageAPI

/// `coffer operator raft snapshot restore`: sends a snapshot to a server. It often runs in the server's container, so
/// it does not read a large file into memory.
struct SnapshotRestoreCommand: Command {
  private static let force = Flag<Bool>(
    "force", aliases: ["f"], "Do not check whether the snapshot has the same unseal keys.")

  let words = ["operator", "raft", "snapshot", "restore"]
  let synopsis = "Restore a snapshot from a file"
  let usage = "FILE"
  let details = """
    Replaces all stored data. With -force, the command accepts a snapshot of another cluster. Then
    all nodes are sealed, and need the unseal keys of that cluster.

    FILE can also be - for standard input, or s3://BUCKET/NAME. The keys for the bucket are in
    COFFER_RESTORE_S3_ACCESS_KEY_ID and COFFER_RESTORE_S3_SECRET_ACCESS_KEY, or else those of the
    environment, pod or machine. If FILE is a folder of snapshots, the command takes the newest, or
    the last one until -at.

    Each snapshot schedule first saves the present data, and the command names those files. To undo
    the restore, restore one of them. The command also names the passwords that the server has rotated
    since the snapshot, because the restore brings back the old ones.

        $ coffer operator raft snapshot restore backup.snap
        $ coffer operator raft snapshot restore -s3-region=eu-central-1 s3://backups/backup.snap
        $ coffer operator raft snapshot restore -at=2h s3://backups/coffer/
    """
  let arity = Arity.custom(
    1...1, few: "Incorrect arguments (expected 1, got %)", many: "Incorrect arguments (expected 1, got %)")
  let argumentKinds: [ArgumentKind] = [.file]
  let flags: [any AnyFlag] = [Self.force, SnapshotTime.flag, SnapshotSource.region, SnapshotSource.endpoint]

  func run(_ call: Invocation) throws(CommandFailure) {
    var request = APIRequest("POST", "sys/storage/raft/snapshot\(call[Self.force] ? "-force" : "")")
    let path = try file(call)
    let (body, downloaded) = try contents(of: path, call)
    let upload = downloaded.map { UploadedFile(descriptor: $0.descriptor) } ?? Self.largeFile(path)
    request.body = body
    let size = upload?.count ?? body.count
    if size == 0 { throw .local("Snapshot file is empty: \(call.argument(0))") }
    var client = try call.client()
    if client.showsInstead == nil {
      let head = try? SnapshotHead(upTo: .origin) { receive in
        if let downloaded { return try downloaded.read(receive) }
        guard upload == nil else { return try SnapshotSource(path, call, http: call.environment.http).read(receive) }
        for start in stride(from: 0, to: size, by: 4096) { try receive(body[start..<min(start + 4096, size)]) }
      }
      for line in head.map({ RotationWarning.lines(since: $0.time, client) }) ?? [] { call.advise(line) }
      if let upload {
        var environment = call.environment
        environment.http = CurlHTTPClient(variables: environment.variables, upload: upload)
        client = environment.client(client.configuration)
      }
    }
    if size > SpoolFolder.pieceBytes {
      // The upload may take any time, and the server is silent while it restores.
      client.configuration.limitsTotalTime = false
      client.configuration.longestSilence = SpoolFolder.timeLimit(client.configuration.timeout, forBytes: size)
    }
    call.environment.showProgress("Installing the snapshot (\(size >> 10) KiB)")
    // Scripts expect nothing on standard output.
    _ = try call.attempt("Error installing the snapshot") { () throws(APIError) in
      do throws(APIError) { return try client.accepted(request) } catch {
        if error.status == 413 {
          call.warn("A file of this size needs an unsealed server, and a token that may update \(request.path).")
          call.warn("A proxy before the server can have a size limit, too.")
        }
        throw error
      }
    }
  }

  /// The path or URL of the snapshot. Only the server can verify it, so a bad one is an error, and no older one is tried.
  private func file(_ call: Invocation) throws(CommandFailure) -> String {
    if call.argument(0) == "-" { return "/dev/stdin" }
    var source = SnapshotSource(call.environment.expanded(call.argument(0)), call, http: call.environment.http)
    source.until = try SnapshotTime.of(SnapshotTime.flag, call)
    do {
      try source.refuseOtherClouds()
      guard let folder = try source.folder() else { return source.url }
      let keys = SnapshotKeys(seals: SealParts.shamir)
      let survey = try SnapshotFolder(folder).survey(keys, until: source.until) {
        call.warn("Passed over \($0): \($1)")
      }
      guard let chosen = survey.candidates.first else { return source.url }
      try survey.requireNothingNewerUnavailable(than: chosen)
      try source.requireNoRival(
        of: chosen, among: survey.rivals(of: chosen), in: folder, keys: keys, needsKey: false, spool: Self.spool(call))
      for note in survey.notes(on: chosen) { call.warn(note) }
      let url = folder.url(of: chosen.name)
      call.warn(SnapshotSource.Choice.describe(url, takenAt: chosen.time))
      return String(url.after(prefix: "file://") ?? url[...])
    } catch { throw .remote("Error reading \(source.shown): \(error)") }
  }

  private static func spool(_ call: Invocation) -> SpoolFolder {
    SpoolFolder(call.environment.variables["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp")
  }

  /// The snapshot, in memory or in a private copy. Neither for a large file, which is sent from where it is.
  private func contents(of path: String, _ call: Invocation) throws(CommandFailure) -> ([UInt8], SpoolFile?) {
    if path.hasPrefix("s3://") { return ([], try download(path, call)) }
    if Self.largeFile(path) != nil { return ([], nil) }
    do {
      var status = stat()
      let isPipe = stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFIFO
      return try isPipe ? Self.drain(path, call) : (call.environment.files.read(path).get(), nil)
    } catch { throw .remote("Error opening source file: \(error)") }
  }

  /// A container may have no folder to write to, so only what exceeds the limit for inputs needs one.
  private static func drain(_ pipe: String, _ call: Invocation) throws -> ([UInt8], SpoolFile?) {
    var bytes: [UInt8] = []
    var file: SpoolFile?
    try call.environment.files.stream(pipe) { piece in
      if file == nil, bytes.count + piece.count > InputLimit.bytes {
        file = SpoolFile(in: spool(call))
        file?.append(bytes[...])
        bytes = []
      }
      if let file { file.append(piece) } else { bytes += piece }
      return (try? file?.check()) != nil || file == nil
    }.get()
    try file?.check()
    return (bytes, file)
  }

  private static func largeFile(_ path: String) -> UploadedFile? {
    // Opening a pipe would take its content from the next reader.
    var status = stat()
    guard stat(path, &status) == 0, status.st_size > SpoolFolder.pieceBytes else { return nil }
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    defer { close(descriptor) }
    return UploadedFile(descriptor: descriptor)
  }

  private func download(_ url: String, _ call: Invocation) throws(CommandFailure) -> SpoolFile {
    call.environment.showProgress("Downloading the snapshot")
    do {
      return try SnapshotSource(url, call, http: call.environment.http).download(to: Self.spool(call))
    } catch { throw .remote("Error reading \(url): \(error)") }
  }
}
