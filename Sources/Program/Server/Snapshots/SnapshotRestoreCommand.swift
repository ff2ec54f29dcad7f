internal import Client
internal import CommandFramework
internal import Glibc
internal import HTTPClient
internal import HTTPClientAPI
internal import HTTPServer
internal import Primitives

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

    FILE can also be s3://BUCKET/NAME. The keys for the bucket are in COFFER_RESTORE_S3_ACCESS_KEY_ID
    and COFFER_RESTORE_S3_SECRET_ACCESS_KEY, or else those of the environment, pod or machine.

        $ coffer operator raft snapshot restore backup.snap
        $ coffer operator raft snapshot restore -s3-region=eu-central-1 s3://backups/backup.snap
    """
  let arity = Arity.custom(
    1...1, few: "Incorrect arguments (expected 1, got %)", many: "Incorrect arguments (expected 1, got %)")
  let argumentKinds: [ArgumentKind] = [.file]
  let flags: [any AnyFlag] = [Self.force, SnapshotSource.region, SnapshotSource.endpoint]

  func run(_ call: Invocation) throws(CommandFailure) {
    var request = APIRequest("POST", "sys/storage/raft/snapshot\(call[Self.force] ? "-force" : "")")
    let path = call.environment.expanded(call.argument(0))
    let upload = path.hasPrefix("s3://") ? try download(path, call) : Self.largeFile(path)
    do throws(FileError) { request.body = upload == nil ? try call.environment.files.read(path).get() : [] } catch {
      throw .remote("Error opening source file: \(error)")
    }
    if (upload?.count ?? request.body?.count) == 0 { throw .local("Snapshot file is empty: \(call.argument(0))") }
    var client = try call.client()
    if let upload, client.showsInstead == nil {
      var environment = call.environment
      environment.http = CurlHTTPClient(variables: environment.variables, upload: upload)
      client = environment.client(client.configuration)
    }
    // Scripts expect no output.
    _ = try call.attempt("Error installing the snapshot") { () throws(APIError) in try client.accepted(request) }
  }

  private static func largeFile(_ path: String) -> UploadedFile? {
    // Opening a pipe would take its content from the next reader.
    var status = stat()
    guard stat(path, &status) == 0, status.st_size > SpoolFolder.pieceBytes else { return nil }
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    defer { close(descriptor) }
    return UploadedFile(descriptor: descriptor)
  }

  private func download(_ url: String, _ call: Invocation) throws(CommandFailure) -> UploadedFile? {
    let folder = call.environment.variables["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp"
    do {
      let file = try SnapshotSource(url, call, http: call.environment.http).download(to: SpoolFolder(folder))
      return withExtendedLifetime(file) { UploadedFile(descriptor: file.descriptor) }
    } catch { throw .remote("Error reading \(url): \(error)") }
  }
}
