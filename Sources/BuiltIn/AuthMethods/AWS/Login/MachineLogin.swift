internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import TokenParameters

/// Logins of machines with their identity document, the type `ec2`.
extension AWSMethod {
  private static let idKey = "instance_id"
  private static let accountKey = "account_id"
  private static let regionKey = "region"
  private static let tagTTLKey = "tag_max_ttl"

  /// - Parameters:
  ///   - document: with a verified signature.
  ///   - nonce: nil if the client did not send any.
  func logInMachine(_ document: IdentityDocument, role roleName: String, nonce: String?, _ call: Call) throws -> Reply {
    call.origin.noteLogin { $0.subject = .init(.subject, document.machine, isVerified: true) }
    let name = roleName.isEmpty ? document.image : roleName
    let role = try loginRole(name, .ec2, call)
    if let nonce, nonce.utf8.count > AccessEntry.maximumNonceBytes {
      throw EngineError.invalid(
        "client nonce exceeding the limit of \(AccessEntry.maximumNonceBytes) characters")
    }
    let machine = try machine(document.machine, region: document.region, account: document.account)
    try check(machine, role, named: name)
    let tag = try role.tag.map { try verifiedTag(of: machine, role, $0, named: name) }

    let newNonce = nonce == nil ? context.random.uuid() : ""
    let isLastLogin = try record(document, role, named: name, tag, nonce: nonce ?? newNonce, call)
    var grant = try grant(machine, role, named: name, tag)
    if nonce == nil, !isLastLogin { grant.metadata["nonce"] = newNonce }
    return Reply(.login(grant))
  }

  /// Compares a machine with the restrictions of a role.
  func check(_ machine: Machine, _ role: AWSRole, named name: String) throws {
    guard role.admits(account: machine.account) else {
      throw EngineError.invalid("account ID \(machine.account) does not belong to role \"\(name)\"")
    }
    let bound = try role.machines.violation(by: machine) { try self.role(inProfile: $0, of: machine) }
    if let bound {
      throw EngineError.invalid("the machine \(machine.id) does not fulfil \(bound.rawValue) of role \"\(name)\"")
    }
  }

  private func verifiedTag(
    of machine: Machine, _ role: AWSRole, _ settings: TagSettings, named name: String
  ) throws -> RoleTag {
    guard let value = machine.tags[settings.key], !value.isEmpty else {
      throw EngineError.invalid("missing tag with key \"\(settings.key)\" on the instance")
    }
    guard let tag = RoleTag(value, secret: settings.secret) else {
      throw EngineError.invalid("role tag signature verification failed")
    }
    guard tag.role == name.lowercased() else {
      throw EngineError.invalid("role on the tag is not matching the role supplied")
    }
    guard tag.machine.isEmpty || tag.machine == machine.id else {
      throw EngineError.invalid("role tag is being used by an unauthorized instance")
    }
    if try deniedTag(value).exists() { throw EngineError.invalid("role tag is deny listed") }
    guard role.permits(tag) else {
      throw EngineError.invalid("policies on the role tag must be subset of policies on the role")
    }
    return tag
  }

  /// Checks whether the machine may log in again, and records the login.
  /// - Returns: whether this was its last login.
  private func record(
    _ document: IdentityDocument, _ role: AWSRole, named name: String, _ tag: RoleTag?, nonce: String, _ call: Call
  ) throws -> Bool {
    // An empty nonce means that the client wants no other login.
    let isDisallowed = role.reauthentication.isDisallowed || tag?.disallowsReauthentication == true || nonce.isEmpty
    // No token lives longer, so the entry outlives all of them.
    let lifetime = max(context.settings().maxTTL, role.token.maxTTL, role.token.explicitMaxTTL)
    // Of two first logins at the same time, one counts as the second.
    let isLast = try accessList[document.machine].change { entry, isNew in
      let secret = SecretBytes(copying: nonce.utf8)
      if isNew {
        entry = AccessEntry(role: name.lowercased(), nonce: secret, created: call.now, started: document.started)
      } else {
        try entry.admit(
          nonce: secret, started: document.started, allowsMigration: role.reauthentication.allowsMigration)
      }
      if isDisallowed { entry.nonce = nil }
      entry.updated = call.now
      entry.expires = call.now + lifetime
      return entry.nonce == nil
    }
    requestTidying(now: call.now)
    return isLast
  }

  private func grant(_ machine: Machine, _ role: AWSRole, named name: String, _ tag: RoleTag?) throws -> LoginGrant {
    let identity = try identityConfiguration()
    let alias =
      switch identity.machineAlias {
      case .roleID: role.id
      case .machineID: machine.id
      case .imageID: machine.image
      }
    var grant = LoginGrant(aliasName: alias, displayName: machine.id, policies: [])
    role.token.fill(&grant)
    let all: StringMap<String> = [
      "account_id": machine.account, "auth_type": role.kind.rawValue, "ami_id": machine.image,
      "instance_id": machine.id, "region": machine.region,
    ]
    for key in identity.machineMetadata { grant.metadata[key] = all[key] }
    grant.aliasMetadata = grant.metadata
    grant.metadata["role"] = name
    grant.metadata["role_tag_max_ttl"] = (tag?.maxTTL ?? .zero).goDescription
    if let tag, !tag.policies.isEmpty { grant.policies = tag.policies }
    grant.internalData = Self.renewalData(
      roleName: name, machine: machine.id, account: machine.account, region: machine.region,
      tagMaxTTL: tag?.maxTTL ?? .zero)
    Self.limit(&grant, by: tag?.maxTTL ?? .zero)
    return grant
  }

  private static func limit(_ grant: inout LoginGrant, by maxTTL: TimeSpan) {
    if maxTTL > .zero { grant.maxTTL = grant.maxTTL > .zero ? min(grant.maxTTL, maxTTL) : maxTTL }
  }

  static func renewalData(
    roleName: String, machine: String, account: String, region: String, tagMaxTTL: TimeSpan
  ) -> JSONObject {
    [
      roleNameKey: .string(roleName.lowercased()), idKey: .string(machine), accountKey: .string(account),
      regionKey: .string(region), tagTTLKey: .int(tagMaxTTL.seconds),
    ]
  }

  /// The machine must still run and fulfil the restrictions, and its entry must exist.
  func renewMachine(_ login: LoginGrant, _ role: AWSRole, named name: String) throws -> LoginGrant {
    func text(_ key: String) -> String { login.internalData[key]?.stringValue ?? "" }
    let id = text(Self.idKey)
    guard IdentityDocument.isPlain(id) else {
      throw EngineError.invalid("role \(name) now only admits machines: log in again")
    }
    try check(try machine(id, region: text(Self.regionKey), account: text(Self.accountKey)), role, named: name)
    let now = context.clock.now()
    let lifetime = max(context.settings().maxTTL, role.token.maxTTL, role.token.explicitMaxTTL)
    try accessList[id].change { entry, isNew in
      if isNew { throw EngineError.invalid("the entry of \(id) in identity-accesslist was deleted: log in again") }
      entry.updated = now
      entry.expires = now + lifetime
    }
    var renewed = role.token.withCurrentTTLs(of: login)
    Self.limit(&renewed, by: .seconds(login.internalData[Self.tagTTLKey]?.int64Value ?? 0))
    return renewed
  }
}
