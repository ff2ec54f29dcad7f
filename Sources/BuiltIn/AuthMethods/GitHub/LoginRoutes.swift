internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import TokenParameters

extension GitHubMethod {
  private static let tokenField = Field.string(
    "token", "The personal access token, at most \(maxTokenBytes) bytes.", required: true, secret: true)
  /// Web servers refuse a header that is too large, which would look like an outage.
  private static let maxTokenBytes: Int = 4096

  static let loginRoutes: [Route<GitHubMethod>] = [
    Route(
      "login", traits: .login, outbound: [.update, .create], fields: [tokenField.description],
      summary: "Log in with a personal access token",
      help: "GitHub requires the scope read:org for organizations and teams.",
      [
        .update: { engine, call in
          let token = SecretBytes(copying: (try call[tokenField] ?? "").utf8)
          guard let configuration = try engine.storedConfiguration.get() else {
            throw EngineError.invalid("configuration has not been set")
          }
          try configuration.token.checkAddress(of: call)
          return Reply(.login(try engine.grant(token, configuration)))
        }
      ])
  ]

  /// Asks the forge again, so that a revoked token and other teams end the login.
  func renew(_ login: LoginGrant) throws -> LoginGrant {
    guard let token = login.internalData[Self.tokenField.name]?.stringValue,
      let configuration = try storedConfiguration.get()
    else { throw EngineError.invalid("the login cannot be repeated") }
    let current = try grant(SecretBytes(copying: token.utf8), configuration)
    var parameters = configuration.token
    parameters.policies = current.policies
    guard var renewed = try? parameters.renew(login) else { throw EngineError.invalid("policies do not match") }
    renewed.aliasName = current.aliasName
    renewed.groupAliases = current.groupAliases
    return renewed
  }

  private func grant(_ token: SecretBytes, _ configuration: GitHubConfiguration) throws -> LoginGrant {
    let isToken = token.withBytes { bytes in !bytes.isEmpty && bytes.allSatisfy { $0.isASCIIGraphic } }
    guard isToken else { throw EngineError.invalid("missing or malformed token") }
    if token.count > Self.maxTokenBytes {
      throw EngineError.invalid("the token is longer than \(Self.maxTokenBytes) bytes")
    }
    let name: String
    let teams: [String]
    do throws(ForgeError) {
      let forge = forge(configuration)
      name = try forge.user(token)
      guard try forge.organizationIDs(token).contains(configuration.organizationID) else {
        throw ForgeError(description: "user is not part of required org", isRefusal: true)
      }
      teams = try forge.teams(token, organizationID: configuration.organizationID)
    } catch {
      throw EngineError(status: error.isRefusal ? 400 : 500, messages: [error.description])
    }
    var grant = LoginGrant(aliasName: name, displayName: name, policies: [])
    configuration.token.fill(&grant)
    grant.policies = TokenParameters.sanitized(
      try grant.policies + mappedPolicies(.teams, teams) + mappedPolicies(.users, [name]))
    grant.metadata = ["username": name, "org": configuration.organization]
    grant.groupAliases = teams
    grant.internalData = [
      Self.tokenField.name: token.withBytes { JSONValue.string(String(decoding: $0, as: UTF8.self)) }
    ]
    return grant
  }
}
