internal import EngineAPI
internal import Primitives
internal import TokenParameters

/// The stored record of a role.
struct AppRoleRecord: Record {
  /// In lower case.
  var name: String = ""
  /// The folder of the role's SecretIDs in the storage. If a role is deleted and created again, it has another folder.
  var folder: String = ""
  var roleID: String = ""
  var bindsSecretID = true
  var secretIDBlocks: [String] = []
  var secretIDUses: Int64 = 0
  var secretIDTTL = TimeSpan.zero
  var hasLocalSecretIDs = false
  var token = TokenParameters()
  /// The key for the digests of the role's SecretIDs, if the role comes from another server. Otherwise the mount's key
  /// applies.
  var secretIDKey = ""

  static let schema: RecordSchema<AppRoleRecord> = RecordSchema("a role") { role in
    role.state(\.name, "name").essential()
    role.state(\.folder, "folder").essential()
    role.state(\.secretIDKey, "secret_id_key").stored(.unlessDefault)
    role.field(
      \.hasLocalSecretIDs, "local_secret_ids",
      "Whether SecretIDs stay in this cluster. It can only be set when the role is created."
    ).fixed("local_secret_ids can only be modified during role creation")
    role.field(\.bindsSecretID, AppRoleFields.bindSecretID).essential()
    role.field(\.secretIDBlocks, AppRoleFields.secretIDBlocks).olderName("bound_cidr_list").nullIfEmpty().essential()
      .adjusted { try CIDRBlocks.validated($0) { .list(status: 400, [$0]) } }
    role.field(\.secretIDUses, AppRoleFields.secretIDUses).atLeast(0, "secret_id_num_uses cannot be negative")
      .essential()
    role.field(\.secretIDTTL, AppRoleFields.secretIDTTL).essential()
    role.include(
      \.token, TokenParameters.schema(legacyNames: [.policies, .period], isRole: true, adjustsKind: true),
      storedAs: "token")
    role.field(\.roleID, AppRoleFields.roleID).shown(.never).essential()
      .checked("invalid role_id supplied, or failed to generate a role_id") { !$0.isEmpty }
  }

  /// Rejects a role without any constraint, because its RoleID alone would be enough to log in.
  func checkConstraints() throws(EngineError) {
    if !bindsSecretID, secretIDBlocks.isEmpty, token.boundCIDRs.isEmpty {
      throw .invalid("at least one constraint should be enabled on the role")
    }
  }
}

/// Lists of CIDR blocks, which are stored as the request contained them.
enum CIDRBlocks {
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
