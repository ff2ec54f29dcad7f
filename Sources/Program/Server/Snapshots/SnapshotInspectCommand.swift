internal import CommandFramework
internal import Files
internal import Glibc
internal import JSONText
internal import Kernel
internal import Primitives
internal import SnapshotStorageAPI

/// `coffer operator raft snapshot inspect`: shows the contents of a snapshot file without a server.
struct SnapshotInspectCommand: Command {
  private static let details = Flag<Bool>("details", default: true, "Count keys and bytes by key prefix.")
  private static let depth = Flag<Int64>(
    "depth", default: 2, "Number of path segments in a key prefix; 0 for whole keys.")
  private static let filter = Flag<String>("filter", "Count only keys with this prefix.")

  let words = ["operator", "raft", "snapshot", "inspect"]
  let synopsis = "Show the contents of a snapshot file"
  let usage = "FILE"
  let details = """
    Checks that the file is complete, and shows its position in the log and its keys. Keys are not
    encrypted. Values are encrypted and are not shown.

        $ coffer operator raft snapshot inspect backup.snap
        $ coffer operator raft snapshot inspect -depth=1 -format=json backup.snap
    """
  let arity = Arity.custom(
    1...1, few: "Missing FILE argument", many: "Too many arguments (expected 1, got %)")
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client, .format]
  let flags: [any AnyFlag] = [Self.details, Self.depth, Self.filter]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call[Self.depth] < 0 { throw .local("Depth must be equal to or greater than 0") }
    let inspection: SnapshotInspection
    do { inspection = try SnapshotInspection(Self.source(call.argument(0), call)) } catch {
      if error is FileError { throw .local("Error opening snapshot file: \(error)") }
      let damage = error as? DamagedSnapshot
      if let damage, damage.isOfVault { throw .local("Error reading snapshot: \(damage)") }
      let reason = damage.flatMap { $0.reason.isEmpty ? nil : ": " + $0.reason } ?? ""
      throw .local("Error reading snapshot: the file is damaged, incomplete or not a snapshot" + reason)
    }
    let usage = call[Self.details] ? counts(inspection, call) : []
    let bytesInAll = usage.reduce(0) { $0 + $1.bytes }
    if !output.isTable {
      return output.structured([
        "Meta": .object(JSONObject(Self.metaNames.map { ($0, inspection.meta[$0] ?? .null) })),
        "StatsKV": .array(
          usage.map { ["Name": .string($0.name), "Count": .int($0.keys), "Size": .int($0.bytes)] }),
        "TotalCountKV": .int(usage.reduce(0) { $0 + $1.keys }), "TotalSizeKV": .int(bytesInAll),
      ])
    }
    output.line(Table.aligned(Self.metaNames.map { [" \($0)", inspection.meta[$0]?.plainText ?? ""] }))
    if usage.isEmpty { return }
    let rows = usage.map { [" \($0.name)", "\($0.keys)", Self.size($0.bytes)] }
    let end = [[" ----", "----", " "], [" Total Size", " ", Self.size(bytesInAll)]]
    output.line("\n" + Table.aligned([[" Key Name", "Count", "Size"], [" ----", "----", "----"]] + rows + end))
  }

  private static func source(_ path: String, _ call: Invocation) -> ByteSource {
    // The inspection reads on this thread.
    nonisolated(unsafe) let stream = call.environment.files.stream
    // The size limits what a file may unpack to. That of a pipe is unknown.
    let size = File.status(path).flatMap { $0.isRegularFile ? $0.st_size : nil } ?? 1 << 40
    return ByteSource(count: size) { receive in try streaming(to: receive) { try stream(path, $0).get() } }
  }

  private static let metaNames = ["ID", "Size", "Index", "Term", "Version"]

  private struct Usage {
    let name: String
    var keys = 0
    var bytes = 0
  }

  /// Sorted by the number of keys, largest first.
  private func counts(_ inspection: SnapshotInspection, _ call: Invocation) -> [Usage] {
    var found: StringMap<Usage> = [:]
    let depth = call[Self.depth] == 0 ? Int.max : Int(clamping: call[Self.depth])
    for (key, bytes) in inspection.entries where key.hasPrefix(call[Self.filter]) {
      let name = key.split(separator: "/", omittingEmptySubsequences: false).prefix(depth).joined(separator: "/")
      found[name, default: Usage(name: name)].keys += 1
      found[name, default: Usage(name: name)].bytes += bytes
    }
    return found.values.sorted { ($1.keys, $0.name) < ($0.keys, $1.name) }
  }

  private static func size(_ bytes: Int) -> String {
    var tenths = bytes * 10
    var unit = 0
    let units = ["B", "KB", "MB", "GB", "TB"]
    while tenths >= 10_240 && unit < units.count - 1 {
      tenths /= 1024
      unit += 1
    }
    return bytes == 0 ? "0" : "\(tenths / 10)" + (tenths % 10 == 0 ? "" : ".\(tenths % 10)") + units[unit]
  }
}
