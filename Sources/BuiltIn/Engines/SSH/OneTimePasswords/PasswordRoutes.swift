internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

private enum Fields {
  static let username = Field.string("username", "The user for the login. By default the role's default_user.")
  static let address = Field.string("ip", "The address of the machine.", required: true)
  static let password = Field.string("otp", "The one-time password to verify.", required: true, secret: true)
}

extension SSHMount {
  static let passwordRoutes: [Route<SSHMount>] = [
    Route(
      "creds/{role:any}",
      fields: [SSHRole.nameField, Fields.username.description, Fields.address.description],
      summary: "Create a one-time password", help: "The password is valid until it is used or its lease ends.",
      [.update: { engine, call in try engine.makePassword(call) }]),
    Route(
      "verify", traits: .unauthenticated, fields: [Fields.password.description],
      summary: "Verify and invalidate a one-time password",
      help: "The helper program on a machine calls this for each login.",
      [.update: { engine, call in try engine.verify(call) }]),
    Route(
      "lookup", fields: [Fields.address.description], summary: "List the roles that create passwords for an address",
      [.update: { engine, call in try engine.lookUp(call) }]),
    zeroAddressRoute,
  ]

  // MARK: Create

  private func makePassword(_ call: Call) throws -> Reply {
    let name = try Self.roleName(call)
    let address = try Self.address(call)
    guard let stored = try role(named: name) else { throw EngineError.invalid("Role \"\(name)\" not found") }
    guard case .password(let role) = stored else {
      throw EngineError.invalid("role \"\(name)\" is not of key type otp")
    }
    let username = try Self.username(call, role)
    if try !zeroAddressRoles().contains(name), !role.machines.include(address) {
      throw EngineError.invalid("Error validating IP: IP does not belong to role")
    }

    let password = context.random.uuid()
    let digest = OneTimePassword.digest(password)
    let ttl = role.lifetime(context.settings())
    let record = OneTimePassword(username: username, address: address, roleName: name, expires: call.now + ttl)
    try storage.put(Self.passwordKey(digest), record.encoded)
    var reply = Reply.data([
      "ip": .string(address), "key": .string(password), "key_type": "otp", "port": .int(role.port),
      "username": .string(username),
    ])
    reply.lease = LeaseRequest(
      kind: OneTimePassword.leaseKind, internalData: ["digest": .string(digest)], ttl: ttl, maxTTL: .zero,
      renewable: false)
    return reply
  }

  private static func address(_ call: Call) throws(EngineError) -> String {
    let text = try call.required(Fields.address, "Missing ip")
    guard !text.contains("/"), AddressBlock(text) != nil else { throw .invalid("Invalid IP \"\(text)\"") }
    return text
  }

  private static func username(_ call: Call, _ role: PasswordRole) throws(EngineError) -> String {
    let defaultUser = try NameList.rendered(
      role.users.defaultName, isTemplate: role.users.defaultIsTemplate, allowsCommas: false, call)
    let requested = try call[Fields.username] ?? ""
    if requested.isEmpty || NameList.areSame(requested, defaultUser) { return defaultUser }
    guard requested.utf8.count <= 256, requested.utf8.allSatisfy({ $0 > 0x20 && $0 != 0x7F }) else {
      throw .invalid("username is too long, or contains spaces or control characters")
    }
    let list = role.users.allowed.trimmingASCIIWhitespace()
    if list.isEmpty {
      throw .invalid("Username has to be either in allowed users list or has to be a default username")
    }
    if list == "*" { return requested }
    let allowed = try NameList.allowed(
      list, isTemplate: role.users.allowedIsTemplate, allowsCommas: role.users.allowsCommas, call)
    guard allowed.contains(where: { NameList.areSame($0, requested) }) else {
      throw .invalid("Username is not present is allowed users list")
    }
    return requested
  }

  // MARK: Verify

  private func verify(_ call: Call) throws -> Reply {
    let password = try call[Fields.password] ?? ""
    // The helper program sends this to test its connection to the server.
    if password == "verify-echo-request" { return .data(["message": "verify-echo-response"]) }
    let key = Self.passwordKey(OneTimePassword.digest(password))
    let found = try storage.transaction { transaction -> OneTimePassword? in
      guard let bytes = try transaction.get(key) else { return nil }
      transaction.delete(key)
      return try OneTimePassword(encoded: bytes)
    }
    guard let found, call.now < found.expires else { throw EngineError.invalid("OTP not found") }
    return .data(found.responseFields)
  }

  private func lookUp(_ call: Call) throws -> Reply {
    let address = try Self.address(call)
    let zeroAddressRoles = try Self.zeroAddressRoles(try storage.get(Self.zeroAddressKey)?.bytes)
    var names: [String] = []
    for name in try storage.list(Self.roles) {
      if zeroAddressRoles.contains(name) {
        names.append(name)
      } else if case .password(let role) = try role(named: name), role.machines.include(address) {
        names.append(name)
      }
    }
    return .data(["roles": names.isEmpty ? .null : .strings(names)])
  }
}
