internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// A request that somebody will send later: whether it will be allowed, and whether it will find something.
struct AccessQuestion {
  private let operation: EngineAPI.Operation
  private let access: AccessOperation
  let path: String
  private let fields: [String]
  /// The path is one of a template, which can leave out `data/`.
  private let isInTemplate: Bool
  /// Of a secret in version 2 of the KV engine; 0 for the latest.
  private let version: Int64

  init(_ value: JSONValue) throws(EngineError) {
    let name = value["operation"]?.stringValue ?? "read"
    guard let operation = EngineAPI.Operation(rawValue: name), let access = AccessOperation(rawValue: name),
      [.read, .list, .update].contains(access)
    else { throw .invalid("the operation of a request must be read, list or update") }
    self.operation = operation
    self.access = access
    path = (value["path"]?.stringValue ?? "").split(separator: "/").joined(separator: "/")
    if path.isEmpty { throw .invalid("a request has no path") }
    fields = value["fields"]?.arrayValue?.compactMap(\.stringValue) ?? []
    isInTemplate = value["template"] == true
    version = value["version"]?.int64Value ?? 0
  }

  /// Whether something exists is told only if the role may read it. Otherwise the question would find out what exists
  /// anywhere.
  func respond(_ policies: PolicySet, at destination: Call.Destination) throws -> JSONObject {
    let call = destination.call
    let session = try call.active.session
    let namespace = try call.namespace
    let path = completePath(destination.path, namespace)
    let rights = PathRights(operation, path: path, acl: policies.acl, in: session)
    let request = rights.request(access)
    var response: JSONObject = ["path": .string(destination.prefix + path), "allowed": false, "missing_rule": ""]
    // No rule helps a path that does not fit its mount.
    let mount = namespace.mounts.resolve(path + (operation == .list ? "/" : ""))?.mount
    response["mount"] = .string(mount.map { destination.prefix + $0.entry.requestPath } ?? "")
    response["kv_version"] = mount?.isVersionedKV == true ? 2 : mount?.entry.type == "kv" ? 1 : 0
    if rights.isForRootNamespace {
      response["obstacle"] = "root_namespace_only"
      return response
    }
    switch policies.acl.verdict(on: request) {
    case .open, .allowed: response["allowed"] = true
    case .needsApproval:
      response["obstacle"] = "needs_approval"
      return response
    case .routeDecides(let granting):
      response["allowed"] = .bool(!granting.isEmpty)
      response["obstacle"] = "route_decides"
      return response
    case .denied:
      response["missing_rule"] = .string(policies.plainRule(for: request) ?? "")
      return response
    }
    let presence = try SecretPresence(operation, path, version: version, namespace, call)
    response["exists"] = presence.exists.map { .bool($0) } ?? JSONValue.null
    response["missing_fields"] = .strings(presence.exists == true ? fields.filter { !presence.has($0) } : [])
    return response
  }

  /// Agents add `data/` or `metadata/` where version 2 of the KV engine needs it.
  private func completePath(_ path: String, _ namespace: Namespace) -> String {
    let areas = operation == .list ? ["metadata"] : ["data", "metadata", "subkeys"]
    guard isInTemplate, let (mount, rest) = namespace.mounts.resolve(path + "/"), mount.isVersionedKV,
      !areas.contains(where: { rest.hasPrefix($0 + "/") })
    else { return path }
    return String("\(mount.entry.requestPath)\(areas[0])/\(rest)".dropLast())
  }
}

/// Whether there is a secret, found out without creating one.
private struct SecretPresence {
  /// Nil if the engine cannot tell.
  private(set) var exists: Bool?
  private var data: JSONObject?

  /// Engines that create credentials have a role for each kind of them.
  private static let roleFolders: StringMap<String> = [
    "creds": "roles", "static-creds": "static-roles", "issue": "roles", "sign": "roles",
  ]

  init(_ operation: EngineAPI.Operation, _ path: String, version: Int64, _ namespace: Namespace, _ call: Call) throws {
    guard let (mount, rest) = namespace.mounts.resolve(path + (operation == .list ? "/" : "")) else {
      exists = false
      return
    }
    guard mount.engine.external == nil else { return }
    if mount.entry.type == "kv", operation != .update {
      let fields: JSONObject = mount.isVersionedKV && version > 0 ? ["version": .int(version)] : [:]
      let found = try namespace.ask(operation, path + (operation == .list ? "/" : ""), fields, for: call)
      data = mount.isVersionedKV && operation == .read && rest.hasPrefix("data/") ? found?["data"]?.objectValue : found
      exists = data != nil
      return
    }
    let segments = rest.split(separator: "/").map(String.init)
    guard segments.count >= 2, let folder = Self.roleFolders[segments[segments.count - 2]] else { return }
    let role = "\(mount.entry.requestPath)\(folder)/\(segments[segments.count - 1])"
    guard try mount.engine.match("\(folder)/\(segments[segments.count - 1])", isList: false) != nil else { return }
    exists = try namespace.ask(.read, role, for: call) != nil
  }

  /// A name with dots can also be a path into a value in JSON.
  func has(_ field: String) -> Bool {
    guard let data else { return true }
    if data[field] != nil { return true }
    let first = field.split(separator: ".", maxSplits: 1).first.map(String.init) ?? field
    return data[first] != nil
  }
}
