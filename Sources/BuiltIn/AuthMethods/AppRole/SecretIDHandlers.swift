internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

extension AppRoleMethod {
  // MARK: Create

  func createSecretID(_ call: Call) throws -> Reply { try create(context.random.uuid(), call) }

  func createCustomSecretID(_ call: Call) throws -> Reply {
    try create(try call.required(AppRoleFields.secretID), call)
  }

  private func create(_ text: String, _ call: Call) throws -> Reply {
    let accessor = context.random.uuid()
    let secretID = try storage.transaction { transaction in
      let role = try role(call, &transaction)
      let digest = try digest(secretID: text, of: role)
      let secretID = try newSecretID(of: role, call, accessor: accessor)
      let key = Self.secretIDs(role) + digest
      if let bytes = try transaction.get(key) {
        let old = try SecretID(bytes)
        guard old.isExpired(at: call.now) else {
          throw EngineError.list(status: 400, ["failed to store secret_id: SecretID is already registered"])
        }
        transaction.delete(Self.accessors(role) + old.accessor)
      }
      transaction.put(key, secretID.encoded)
      transaction.put(Self.accessors(role) + accessor, Array(digest.utf8))
      return secretID
    }
    context.requestWork(context.clock.now() + Tidying.interval)
    var reply = Reply.data([
      "secret_id": .string(text), "secret_id_accessor": .string(accessor),
      "secret_id_num_uses": .int(secretID.usesLeft), "secret_id_ttl": .int(secretID.ttl.seconds),
    ])
    reply.wrappedAccessor = accessor
    return reply
  }

  private func newSecretID(of role: AppRoleRecord, _ call: Call, accessor: String) throws -> SecretID {
    guard role.bindsSecretID else { throw EngineError.invalid("bind_secret_id is not set on the role") }
    let blocks = try CIDRBlocks.validated(try call[AppRoleFields.cidrList] ?? [], error: { .list(status: 400, [$0]) })
    try CIDRBlocks.checkSubset(blocks, of: role.secretIDBlocks)
    let tokenBlocks = try CIDRBlocks.validated(
      try call[AppRoleFields.tokenBlocks] ?? [], of: "token CIDR", error: { .list(status: 400, [$0]) })
    try CIDRBlocks.checkSubset(tokenBlocks, of: role.token.boundCIDRs.map(CIDRBlocks.notation))

    let uses = try call[AppRoleFields.uses] ?? role.secretIDUses
    if uses < 0 { throw EngineError.invalid("num_uses cannot be negative") }
    if role.secretIDUses > 0, uses == 0 || uses > role.secretIDUses {
      throw EngineError.invalid("num_uses cannot be higher than the role's secret_id_num_uses")
    }
    let ttl = try call[AppRoleFields.ttl] ?? role.secretIDTTL
    if role.secretIDTTL > .zero, ttl == .zero || ttl > role.secretIDTTL {
      throw EngineError.invalid("ttl cannot be longer than the role's secret_id_ttl")
    }
    return SecretID(
      accessor: accessor, usesLeft: uses, ttl: min(ttl, context.settings().maxTTL), requestedTTL: ttl,
      created: call.now,
      metadata: try MetadataText.parse(try call[AppRoleFields.metadata] ?? ""), blocks: blocks, tokenBlocks: tokenBlocks
    )
  }

  // MARK: Look up and destroy

  func listSecretIDs(_ call: Call) throws -> Reply {
    let role = try requiredRole(call, status: 400)
    return try ListPage(call).reply(Self.accessors(role), in: storage)
  }

  func lookUpSecretID(_ call: Call) throws -> Reply {
    let text = try call.required(AppRoleFields.secretID)
    let role = try roleOfSecretID(call)
    guard let secretID = try secretID(digest: try digest(secretID: text, of: role), of: role, now: call.now) else {
      return .none
    }
    return Self.description(of: secretID)
  }

  func destroySecretID(_ call: Call) throws -> Reply {
    let text = try call.required(AppRoleFields.secretID)
    let role = try requiredRole(call)
    try destroy(digest: try digest(secretID: text, of: role), of: role)
    return .none
  }

  func lookUpAccessor(_ call: Call) throws -> Reply {
    let accessor = try call.required(AppRoleFields.accessor)
    let role = try roleOfSecretID(call)
    guard let digest = try digest(accessor: accessor, of: role),
      let secretID = try secretID(digest: digest, of: role, now: call.now)
    else {
      // On 404, clients conclude that the SecretID no longer exists, and create another one.
      if try belongsToOtherRole(accessor: accessor) { return .none }
      var reply = Reply.data(["error": .string(Self.unknownAccessor(accessor))])
      reply.status = 404
      return reply
    }
    return Self.description(of: secretID)
  }

  func destroyAccessor(_ call: Call) throws -> Reply {
    let accessor = try call.required(AppRoleFields.accessor)
    let role = try requiredRole(call)
    guard let digest = try digest(accessor: accessor, of: role) else {
      if try belongsToOtherRole(accessor: accessor) { throw EngineError.denied("invalid secret id accessor") }
      throw EngineError.list(status: 400, [Self.unknownAccessor(accessor)])
    }
    try destroy(digest: digest, of: role)
    return .none
  }

  private static func description(of secretID: SecretID) -> Reply {
    var reply = Reply.data(secretID.responseFields)
    reply.wrappedAccessor = secretID.accessor
    return reply
  }

  private static func unknownAccessor(_ accessor: String) -> String {
    "failed to find accessor entry for secret_id_accessor: \"\(accessor)\""
  }

  /// Nil if the SecretID does not exist or is expired, even if its record is not deleted yet.
  func secretID(digest: String, of role: AppRoleRecord, now: Timestamp) throws -> SecretID? {
    let secretID = try secretIDCache.record(Self.secretIDs(role) + digest, in: storage) { try SecretID($0) }
    return secretID?.isExpired(at: now) == true ? nil : secretID
  }

  private func digest(accessor: String, of role: AppRoleRecord) throws -> String? {
    guard Self.isAccessor(accessor) else { return nil }
    return try storage.get(Self.accessors(role) + accessor).map { String(decoding: $0.bytes, as: UTF8.self) }
  }

  /// Other strings are not looked up, because the store may not accept them as a key.
  private static func isAccessor(_ text: String) -> Bool {
    text.utf8.count == 36 && !text.utf8.contains(UInt8(ascii: "/"))
  }

  /// Whether another role has the accessor. Call it only if the role of the request does not have it.
  private func belongsToOtherRole(accessor: String) throws -> Bool {
    guard Self.isAccessor(accessor) else { return false }
    return try storage.list(Self.accessorFolders).contains { folder in
      try storage.get(Self.accessorFolders + folder + accessor) != nil
    }
  }

  private func destroy(digest: String, of role: AppRoleRecord) throws {
    try storage.transaction { transaction in try Self.destroy(digest: digest, of: role, &transaction) }
  }

  static func destroy(digest: String, of role: AppRoleRecord, _ transaction: inout Transaction) throws {
    guard let bytes = try transaction.get(secretIDs(role) + digest) else { return }
    transaction.delete(secretIDs(role) + digest)
    if let secretID = try? SecretID(bytes) { transaction.delete(accessors(role) + secretID.accessor) }
  }
}
