internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

/// The stored record of a role.
struct Role {
  static let damaged = StoreError.damaged("a role's record cannot be read: restore a snapshot")

  /// In lower case.
  let name: String
  /// The folder of the role's SecretIDs in the storage. If a role is deleted and created again, it has another folder.
  let folder: String
  var roleID: String
  var bindsSecretID = true
  var secretIDBlocks: [String] = []
  var secretIDUses: Int64 = 0
  var secretIDTTL = TimeSpan.zero
  var hasLocalSecretIDs = false
  var token = TokenParameters()
  /// The key for the digests of the role's SecretIDs, if the role comes from another server. Otherwise the mount's key
  /// applies.
  var secretIDKey = ""

  init(name: String, folder: String, roleID: String) {
    self.name = name
    self.folder = folder
    self.roleID = roleID
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited),
      let name = record["name"]?.stringValue, let folder = record["folder"]?.stringValue,
      let roleID = record["role_id"]?.stringValue, let bindsSecretID = record["bind_secret_id"]?.boolValue,
      let blocks = record["secret_id_bound_cidrs"]?.arrayValue, let uses = record["secret_id_num_uses"]?.int64Value,
      let ttl = record["secret_id_ttl"]?.int64Value, let isLocal = record["local_secret_ids"]?.boolValue,
      let token = try? TokenParameters(record: record["token"])
    else { throw Self.damaged }
    self.init(name: name, folder: folder, roleID: roleID)
    self.bindsSecretID = bindsSecretID
    secretIDBlocks = blocks.compactMap(\.stringValue)
    secretIDUses = uses
    secretIDTTL = TimeSpan(nanoseconds: ttl)
    hasLocalSecretIDs = isLocal
    self.token = token
    secretIDKey = record["secret_id_key"]?.stringValue ?? ""
  }

  var encoded: [UInt8] {
    var record: JSONObject = [
      "name": .string(name), "folder": .string(folder), "role_id": .string(roleID),
      "bind_secret_id": .bool(bindsSecretID), "secret_id_bound_cidrs": .strings(secretIDBlocks),
      "secret_id_num_uses": .int(secretIDUses), "secret_id_ttl": .int(secretIDTTL.nanoseconds),
      "local_secret_ids": .bool(hasLocalSecretIDs), "token": .object(token.record),
    ]
    if !secretIDKey.isEmpty { record["secret_id_key"] = .string(secretIDKey) }
    return JSONText(record).bytes
  }

  /// Rejects a role without any constraint, because its RoleID alone would be enough to log in.
  func checkConstraints() throws(EngineError) {
    if !bindsSecretID, secretIDBlocks.isEmpty, token.boundCIDRs.isEmpty {
      throw .invalid("at least one constraint should be enabled on the role")
    }
  }

  /// The response to a read.
  var responseFields: JSONObject {
    var object = token.responseFields
    object["bind_secret_id"] = .bool(bindsSecretID)
    object["local_secret_ids"] = .bool(hasLocalSecretIDs)
    object["secret_id_bound_cidrs"] = CIDRBlocks.json(secretIDBlocks)
    object["secret_id_num_uses"] = .int(secretIDUses)
    object["secret_id_ttl"] = .int(secretIDTTL.seconds)
    return object.sorted
  }
}

/// Lists of CIDR blocks, which are stored as the request contained them.
enum CIDRBlocks {
  /// The JSON value of a list in a role's response: null if the list is empty.
  static func json(_ blocks: [String]) -> JSONValue { blocks.isEmpty ? .null : .strings(blocks) }

  /// - Parameter error: creates the error from the message about the first invalid block.
  static func validated(
    _ texts: [String], of kind: String = "CIDR", error: (String) -> EngineError
  ) throws(EngineError) -> [String] {
    let blocks = texts.filter { !$0.isEmpty }
    for block in blocks where !block.contains("/") || AddressBlock(block) == nil {
      throw error("failed to validate \(kind) blocks: invalid CIDR address: \(block)")
    }
    return blocks
  }

  /// The CIDR notation of a block, also for a single address.
  static func notation(_ block: AddressBlock) -> String {
    let text = block.description
    if text.utf8.contains(UInt8(ascii: "/")) { return text }
    return text + (text.utf8.contains(UInt8(ascii: ":")) ? "/128" : "/32")
  }

  static func contain(_ blocks: [String], _ address: String) -> Bool {
    blocks.isEmpty || blocks.contains { AddressBlock($0)?.contains(address) ?? false }
  }

  /// Checks that the blocks of a SecretID do not allow more than the blocks of its role.
  static func checkSubset(_ inner: [String], of outer: [String]) throws(EngineError) {
    guard !inner.isEmpty, !outer.isEmpty else { return }
    let outerBlocks = outer.compactMap { AddressBlock($0) }
    let isSubset = inner.allSatisfy { text in
      guard let block = AddressBlock(text) else { return false }
      return outerBlocks.contains { $0.contains(block) }
    }
    if isSubset { return }
    // Clients match this complete message, including its odd end.
    throw .invalid(
      "failed to verify subset relationship between CIDR blocks on the role \(quoted(outer)) and CIDR blocks on the "
        + "secret ID \(quoted(inner)): %!w(<nil>)")
  }

  private static func quoted(_ texts: [String]) -> String {
    "[" + texts.map { "\"\($0)\"" }.joined(separator: " ") + "]"
  }
}
