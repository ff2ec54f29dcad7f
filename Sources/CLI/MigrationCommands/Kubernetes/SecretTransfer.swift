internal import Client
internal import CommandFramework
internal import Commands
internal import JSONText
internal import Primitives

/// Writes the values of Secrets to a KV engine, and marks those that others may know.
struct SecretTransfer {
  enum State: String {
    case new
    case present = "there already"
    /// Only `-force-values` writes over them.
    case different = "has other values"
    case written
  }

  /// Names in the custom metadata. The KV engine reports a version with the first one as overdue.
  private static let dueVersion = "rotation_due_version"
  private static let encodedFields = "base64_fields"
  /// Vault allows as many bytes for a value of custom metadata.
  private static let longestMetadata = 512

  let call: Invocation
  let client: APIClient
  /// The mount, and the folder for all secrets.
  let root: KVPath

  func key(_ item: SecretMigration.Item) -> String { (root.key.isEmpty ? "" : root.key + "/") + item.path }

  /// The path of the API with the values.
  func path(_ item: SecretMigration.Item) -> String { root.api("data", key(item)) }

  private struct Existing {
    /// 0 if there was never one.
    var version: Int64 = 0
    /// Nil if the version is deleted.
    var fields: JSONObject?
    var metadata: JSONObject = [:]
  }

  private func existing(_ item: SecretMigration.Item) throws(CommandFailure) -> Existing {
    let path = path(item)
    let secret = try call.attempt("Error reading \(path)") { () throws(APIError) in try client.read(path) }
    let metadata = secret?.data?["metadata"]
    return Existing(
      version: metadata?["version"]?.int64Value ?? 0, fields: secret?.data?["data"]?.objectValue,
      metadata: metadata?["custom_metadata"]?.objectValue ?? [:])
  }

  private static func state(_ item: SecretMigration.Item, _ existing: Existing) -> State {
    guard let fields = existing.fields else { return .new }
    return fields == Self.fields(item).fields ? .present : .different
  }

  private static func fields(_ item: SecretMigration.Item) -> KVFields { KVFields(item.secrets.first?.data ?? [:]) }

  func state(_ item: SecretMigration.Item) throws(CommandFailure) -> State {
    Self.state(item, try existing(item))
  }

  /// Can be repeated after an interruption. Returns `different` if another value was there, which stays.
  func write(_ item: SecretMigration.Item, overwrites: Bool) throws(CommandFailure) -> State {
    let existing = try existing(item)
    let state = Self.state(item, existing)
    if state == .different && !overwrites { return state }
    var version = existing.version
    if state != .present {
      let path = path(item)
      let body: JSONObject = ["data": .object(Self.fields(item).fields), "options": ["cas": .int(version)]]
      let written = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
        try client.put(path, body)
      }
      guard let number = written?.data?["version"]?.int64Value else {
        throw .remote("Error writing data to \(path): the response contains no version")
      }
      version = number
    }
    try mark(item, version, existing.metadata)
    return state == .present ? .present : .written
  }

  private func mark(_ item: SecretMigration.Item, _ version: Int64, _ present: JSONObject) throws(CommandFailure) {
    var marks: JSONObject = [:]
    if item.exposure != nil { marks[Self.dueVersion] = .string(String(version)) }
    let encoded = Self.fields(item).encoded.joined(separator: ",")
    if !encoded.isEmpty, encoded.utf8.count <= Self.longestMetadata { marks[Self.encodedFields] = .string(encoded) }
    if marks.members.allSatisfy({ present[$0.name] == $0.value }) { return }
    let path = root.api("metadata", key(item))
    _ = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      try client.patch(path, ["custom_metadata": .object(marks)])
    }
  }

  func require(_ policy: inout RequiredPolicy, writes: Bool) {
    let keys = (root.key.isEmpty ? "" : root.key + "/") + "*"
    policy.allow(.read, path: root.api("data", keys))
    if !writes { return }
    policy.allow(.create, .update, path: root.api("data", keys))
    policy.allow(.patch, path: root.api("metadata", keys))
  }
}
