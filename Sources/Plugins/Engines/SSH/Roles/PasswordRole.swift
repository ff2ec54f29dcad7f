internal import EngineAPI
internal import JSONText
internal import Primitives

/// A role with `key_type=otp`, which creates one-time passwords. It stores lists as the request contained them.
struct PasswordRole {
  var defaultUser = ""
  var defaultUserTemplate = false
  var allowedUsers = ""
  var allowedUsersTemplate = false
  var blocks = ""
  var excludedBlocks = ""
  var port = PasswordRole.defaultPort

  static let defaultPort: Int64 = 22

  func check() throws(EngineError) {
    if defaultUser.isEmpty { throw .invalid("missing default user") }
    try Self.check(blocks: blocks, excluded: excludedBlocks)
    guard (1...65535).contains(port) else { throw .invalid("port must be from 1 to 65535") }
    let templates =
      (defaultUserTemplate ? [defaultUser] : []) + (allowedUsersTemplate ? NameList.split(allowedUsers) : [])
    for text in templates where TextTemplate(text) == nil {
      throw .invalid("default_user or allowed_users contains a template with unbalanced braces")
    }
  }

  static func check(blocks: String, excluded: String) throws(EngineError) {
    try checkBlocks(blocks, of: "cidr_list")
    try checkBlocks(excluded, of: "exclude_cidr_list entry")
  }

  private static func checkBlocks(_ list: String, of field: String) throws(EngineError) {
    for block in NameList.split(list) where !block.contains("/") || AddressBlock(block) == nil {
      throw .list(status: 400, ["failed to validate \(field): invalid CIDR address: \(block)"])
    }
  }

  /// Whether the role's CIDR lists allow passwords for the address.
  func covers(_ address: String) -> Bool {
    Self.contain(blocks, address) && !Self.contain(excludedBlocks, address)
  }

  private static func contain(_ list: String, _ address: String) -> Bool {
    NameList.split(list).contains { AddressBlock($0)?.contains(address) ?? false }
  }
}

extension PasswordRole {
  /// The fields for responses and for the stored record, without `key_type`.
  var members: JSONObject {
    var members: JSONObject = [
      "allowed_users": .string(allowedUsers), "cidr_list": .string(blocks), "default_user": .string(defaultUser),
      "exclude_cidr_list": .string(excludedBlocks), "port": .int(port),
    ]
    // Clients do not expect these fields in roles without templates.
    if allowedUsersTemplate { members["allowed_users_template"] = true }
    if defaultUserTemplate { members["default_user_template"] = true }
    return members
  }

  init(members record: JSONValue) {
    defaultUser = record["default_user"]?.stringValue ?? ""
    defaultUserTemplate = record["default_user_template"]?.boolValue ?? false
    allowedUsers = record["allowed_users"]?.stringValue ?? ""
    allowedUsersTemplate = record["allowed_users_template"]?.boolValue ?? false
    blocks = record["cidr_list"]?.stringValue ?? ""
    excludedBlocks = record["exclude_cidr_list"]?.stringValue ?? ""
    port = record["port"]?.int64Value ?? Self.defaultPort
  }
}
