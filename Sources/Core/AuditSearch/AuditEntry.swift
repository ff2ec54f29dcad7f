package import JSONText
package import Primitives

/// An entry of an audit log of Coffer or Vault.
package struct AuditEntry {
  static let writeOperations: [String] = ["update", "create", "patch", "delete"]
  /// A successful write to these paths ends the server's active state, so the log gets no entry of its response.
  static let finalPaths: [String] = [
    "sys/seal", "sys/step-down", "sys/storage/raft/snapshot", "sys/storage/raft/snapshot-force",
  ]
  /// The first segments of the paths of a KV version 2 engine that name a secret.
  private static let kvAreas: [String] = ["data", "metadata", "delete", "undelete", "destroy", "subkeys"]

  package let json: JSONValue

  /// Returns nil if the line is not an entry. An audit device can write a prefix before the JSON object.
  package init?(line: ArraySlice<UInt8>) {
    guard let start = line.firstIndex(of: UInt8(ascii: "{")),
      let value = try? JSONParser.parse(Array(line[start...]), limits: .unlimited), case .object = value,
      value["type"]?.stringValue != nil
    else { return nil }
    json = value
  }

  package var time: Timestamp? { json["time"]?.stringValue.flatMap { Timestamp(rfc3339: $0) } }
  package var type: String { json["type"]?.stringValue ?? "" }
  package var error: String { json["error"]?.stringValue ?? "" }
  package var operation: String { request("operation") }
  /// Such as `a/b/`; empty for the root.
  package var namespace: String { json["request"]?["namespace"]?["path"]?.stringValue ?? "" }
  package var relativePath: String { request("path") }
  /// With the namespace, so that equal paths of different tenants stay apart.
  package var path: String { namespace + relativePath }
  package var mountType: String { request("mount_type") }
  var writes: Bool { Self.writeOperations.contains(operation) }
  var mayLackResponse: Bool { writes && Self.finalPaths.contains(path) }

  /// Nil if the entry names no mount.
  var pathInMount: String? {
    let mount = request("mount_point")
    guard !mount.isEmpty, path.hasPrefix(mount) else { return nil }
    return String(decoding: path.utf8.dropFirst(mount.utf8.count), as: UTF8.self)
  }

  /// The path as people and `kv` commands write it: `secret/app` for `secret/data/app`.
  var shownPath: String {
    var segments = path.split(separator: "/").map { String($0) }
    let mountLength = request("mount_point").split(separator: "/").count
    guard mountType == "kv" || mountType.isEmpty,
      let area = segments.indices.dropFirst(max(1, mountLength)).first(where: { Self.kvAreas.contains(segments[$0]) }),
      mountLength == 0 || area == mountLength
    else { return path }
    segments.remove(at: area)
    return segments.joined(separator: "/")
  }

  package var remoteAddress: String { request("remote_address") }
  package var requestID: String { request("id") }
  package var entityID: String { auth("entity_id") }
  package var displayName: String { auth("display_name") }
  /// The name of the token stands in for a caller without an entity.
  package var person: String { json["auth"]?["person"]?.stringValue ?? displayName }

  /// That of the token that was used, as the device has written it. A batch token has none.
  package var accessor: String { auth("accessor") }
  package var tokenType: String { auth("token_type") }
  /// The version of a KV secret that the response has. A wrapped response does not say.
  package var readVersion: Int64? { json["response"]?["data"]?["metadata"]?["version"]?.int64Value }

  /// What a write has changed in a group or entity, or which request it has decided.
  package var changes: JSONValue? { json["response"]?["changes"] }

  /// The names in `changes`.
  var changedNames: [String] {
    let names = ["name", "renamed_from", "requester", "request_path"].compactMap { changes?[$0]?.stringValue }
    return names + AuditSubject.all(in: self).map(\.name.string)
  }

  /// The approval that the request concerns, and the one that its token comes from.
  var approvalIDs: [String] { [request("approval_id"), auth("approval_id")] }

  /// The accessors of the token that was used, and of the token that was issued.
  package var accessors: [String] {
    [auth("accessor"), request("client_token_accessor"), json["response"]?["auth"]?["accessor"]?.stringValue ?? ""]
  }

  /// Whether the request was denied, as opposed to invalid.
  package var isDenied: Bool { isAllowedByPolicies == false || hasDenialAsError }

  /// Nil if the entry has no decision, as for an invalid token or in the logs of older Vaults.
  package var isAllowedByPolicies: Bool? { json["auth"]?["policy_results"]?["allowed"]?.boolValue }

  /// The format has no status, so only the server's fixed message marks other denials, alone or in a list. The same
  /// words inside a message are a client's input, or the error of a database or a file.
  private var hasDenialAsError: Bool {
    error == "permission denied" || error.hasPrefix("permission denied: ")
      || error.contains("\n\t* permission denied\n")
  }

  /// Whether any value in the entry equals the text.
  package func contains(_ text: String) -> Bool { Self.contains(text, in: json) }

  private static func contains(_ text: String, in value: JSONValue) -> Bool {
    switch value {
    case .string(let value): value == text
    case .array(let values): values.contains { contains(text, in: $0) }
    case .object(let object): object.members.contains { contains(text, in: $0.value) }
    case .null, .bool, .number: false
    }
  }

  private func request(_ name: String) -> String { json["request"]?[name]?.stringValue ?? "" }
  private func auth(_ name: String) -> String { json["auth"]?[name]?.stringValue ?? "" }
}
