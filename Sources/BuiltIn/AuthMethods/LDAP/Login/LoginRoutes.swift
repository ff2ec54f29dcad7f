internal import EngineAPI
internal import JSONText
internal import LDAPClient
internal import Primitives
internal import SecretMemory
internal import TokenParameters

extension LDAPMethod {
  private static let username = Field.string("username", "The name of the user.")
  private static let password = Field.string(
    "password", "The user's password in the directory, at most \(maxPasswordBytes) bytes.", secret: true
  ).asFreeText
  /// A directory closes the connection if a request is too large, which would look like an outage.
  private static let maxPasswordBytes: Int = 4096

  static let loginRoutes: [Route<LDAPMethod>] = [
    Route(
      "login/{username...}", traits: .login, outbound: [.update, .create],
      fields: [username.description, password.description],
      summary: "Log in with the name and password of the directory",
      help: """
        A wrong password and an unknown user get the same error. A renewal repeats the login with the stored \
        password, so it fails after the user was deleted, or the password or the policies have changed.
        """,
      loginName: { _, call in normalized(call.capture(username.name)) },
      [.update: { engine, call in try engine.login(call) }])
  ]

  /// The name without what directories ignore when they compare names (RFC 4518): case, width, invisible characters and
  /// additional blanks. So a different spelling gives no further attempts before the lockout.
  static func normalized(_ username: String) -> String {
    // The way through upper case also folds ß and ligatures.
    let scalars = username.uppercased().lowercased().unicodeScalars.compactMap { scalar -> Unicode.Scalar? in
      let properties = scalar.properties
      if properties.isWhitespace { return " " }
      if (0xFF01...0xFF5E).contains(scalar.value) { return Unicode.Scalar(scalar.value - 0xFEE0) }
      let isInvisible =
        properties.isDefaultIgnorableCodePoint || [.control, .format].contains(properties.generalCategory)
        || [0x1806, 0xFFFC].contains(scalar.value)
      return isInvisible || accents.contains(scalar.value) ? nil : scalar
    }
    return scalars.split(separator: " ").map { String(scalars: $0) }.joined(separator: " ")
  }

  private static let accents: ClosedRange<UInt32> = 0x300...0x36F

  /// Whether the directory would take the name for one that `normalized` cannot tell: it has accents that are separate
  /// from their letters, or variants such as mathematical letters.
  private static func hasUnknownNormalForm(_ username: String) -> Bool {
    username.unicodeScalars.contains { accents.contains($0.value) }
      || normalized(username).unicodeScalars.contains { $0.properties.changesWhenNFKCCaseFolded }
  }

  private func login(_ call: Call) throws -> Reply {
    let username = call.capture(Self.username.name)
    let password = SecretBytes(copying: (try call[Self.password] ?? "").utf8)
    if password.count == 0 {
      throw EngineError.invalid("password cannot be of zero length when passwordless binds are being denied")
    }
    if password.count > Self.maxPasswordBytes {
      throw EngineError.invalid("the password is longer than \(Self.maxPasswordBytes) bytes")
    }
    if Self.hasUnknownNormalForm(username) {
      throw EngineError.invalid("the name contains Unicode variants of letters: use the usual letters")
    }
    let configuration = try configuration()
    try configuration.token.checkAddress(of: call)
    return Reply(.login(try grant(username, password, configuration)))
  }

  /// Logs in again, so that a changed password, a deleted user and other policies end the token.
  func renew(_ login: LoginGrant) throws -> LoginGrant {
    guard let username = login.internalData[Self.username.name]?.stringValue,
      let password = login.internalData[Self.password.name]?.stringValue
    else { throw EngineError.invalid("the login cannot be repeated") }
    let configuration = try configuration()
    let current: LoginGrant
    do { current = try grant(username, SecretBytes(copying: password.utf8), configuration) } catch let error
      as EngineError where error.code == .failedLogin
    {
      // As an error of the renewal.
      throw EngineError(status: error.status, messages: error.messages)
    }
    var token = configuration.token
    token.policies = current.policies
    var renewed = try token.renew(login)
    renewed.aliasName = current.aliasName
    renewed.groupAliases = current.groupAliases
    return renewed
  }

  private func grant(
    _ username: String, _ password: SecretBytes, _ configuration: MethodConfiguration
  ) throws -> LoginGrant {
    let user = try authenticate(username, password, configuration)
    context.probes.noteSuccess()
    let mapped = try mappedPolicies(of: user, configuration)
    var grant = LoginGrant(aliasName: user.name, displayName: username, policies: [])
    configuration.token.fill(&grant)
    grant.policies = TokenParameters.sanitized(grant.policies + mapped.policies)
    grant.aliasMetadata = ["name": username, "rawUsername": username, "effectiveUsername": user.name]
    grant.metadata = ["username": username]
    grant.groupAliases = mapped.groups
    grant.internalData = [
      Self.username.name: .string(username),
      Self.password.name: password.withBytes { JSONValue.string(String(decoding: $0, as: UTF8.self)) },
    ]
    return grant
  }

  static let unavailable = EngineError(status: 500, messages: ["the directory is not available; see the server's log"])

  func directoryLogin(_ session: any DirectorySession, _ configuration: MethodConfiguration) -> DirectoryLogin {
    DirectoryLogin(
      configuration: configuration.directory, session: session,
      bindAccount: { (account) throws(LDAPError) in try self.account.bind(session, as: account) },
      now: context.clock.now(), random: context.random)
  }

  private func authenticate(
    _ username: String, _ password: SecretBytes, _ configuration: MethodConfiguration
  ) throws -> DirectoryUser {
    let settings = try configuration.directory.connectionSettings()
    do throws(DirectoryLoginError) {
      let session: any DirectorySession
      do throws(LDAPError) { session = try connect(settings) } catch {
        throw DirectoryLoginError.failed(error)
      }
      return try directoryLogin(session, configuration).authenticate(username, password)
    } catch {
      context.probes.noteFailure()
      switch error {
      case .refused: throw EngineError.failedLogin("invalid credentials")
      case .barred(let reason):
        context.log("the directory refuses an account", ["username": username, "reason": reason.description])
        throw EngineError.failedLogin("invalid credentials")
          .privatelyBecause("the directory refuses the account; see the server's log")
      case .accountRefused, .noUserBase:
        context.log("a login failed because of the directory", ["reason": error.description])
        // Not a failed login, which would lock the user out.
        throw EngineError.invalid("invalid credentials")
          .privatelyBecause("the directory does not accept the method's configuration; see the server's log")
      case .nameless: throw EngineError.invalid("missing entity alias attribute value")
      case .failed(let reason):
        context.log("a login failed because of the directory", ["reason": reason.description])
        guard reason.kind == .usage else { throw Self.unavailable }
        throw EngineError(status: 500, messages: ["the method's configuration is invalid; see the server's log"])
      }
    }
  }
}
