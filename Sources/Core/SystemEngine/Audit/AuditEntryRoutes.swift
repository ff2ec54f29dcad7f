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
    "search",
    """
    Words that are each in the path, the operation, the caller's name or address, a name in `changes`, or the \
    request's ID. The path of a KV secret needs no `data/`. A change with `omitted` names matches every word without a \
    slash.
    """)
  static let about: Field<[String]> = .strings(
    "about",
    """
    Only the history of these: `\(AuditSubject.forms)`. An ID serves as a name. It also covers renames, and the \
    requests of an entity.
    """)
  static let show: Field<String> = .string(
    "show",
    """
    `all`, the default; `requests`: without the checks that `sys/doctor` makes; `changes`: entries of the kind \
    `change`, refusals, and requests that wait for approval; or `refusals`.
    """)
  static let denied: Field<Bool> = .bool("denied", "Only requests that were denied.")
  static let after: Field<String> = .string("after", "Continue with older entries: `next` of the previous response.")
  static let limit: Field<Int64> = .int("limit", "The maximum number of entries: 50 by default, at most 500.")
  static let all: [FieldDescription] = [
    device.description, paths.description, except.description, entity.description, search.description,
    denied.description, after.description, limit.description, namespace.description, show.description,
    about.description,
  ]
}

extension SystemEngine {
  static let auditEntryRoutes: [Route<SystemEngine>] = [
    Route(
      "audit-entries", traits: .sudo, fields: Fields.all, summary: "Find the latest requests in the audit log",
      help: """
        Searches the log of a file device on the active node, from its end, and continues into rotated and \
        compressed files. It stops after about a second, or after the compressed file that it has begun, so a \
        response can be empty and still have a `next`. `node` and `since` say what it covers, and `other_nodes` and \
        `unreadable_files` what it does not. `devices` is empty if no device writes JSON to a regular file.

        An entry has the time, caller, operation and path, but no bodies or headers. Its `outcome` is `done`, \
        `refused`, `not_found`, `failed` or `waiting` for approval. A seal or a restore has no entry of \
        its response, and is listed as `begun` unless `show` is `all`. The `kind` is `change`, `read` (also for \
        lookups and encryption) or `session` (logins, logouts and renewals). `object_name` names the entity or \
        group whose ID is in the path. The caller sees everybody's requests, whatever its other policies say. Paths \
        are complete: `kv/app` finds only requests in the root namespace.

        `accessor` is the hashed accessor of the caller's token, which `sys/audit-accessors` takes. `read_version` is \
        the version of a KV secret that was read. `begins_login` marks the start of a single sign-on. `changes` says \
        what a write has changed in a group or entity, or which request it has decided. `explained` is true while `sys/policies/explain/ID` has the \
        request, and `login` then says why a login was refused.
        """,
      [.update: { try findEntries($1) }])
  ]

  private static func findEntries(_ call: Call) throws -> Reply {
    var search = try auditSearch(call)
    let (session, state) = try call.active
    let devices = state.audit.all.compactMap(SearchableDevice.init)
    let settings = session.node.settings
    let members = session.node.composition.cluster?.status.members ?? []
    var data: JSONObject = [
      "node": .string(settings.raftNodeID.isEmpty ? settings.hostname : settings.raftNodeID),
      "other_nodes": .strings(members.filter { !$0.isLeader }.map(\.name)),
      "devices": .strings(devices.map(\.path)), "entries": [], "next": "",
    ]
    guard let device = try chosen(among: devices, call) else { return .data(data) }
    search.hash = { state.audit.hash(device.path, input: $0) ?? "" }
    let history: LogHistory
    do throws(FileFailure) { history = try LogHistory(device.file, except: devices.map(\.file)) } catch {
      throw EngineError.invalid("cannot read the file of the audit device \"\(device.path)\": \(error.reason)")
    }
    let after = try call[Fields.after] ?? ""
    let cursor = LogCursor(after)
    guard after.isEmpty || cursor != nil,
      let found = RecentEntries(search, in: history, after: cursor, deadline: Deadline(after: .seconds(1)))
    else {
      throw EngineError.invalid("the rotated file has been deleted, or another node is active: start the search again")
    }
    let denials = state.denials.byRequestID
    data["entries"] = .array(
      found.summaries.map { summary in
        let denial = denials[summary["request_id"]?.stringValue ?? ""]
        var entry = summary
        entry["explained"] = .bool(denial != nil)
        entry["login"] = denial?.login.map { .object($0.json) } ?? JSONValue.null
        return .object(entry)
      })
    data["since"] = found.since.map { .string($0.rfc3339) } ?? .null
    data["skipped_lines"] = .int(found.skipped)
    data["unreadable_files"] = .strings(found.unreadableFiles)
    data["next"] = .string(found.next?.description ?? "")
    data["device"] = .string(device.path)
    data["filtered"] = .bool(device.isFiltered)
    return .data(data)
  }

  private static func auditSearch(_ call: Call) throws -> RecentEntries.Search {
    let limit = min(Int(clamping: try call[Fields.limit] ?? 50), 500)
    guard limit > 0 else { throw EngineError.invalid("limit must be positive") }
    let name = try call[Fields.show] ?? ""
    guard let show = name.isEmpty ? .all : ActivityFilter.allCases.first(where: { $0.rawValue == name }) else {
      throw EngineError.invalid("show must be all, requests, changes or refusals")
    }
    let node = try call.session.node
    let query = try auditQuery(call)
    let state = try call.active.state
    var search = RecentEntries.Search(query, paths: try call[Fields.paths] ?? [], show: show, limit: limit)
    search.nameOfObject = { state.nameOfObject(at: $0) }
    search.purpose = { entry in
      // Another engine can have the path of the entry's mount by now.
      guard let route = try? node.route(of: entry.path, header: .root),
        entry.mountType.isEmpty || entry.mountType == route.engine
      else { return nil }
      if route.traits.concernsLogin { return route.traits.contains(.beginsLogin) ? .beginningOfLogin : .login }
      return route.traits.isSuperset(of: .pureUpdates) ? .computation : nil
    }
    return search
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
    query.search(for: try call[Fields.search] ?? "")
    query.subjects = try (try call[Fields.about] ?? []).map { text in
      guard let subject = AuditSubject(text) else {
        throw EngineError.invalid("about takes \(AuditSubject.forms)").concerning(Fields.about.name)
      }
      return subject
    }
    guard paths.count + except.count + query.words.count + query.subjects.count <= 100 else {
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
