package import Client
package import CommandFramework
internal import JSONText
internal import Primitives

/// Copies KV secrets from an opened snapshot to the same paths of the running server.
package struct KVRecovery {
  private enum Result: String {
    case recovered, replaced, unchanged
    /// The server has another value, which may be deleted, but not destroyed.
    case kept
  }

  private let call: Invocation
  private let backup: APIClient
  private let server: APIClient
  private let overwrites: Bool
  private let isDryRun: Bool

  package init(call: Invocation, backup: APIClient, server: APIClient, overwrites: Bool, isDryRun: Bool) {
    self.call = call
    self.backup = backup.withUntrustedPaths
    self.server = server.withUntrustedPaths
    self.overwrites = overwrites
    self.isDryRun = isDryRun
  }

  /// - Parameter path: a secret, a folder or a mount. Without a slash at its end, a secret of that name comes first.
  package func run(_ path: String, _ output: Output) throws(CommandFailure) {
    let (source, mount) = try locate(Invocation.trimmed(path))
    let reader = KVCopier(
      call: call, client: backup, source: source, destination: source, isNewestOnly: false, overwrites: false)
    let keys = try keys(at: source, isFolder: path.trimmingWhitespace().hasSuffix("/"), reader)
    if keys.isEmpty { throw Self.nothing(at: path) }
    var destination = try serversMount(source)
    if destination == nil {
      if !isDryRun { try enable(source, like: mount) }
      if output.isTable { output.line("enabled    \(source.mount)/") }
      destination = isDryRun ? nil : source
    }
    var results: [(key: String, result: Result)] = []
    for key in keys {
      guard let content = try reader.read(key) else {
        call.warn("Skipped, because it has no current value in the snapshot: \(source.mount)/\(PlainText.oneLine(key))")
        continue
      }
      var result = Result.recovered
      if let destination { result = try recover(content, at: key, from: source, in: destination) }
      results.append((key, result))
      guard output.isTable, result != .unchanged else { continue }
      let padding = String(repeating: " ", count: 11 - result.rawValue.utf8.count)
      output.line(result.rawValue + padding + PlainText.oneLine("\(source.mount)/\(key)"))
    }
    if results.isEmpty { throw Self.nothing(at: path) }
    if !output.isTable {
      output.structured(
        .array(results.map { ["path": .string("\(source.mount)/\($0.key)"), "result": .string($0.result.rawValue)] }))
    }
    try summarize(results.map(\.result), output)
  }

  private static func nothing(at path: String) -> CommandFailure {
    .remote(
      "This snapshot has no current value at \(path). Write the path as for `kv get`, without data/ and wildcards. If "
        + "the deletion came before this snapshot, choose an earlier one with -at")
  }

  private func summarize(_ results: [Result], _ output: Output) throws(CommandFailure) {
    func secrets(_ count: Int) -> String { "\(count) secret\(count == 1 ? "" : "s")" }
    let written = results.count { $0 == .recovered || $0 == .replaced }
    let kept = results.count { $0 == .kept }
    if kept > 0 {
      let text = "Kept \(secrets(kept)) with another value than in the snapshot. -force replaces such values"
      if written == 0 { throw .remote(text) }
      call.warn(text)
    }
    guard output.isTable else { return }
    if written == 0 { return output.line("Nothing was written: the server has the same values as this snapshot.") }
    output.line(isDryRun ? "Nothing was written." : "Success! Recovered \(secrets(written)).")
  }

  // MARK: The snapshot

  /// - Returns: also the settings of the mount.
  private func locate(_ path: String) throws(CommandFailure) -> (KVPath, JSONValue) {
    let mounts = try call.attempt("Error reading the snapshot's mounts") { () throws(APIError) in
      try backup.read("sys/mounts")?.data?.members ?? []
    }
    let engines = mounts.filter { $0.value["type"] == "kv" }
    guard let mount = engines.first(where: { (path + "/").hasPrefix($0.name) }) else {
      let names = engines.isEmpty ? "none" : PlainText.oneLine(engines.map(\.name).sorted().joined(separator: ", "))
      throw .remote(
        "\(path) is in no KV mount of this snapshot, which has: \(names). Name a namespace with -namespace. If the "
          + "mount was disabled before this snapshot, choose an earlier one with -at")
    }
    let source = KVPath(
      mount: mount.name.trimming("/"), isVersioned: mount.value["options"]?["version"] == "2",
      key: String(path.after(prefix: mount.name) ?? ""))
    return (source, mount.value)
  }

  private func keys(at source: KVPath, isFolder: Bool, _ reader: KVCopier) throws(CommandFailure) -> [String] {
    let folder = source.key.isEmpty ? "" : source.key + "/"
    let below = try KVTree(root: source, client: backup).keys(below: folder, call) { (path) throws(CommandFailure) in
      throw .remote("Cannot list \(path) in the snapshot")
    }
    guard !isFolder, !source.key.isEmpty, try reader.read(source.key) != nil else { return below }
    if !below.isEmpty { call.warn("There is also a folder of this name. To recover that, use \(source.address)/") }
    return [source.key]
  }

  // MARK: The server

  /// Nil if the server shows no mount there. It responds the same to a token without rights, which cannot enable one.
  private func serversMount(_ source: KVPath) throws(CommandFailure) -> KVPath? {
    let found = try call.attempt("Error reading the mount \(source.mount)/") { () throws(APIError) -> JSONObject? in
      do throws(APIError) { return try server.read("sys/internal/ui/mounts/" + source.mount)?.data } catch {
        if error.isFromServer, error.status == 403 { return nil }
        throw error
      }
    }
    guard let found else { return nil }
    guard found["type"] == "kv", found["path"]?.stringValue?.trimming("/") == source.mount else {
      throw .remote("The server has another mount at \(source.mount)/ than the snapshot")
    }
    return KVPath(mount: source.mount, isVersioned: found["options"]?["version"] == "2", key: "")
  }

  private func enable(_ source: KVPath, like mount: JSONValue) throws(CommandFailure) {
    let names: StringSet = ["type", "description", "options", "config", "local", "seal_wrap"]
    let settings = JSONObject(members: mount.objectValue?.members.filter { names.contains($0.name) } ?? [])
    try call.attempt("The token sees no mount at \(source.mount)/, and cannot enable it") { () throws(APIError) in
      _ = try server.accepted(APIRequest("POST", "sys/mounts/" + source.mount, body: settings))
      guard source.isVersioned, let config = try backup.read(source.mount + "/config")?.data else { return }
      _ = try server.accepted(APIRequest("POST", source.mount + "/config", body: config))
    }
  }

  private func recover(
    _ saved: KVCopier.Content, at key: String, from source: KVPath, in destination: KVPath
  ) throws(CommandFailure) -> Result {
    let (value, metadata) = try current(key, in: destination, of: server)
    let version = metadata?["version"]?.int64Value ?? 0
    guard let newest = saved.versions.last else { return .unchanged }
    if let value {
      if JSONValue.object(value).sortedByName == JSONValue.object(newest).sortedByName { return .unchanged }
      guard overwrites else { return .kept }
    }
    if value == nil, version > 0, metadata?["destroyed"] != true, !overwrites,
      try current(key, in: source, of: backup).metadata?["created_time"] != metadata?["created_time"]
    {
      let path = PlainText.oneLine("\(destination.mount)/\(key)")
      call.warn(
        "\(path) has a deleted version that the snapshot lacks. To bring that back: "
          + "coffer kv undelete -versions=\(version) \(path)")
      return .kept
    }
    if isDryRun { return value == nil ? .recovered : .replaced }
    // The value comes last, in one write. So an interruption leaves no older value current, and a second run finds what
    // is missing. A secret that still has versions keeps its own settings.
    if version == 0, destination.isVersioned, let settings = saved.settings, !settings.isEmpty {
      let path = destination.api("metadata", key)
      _ = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
        try server.accepted(APIRequest("PUT", path, body: settings))
      }
    }
    let writer = KVCopier(
      call: call, client: server, source: destination, destination: destination, isNewestOnly: false,
      overwrites: value != nil && !destination.isVersioned)
    guard try writer.writeIfAllowed(KVCopier.Content(versions: [newest]), to: key, after: version) else {
      throw .remote("\(destination.api("data", key)) has just been changed, so it was not recovered. Try again")
    }
    return value == nil ? .recovered : .replaced
  }

  /// - Returns: also the metadata of the newest version, which may be deleted. Nil if there is none.
  private func current(
    _ key: String, in mount: KVPath, of client: APIClient
  ) throws(CommandFailure) -> (value: JSONObject?, metadata: JSONValue?) {
    let path = mount.api("data", key)
    let data = try call.attempt("Error reading \(path)") { () throws(APIError) in try client.read(path)?.data }
    guard mount.isVersioned else { return (data, nil) }
    return (data?["data"]?.objectValue, data?["metadata"])
  }
}
