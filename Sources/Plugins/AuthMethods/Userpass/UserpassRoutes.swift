internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

extension UserpassMethod {
  private static let usernameField = Field.string("username", "The name of the user. Case-insensitive.")
  private static let legacyNames: TokenParameters.LegacyFieldNames = [.policies, .ttl, .maxTTL, .boundCIDRs]

  static let routes: [Route<UserpassMethod>] = [
    Route(
      "login/{username}", traits: .login,
      fields: [usernameField.description, PasswordInput.password.description],
      summary: "Log in with a password",
      help: "A wrong password and an unknown user get the same error. Too many failed logins lock the user out.",
      loginName: { _, call in username(call) },
      [.update: { engine, call in try engine.login(call) }]),
    // For names that no user can have, such as email addresses. Without this route, the response would be the error for
    // a missing token.
    Route(
      "login/{username...}", names: .exact, traits: [.login, .hidden],
      summary: "Log in with a name that no user can have",
      [.update: { _, _ in throw EngineError.unsupportedPath }]),
    Route(
      "users/", fields: ListPage.fields, summary: "List the users",
      [.list: { engine, call in try ListPage(call).reply(folder, in: engine.storage) }]),
    Route(
      "users/{username}",
      fields: [usernameField.description] + PasswordInput.fields + TokenFields.all + TokenFields.legacy(legacyNames),
      summary: "Read, write and delete a user",
      help: "A write changes only the fields that it contains. A new user needs a password or its bcrypt hash.",
      exists: { engine, call in try engine.user(username(call)) != nil },
      otherPaths: { engine, call in try engine.endpointsOfChangedFields(call) },
      [
        .read: { engine, call in try engine.read(call) },
        .update: { engine, call in try engine.write(call) },
        .delete: { engine, call in try engine.delete(call) },
      ]),
    Route(
      "users/{username}/password", fields: [usernameField.description] + PasswordInput.fields,
      summary: "Change a user's password", otherPaths: { _, call in ["users/" + username(call)] },
      [
        .update: { engine, call in
          let name = username(call)
          guard try engine.user(name) != nil else { throw EngineError.list(status: 400, ["username does not exist"]) }
          // Hash the password outside of the transaction, which can run several times.
          let hash = try PasswordInput.required(call, random: engine.context.random)
          try engine.change(name) { $0.hash = hash }
          return .none
        }
      ]),
    Route(
      "users/{username}/policies",
      fields: [usernameField.description, TokenFields.policies.description] + TokenFields.legacy(.policies),
      summary: "Change a user's policies", otherPaths: { _, call in ["users/" + username(call)] },
      [
        .update: { engine, call in
          try engine.change(username(call)) { user in
            if let policies = try user.token.value(
              call, TokenFields.policies, TokenFields.legacyPolicies, .policies, .policies)
            {
              user.token.policies = TokenParameters.sanitized(policies)
            }
          }
          return .none
        }
      ]),
    checkRoute,
  ]

  /// A write to an existing user does what the endpoints of its fields do.
  private func endpointsOfChangedFields(_ call: Call) throws -> [String] {
    guard call.operation.isWrite, try user(Self.username(call)) != nil else { return [] }
    let hasPassword = call.has(PasswordInput.password) || call.has(PasswordInput.passwordHash)
    let hasPolicies = call.has(TokenFields.policies) || call.has(TokenFields.legacyPolicies)
    return (hasPassword ? [call.path + "/password"] : []) + (hasPolicies ? [call.path + "/policies"] : [])
  }

  private func read(_ call: Call) throws -> Reply {
    guard let user = try user(Self.username(call)) else { return .none }
    return .data(user.token.responseFields.sorted)
  }

  private func write(_ call: Call) throws -> Reply {
    let key = Self.key(Self.username(call))
    let hash = try PasswordInput.hash(call, random: context.random)
    try storage.transaction { transaction in
      var user: User
      if let stored = try transaction.get(key) {
        user = try User(stored)
        if let hash { user.hash = hash }
      } else {
        guard let hash else { throw PasswordInput.missing }
        user = User(hash: hash, token: TokenParameters())
      }
      try user.token.update(from: call, legacyNames: Self.legacyNames)
      transaction.put(key, user.encoded)
    }
    return .none
  }

  private func delete(_ call: Call) throws -> Reply {
    try storage.delete(Self.key(Self.username(call)))
    return .none
  }
}
