internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

extension UserpassMethod {
  /// The hash for the check of an unknown user's password, so that the response takes as long as for an existing user.
  /// The login fails even if the password matches this hash.
  private static let dummyHash = PasswordHash("$2b$10$" + String(repeating: "M", count: 53))
  private static let usernameKey = "username"

  /// The name under which failed logins are counted. A login that is locked out gets no further than this.
  func lockoutName(_ call: Call) throws -> String {
    let name = Self.username(call)
    if try users[name].exists() { call.origin.noteLogin { $0.role = name } }
    return name
  }

  func login(_ call: Call) throws -> Reply {
    let name = Self.username(call)
    let password = try call[PasswordInput.password] ?? ""
    if password.isEmpty { throw EngineError.invalid("invalid credentials") }
    return try login(name, user: try users[name].get(), password: password, call)
  }

  func login(_ name: String, user: User?, password: String, _ call: Call) throws -> Reply {
    guard let hash = user?.hash ?? Self.dummyHash else { throw EngineError.denied }
    let isCorrect: Bool
    do throws(PasswordHashError) {
      isCorrect = try hash.matches(SecretBytes(copying: Array(password.utf8)))
    } catch { throw PasswordInput.engineError(error, maxBytes: PasswordHash.maximumCheckedBytes) }
    if user != nil { call.origin.noteLogin { $0.role = name } }
    guard isCorrect, let user else {
      throw EngineError.failedLogin("invalid username or password")
        .privatelyBecause(user == nil ? "no user has this name" : "the password is wrong")
    }
    try user.token.checkAddress(of: call)

    var grant = LoginGrant(aliasName: name, displayName: name, policies: [])
    grant.metadata = ["username": name]
    grant.internalData = [Self.usernameKey: .string(name)]
    user.token.fill(&grant)
    return Reply(.login(grant))
  }

  /// Renews a token only if its user still exists and has the same policies.
  func renew(_ login: LoginGrant) throws -> LoginGrant {
    guard let name = login.internalData[Self.usernameKey]?.stringValue, let user = try users[name].get() else {
      throw EngineError.invalid("the user no longer exists")
    }
    return try user.token.renew(login)
  }
}
