internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import TokenParameters

extension UserpassMethod {
  private static let usernameField = Field.string("username", "The name of the user. Case-insensitive.")

  static let routes: [Route<UserpassMethod>] = [
    Route(
      "login/{username}", traits: .login,
      fields: [usernameField.description, PasswordInput.password.description],
      summary: "Log in with a password",
      help: "A wrong password and an unknown user get the same error. Too many failed logins lock the user out.",
      loginName: { engine, call in try engine.lockoutName(call) },
      [.update: { engine, call in try engine.login(call) }]),
    // For names that no user can have, such as email addresses. Without this route, the response would be the error for
    // a missing token.
    Route(
      "login/{username...}", names: .exact, traits: [.login, .hidden],
      summary: "Log in with a name that no user can have",
      [.update: { _, _ in throw EngineError.unsupportedPath.privatelyBecause("no user can have this name") }]),
    Route("users/", summary: "List the users").listing(\.users, paged: true),
    Route(
      "users/{username}", fields: [usernameField.description] + PasswordInput.fields,
      summary: "Read, write and delete a user",
      help: """
        A write changes only the fields that it contains. A new user needs a password or its bcrypt hash. Names \
        are case-insensitive. After a change of the policies, the user's tokens cannot be renewed. A deletion \
        revokes the tokens of the user's logins with their children and leases, and deletes the user's alias. The \
        entity stays, and so do the orphans that the user has created.
        """,
      otherPaths: { engine, call in try engine.endpointsOfChangedFields(call) },
      [.update: { engine, call in try engine.write(call) }, .delete: { engine, call in try engine.delete(call) }]
    ).storing(\.users),
    Route(
      "users/{username}/password", fields: [usernameField.description] + PasswordInput.fields,
      summary: "Change a user's password", otherPaths: { _, call in ["users/" + username(call)] },
      [
        .update: { engine, call in
          let name = username(call)
          guard try engine.users[name].exists() else { throw unknownUser }
          // Hash the password outside of the transaction, which can run several times.
          let hash = try PasswordInput.required(call, random: engine.context.random)
          try engine.change(name) { $0.hash = hash }
          return .none
        }
      ]),
    Route(
      "users/{username}/policies",
      fields: [usernameField.description, TokenFields.policies.description, TokenFields.legacyPolicies.description],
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
    passwordChangeRoute,
    checkRoute,
  ]

  /// A write to an existing user does what the endpoints of its fields do.
  private func endpointsOfChangedFields(_ call: Call) throws -> [String] {
    guard call.operation.isWrite, try users[Self.username(call)].exists() else { return [] }
    let hasPassword = call.has(PasswordInput.password) || call.has(PasswordInput.passwordHash)
    let hasPolicies = call.has(TokenFields.policies) || call.has(TokenFields.legacyPolicies)
    return (hasPassword ? [call.path + "/password"] : []) + (hasPolicies ? [call.path + "/policies"] : [])
  }

  private func write(_ call: Call) throws -> Reply {
    let hash = try PasswordInput.hash(call, random: context.random)
    try users[Self.username(call)].change { user, isNew in
      user.hash = hash ?? user.hash
      if user.hash == nil { throw PasswordInput.missing }
      try user.update(from: call, isNew: isNew)
    }
    return .none
  }

  private func delete(_ call: Call) throws -> Reply {
    let name = Self.username(call)
    func endLogins() throws -> Bool {
      try call.origin.endLogins(mountAccessor: context.accessor, name: name, loginFolder: call.mountPoint + "login/")
    }
    let exists = try users[name].exists()
    // A damaged record must not keep its user.
    let type = (try? users[name].get())?.token.kind
    // The user is not gone before its access is, even after a crash. The second time is for logins in between.
    _ = try endLogins()
    try users[name].delete()
    let hasBatchTokens = try endLogins() || type == .batch || type == .defaultBatch
    guard exists else { return .unchanged(because: "no user has this name") }
    let warning = "batch tokens cannot be revoked: those of this user work until they expire"
    return .warnings([], notes: hasBatchTokens ? [warning] : [])
  }
}
