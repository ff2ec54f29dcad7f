internal import AccessPolicy
internal import AuditSearch
internal import CommandFramework
internal import JSONText
internal import Primitives

/// A request from an audit log. Its path and the names of its parameters are in plain text, and the values are hashes.
struct AuditedRequest {
  let id: String
  let time: String
  let operation: AccessOperation
  let path: String
  /// Such as `a/b/`. The path is relative to it.
  let namespace: String
  let tokenNamespace: String
  let policies: [PolicyName]
  /// False if a policy has allowed the request that the entry does not list for the token.
  let hasAllPolicies: Bool
  let entityID: String
  let parameters: JSONObject
  let wrapTTL: TimeSpan?
  let verdict: Verdict
  /// Nil if the log does not name the mount.
  let mount: RouteAccess.Mount?

  enum Line {
    case request(AuditedRequest)
    /// An entry without a policy decision, such as a response, a request without a token, or a request for help.
    case other
    case unreadable
  }

  static func read(_ line: ArraySlice<UInt8>) -> Line {
    guard let audited = AuditEntry(line: line), let request = audited.json["request"] else {
      return .unreadable
    }
    guard audited.type == "request" else { return .other }
    let entry = audited.json
    guard let name = request["operation"]?.stringValue, let operation = AccessOperation(rawValue: name),
      operation != .help, let path = request["path"]?.stringValue,
      let auth = entry["auth"]
    else { return .other }
    let policies = policies(auth)
    // Groups decide about these routes, and about the later steps of a pending request, which carry its ID.
    let approval = request["approval_id"]
    let isForGroups = path.hasPrefix("sys/control-group/") || path.hasPrefix("sys/access/request/")
    if policies.isEmpty || isForGroups || approval != nil && approval != request["id"] { return .other }
    let namespace = request["namespace"]?["path"]?.stringValue ?? ""
    let granting = (auth["policy_results"]?["granting_policies"]?.arrayValue ?? []).map {
      PolicyName($0["name"].cell, in: $0["namespace_path"].cell)
    }
    let isAllowed = audited.isAllowedByPolicies ?? !audited.isDenied
    return .request(
      AuditedRequest(
        id: request["id"]?.stringValue ?? "", time: entry["time"]?.stringValue ?? "", operation: operation, path: path,
        namespace: namespace, tokenNamespace: auth["namespace_path"].cell, policies: policies,
        hasAllPolicies: granting.allSatisfy { $0.namespace.isEmpty || policies.contains($0) },
        entityID: entry["auth"]?["entity_id"]?.stringValue ?? "",
        parameters: request["data"]?.objectValue ?? [:],
        wrapTTL: request["wrap_ttl"]?.int64Value.map { .seconds($0) },
        verdict: approval != nil ? .approval : isAllowed ? .allow : .deny,
        mount: mount(request, in: namespace)))
  }

  private static func policies(_ auth: JSONValue) -> [PolicyName] {
    func names(_ list: JSONValue?, in namespace: String) -> [PolicyName] {
      (list?.arrayValue ?? []).compactMap(\.stringValue).map { PolicyName($0, in: namespace) }
    }
    return names(auth["policies"], in: auth["namespace_path"].cell)
      + (auth["namespace_policies"]?.objectValue?.members ?? []).flatMap { names($0.value, in: $0.name) }
  }

  private static func mount(_ request: JSONValue, in namespace: String) -> RouteAccess.Mount? {
    guard let type = request["mount_type"]?.stringValue,
      let point = request["mount_point"]?.stringValue?.after(prefix: namespace),
      !type.isEmpty, point.hasSuffix("/")
    else { return nil }
    return RouteAccess.Mount(type: type, point: String(point))
  }

  /// Audit logs hash only strings.
  static func isHidden(_ value: JSONValue) -> Bool { value.stringValue?.hasPrefix("hmac-sha256:") == true }
}
