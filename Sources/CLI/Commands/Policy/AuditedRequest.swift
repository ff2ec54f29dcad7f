internal import AccessPolicy
internal import CommandFramework
internal import JSONText
internal import Primitives

/// A request from an audit log. Its path and the names of its parameters are in plain text, and the values are hashes.
struct AuditedRequest {
  let id: String
  let time: String
  let operation: AccessOperation
  let path: String
  let policies: [String]
  let entityID: String
  let parameters: JSONObject
  let wrapTTL: TimeSpan?
  let wasAllowed: Bool
  /// Nil if the log does not name the mount.
  let mount: RouteAccess.Mount?

  enum Line {
    case request(AuditedRequest)
    /// An entry without a policy decision, such as a response, a request without a token, or a request for help.
    case other
    case unreadable
  }

  static func read(_ line: ArraySlice<UInt8>) -> Line {
    // An audit device can write a prefix before the JSON object.
    guard let start = line.firstIndex(of: UInt8(ascii: "{")),
      let entry = try? JSONParser.parse(Array(line[start...]), limits: .unlimited), let request = entry["request"],
      let type = entry["type"]?.stringValue
    else { return .unreadable }
    guard type == "request" else { return .other }
    guard let name = request["operation"]?.stringValue, let operation = AccessOperation(rawValue: name),
      operation != .help, let path = request["path"]?.stringValue,
      let policies = entry["auth"]?["policies"]?.arrayValue?.compactMap(\.stringValue), !policies.isEmpty
    else { return .other }
    let error = entry["error"]?.stringValue ?? ""
    let isAllowed = entry["auth"]?["policy_results"]?["allowed"]?.boolValue
    return .request(
      AuditedRequest(
        id: request["id"]?.stringValue ?? "", time: entry["time"]?.stringValue ?? "", operation: operation, path: path,
        policies: policies, entityID: entry["auth"]?["entity_id"]?.stringValue ?? "",
        parameters: request["data"]?.objectValue ?? [:],
        wrapTTL: request["wrap_ttl"]?.int64Value.map { .seconds($0) },
        wasAllowed: isAllowed ?? !error.contains("permission denied"), mount: mount(request)))
  }

  private static func mount(_ request: JSONValue) -> RouteAccess.Mount? {
    guard let type = request["mount_type"]?.stringValue, let point = request["mount_point"]?.stringValue,
      !type.isEmpty, point.hasSuffix("/")
    else { return nil }
    return RouteAccess.Mount(type: type, point: point)
  }

  /// Audit logs hash only strings.
  static func isHidden(_ value: JSONValue) -> Bool { value.stringValue?.hasPrefix("hmac-sha256:") == true }
}
