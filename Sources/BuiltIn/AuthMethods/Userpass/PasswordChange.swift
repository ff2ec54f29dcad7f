internal import Cryptography
internal import EngineAPI
internal import Primitives

extension UserpassMethod {
  private static let currentPassword: Field<String> = Field.string(
    "current_password", "The password that the user has now.", secret: true
  ).asFreeText

  static let passwordChangeRoute: Route<UserpassMethod> = Route(
    "change-password", fields: [currentPassword.description, PasswordInput.password.description],
    summary: "Change the caller's own password",
    help: """
      The token must come from the user's login with this mount, which has passed any MFA. Child tokens are \
      refused. The lockout, `token_bound_cidrs` and a deny for `users/NAME` or `users/NAME/password` apply. A \
      wrong current password counts as a failed login.
      """,
    otherPaths: { _, call in caller(of: call).map { ["users/\($0)", "users/\($0)/password"] } ?? [] },
    [.update: { engine, call in try engine.changeOwnPassword(call) }])

  private static func caller(of call: Call) -> String? { call.principal?.metadata["username"]?.lowercased() }

  private func changeOwnPassword(_ call: Call) throws -> Reply {
    let name = Self.caller(of: call) ?? ""
    let current = try call.required(Self.currentPassword)
    _ = try call.required(PasswordInput.password)
    var verified: User?
    try call.origin.reauthenticate(mountAccessor: context.accessor, name: name) {
      verified = try users[name].get()
      return try login(name, user: verified, password: current, call)
    }
    let hash = try PasswordInput.required(call, random: context.random)
    try change(name) { user in
      // Otherwise, the holder of a leaked password could undo its reset.
      guard user.hash == verified?.hash else { throw EngineError.invalid("the password has changed in the meantime") }
      user.hash = hash
    }
    return .none
  }
}
