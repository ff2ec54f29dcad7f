internal import Backups
internal import Client
internal import CommandFramework
internal import Commands
internal import JSONText
internal import Kernel
internal import Primitives
internal import SnapshotStorageAPI

/// `coffer operator raft snapshot list`: shows the points in time to which a backup can go back.
struct SnapshotListCommand: Command {
  let words: [String] = ["operator", "raft", "snapshot", "list"]
  let synopsis: String = "List the snapshots of the schedules, or of a folder"
  let usage: String = "[FOLDER]"
  let details: String = """
    Alone, it asks the server for the snapshots of all schedules, which needs sudo. With a path or
    s3://BUCKET/FOLDER/, it needs no server. Times are those in the names, and the newest come first.

        $ coffer operator raft snapshot list
        $ coffer operator raft snapshot list s3://backups/coffer/
    """
  let arity: Arity = .custom(0...1, few: "", many: "Too many arguments (expected at most 1, got %)")
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client, .format]
  let flags: [any AnyFlag] = [SnapshotSource.region, SnapshotSource.endpoint]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let files = call.arguments.isEmpty ? try filesOfSchedules(call) : try filesOfFolder(call)
    if files.isEmpty { throw .remote("No snapshots found") }
    if output.isTable { SnapshotTable.print(files, call, output) } else { output.structured(.array(files)) }
  }

  private func filesOfSchedules(_ call: Invocation) throws(CommandFailure) -> [JSONValue] {
    let client = try call.client()
    let base = "sys/storage/raft/snapshot-auto/"
    return try call.attempt("Error listing the snapshots") { () throws(APIError) in
      var files: [JSONValue] = []
      for name in try client.list(base + "config")?.data?["keys"]?.arrayValue?.compactMap(\.stringValue) ?? [] {
        // Schedules can share a folder.
        let listed = try client.read(base + "files/" + name)?.data?["files"]?.arrayValue ?? []
        let known = StringSet(files.compactMap { $0["url"]?.stringValue })
        files += listed.filter { !known.contains($0["url"]?.stringValue ?? "") }
      }
      return files.sorted { $0["time"]?.stringValue ?? "" > $1["time"]?.stringValue ?? "" }
    }
  }

  private func filesOfFolder(_ call: Invocation) throws(CommandFailure) -> [JSONValue] {
    let source = SnapshotSource(call.environment.expanded(call.argument(0)), call, http: call.environment.http)
    do {
      guard let storage = try source.folder() else { throw SnapshotStorageError("it is not a folder") }
      return try SnapshotFolder(storage).files().map { .object($0) }
    } catch { throw .remote("Error listing \(source.shown): \(error)") }
  }
}
