internal import AuditSearch
internal import EngineAPI
internal import Files
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let device: Field<String> = .string("device", "The path of a file device. By default one without a filter.")
  static let namespace: Field<String> = .string(
    "namespace", "Only requests in this namespace, or in `root`. Paths are then relative to it.")
  static let paths: Field<[String]> = .strings("paths", "Only requests for exactly these paths.")
  static let except: Field<[String]> = .strings("except", "Leave out the paths that begin with one of these texts.")
  static let entity: Field<String> = .string("entity_id", "Only requests of this entity.")
  static let search: Field<String> = .string(
    "search", "Words that are each in the path, the operation, the caller's name or address, or the request's ID.")
  static let denied: Field<Bool> = .bool("denied", "Only requests that were denied.")
  static let after: Field<String> = .string("after", "Continue with older entries: `next` of the previous response.")
  static let limit: Field<Int64> = .int("limit", "The maximum number of entries: 50 by default, at most 500.")
  static let all: [FieldDescription] = [
    device.description, paths.description, except.description, entity.description, search.description,
    denied.description, after.description, limit.description, namespace.description,
  ]
}

extension SystemEngine {
  static let auditEntryRoutes: [Route<SystemEngine>] = [
    Route(
      "audit-entries", traits: .sudo, fields: Fields.all, summary: "Find the latest requests in the audit log",
      help: """
        Searches the current file of a file device on the active node, from its end and for at most a second. \
        `node` and `since` say what the response covers. `devices` is empty if no device writes JSON to a regular \
        file. An entry has the time, caller, operation, path and result, but no bodies or headers. The caller sees \
        everybody's requests, whatever its other policies say. Paths are complete: `kv/app` finds only requests \
        in the root namespace.
        """,
      [.update: { try findEntries($1) }])
  ]

  private static func findEntries(_ call: Call) throws -> Reply {
    let query = try auditQuery(call)
    let limit = min(Int(clamping: try call[Fields.limit] ?? 50), 500)
    guard limit > 0 else { throw EngineError.invalid("limit must be positive") }
    let devices = try call.active.state.audit.all.compactMap(SearchableDevice.init)
    let settings = try call.session.node.settings
    var data: JSONObject = [
      "node": .string(settings.raftNodeID.isEmpty ? settings.hostname : settings.raftNodeID),
      "devices": .strings(devices.map(\.path)), "entries": [], "next": "",
    ]
    guard let device = try chosen(among: devices, call) else { return .data(data) }
    do {
      var log = try ReversedLog(device.file)
      if let cursor = try call[Fields.after], !cursor.isEmpty, !log.resume(at: cursor) {
        throw EngineError.invalid("the log has been rotated, or another node is active: start the search again")
      }
      let found = try RecentEntries(
        query, in: &log, limit: limit, deadline: Deadline(after: .seconds(1)))
      data["entries"] = .array(found.summaries.map { .object($0) })
      data["since"] = found.since.map { .string($0.rfc3339) } ?? .null
      data["skipped_lines"] = .int(found.skipped)
      data["next"] = .string(log.cursor ?? "")
    } catch let failure as FileFailure {
      throw EngineError.invalid("cannot read the file of the audit device \"\(device.path)\": \(failure.reason)")
    }
    data["device"] = .string(device.path)
    data["filtered"] = .bool(device.isFiltered)
    return .data(data)
  }

  private static func chosen(among devices: [SearchableDevice], _ call: Call) throws -> SearchableDevice? {
    guard let name = try call[Fields.device], !name.isEmpty else {
      return devices.first { !$0.isFiltered } ?? devices.first
    }
    guard let device = devices.first(where: { $0.path == MountPath.normalized(name) }) else {
      throw EngineError.invalid("no audit device of this name writes JSON to a regular file")
    }
    return device
  }

  private static func auditQuery(_ call: Call) throws -> AuditQuery {
    let paths = try call[Fields.paths] ?? []
    let except = try call[Fields.except] ?? []
    var query = AuditQuery(namespace: try call[Fields.namespace] ?? "")
    query.words = (try call[Fields.search] ?? "").lowercased().split(separator: " ").map { String($0) }
    guard paths.count + except.count + query.words.count <= 100 else {
      throw EngineError.invalid("at most 100 paths and words at a time")
    }
    // The entry of a response repeats its request, and adds the result.
    query.type = "response"
    query.includesPath = { path in (paths.isEmpty || paths.contains(path)) && !except.contains { path.hasPrefix($0) } }
    query.entityID = try call[Fields.entity] ?? ""
    query.isDenied = try call[Fields.denied] ?? false
    return query
  }
}

/// An audit device that writes JSON to a regular file.
private struct SearchableDevice {
  let path: String
  let file: String
  /// Whether it leaves out requests or parts of them.
  let isFiltered: Bool

  init?(_ entry: AuditTableEntry) {
    func option(_ name: String) -> String { entry.options[name] ?? "" }
    path = entry.path
    file = (entry.options["file_path"] ?? option("path")).trimmingWhitespace()
    isFiltered = !option("filter").isEmpty || !option("exclude").isEmpty || Bool(go: option("fallback")) == true
    guard entry.type == "file", option("format").lowercased() != "jsonx",
      !["stdout", "discard"].contains(file.lowercased()), File.status(file)?.isRegularFile == true
    else { return nil }
  }
}
