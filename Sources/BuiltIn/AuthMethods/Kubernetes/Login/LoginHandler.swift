internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import TokenParameters

extension KubernetesMethod {
  private static let roleField = Field.string("role", "The name of the role.", required: true)
  private static let token = Field.string("jwt", "The token of the ServiceAccount.", required: true, secret: true)
  private static let username = Field.string(
    "username", "The person who logs in. Only for roles with shared_account, which require it.")
  private static let maxUsernameBytes = 512
  private static let roleNameKey = "role"

  static let loginRoutes: [Route<KubernetesMethod>] = [
    Route(
      "login", traits: [.login, .nonBlocking],
      fields: [roleField.description.asIdentifier, token.description.asIdentifier, username.description.asIdentifier],
      summary: "Log in with the token of a ServiceAccount",
      help: "Coffer asks the cluster's API server whether the token is valid, unless local_validation is on.",
      [.update: { engine, call in try engine.login(call) }])
  ]

  private func login(_ call: Call) throws -> Reply {
    let roleName = try call.required(Self.roleField)
    let text = try call.required(Self.token)
    // Operators learn the account also if an earlier check than that of the token refuses the login.
    let parsed = Result { try ServiceAccountToken(text) }
    if case .success(let token) = parsed {
      call.origin.noteLogin { $0.subject = .init(.serviceAccount, token.account.namespace + "/" + token.account.name) }
    }
    guard let role = try roles[roleName.lowercased()].get() else {
      throw EngineError.unknownRole("invalid role name \"\(roleName)\"")
    }
    try role.token.checkAddress(of: call)
    guard let configuration = try configuration() else {
      throw EngineError(status: 500, messages: ["could not load backend configuration"])
    }
    let token = try parsed.get()
    func server() -> APIServer { apiServer(configuration.value, caller: SecretBytes(copying: Array(text.utf8))) }
    do throws(EngineError) { try token.check(audience: role.audience) } catch {
      // Only an account that lacks nothing but the audience learns which one it is.
      guard let usual = token.clusterAudience else { throw error }
      var lenient = role
      lenient.audience = usual
      guard (try? verify(token, lenient, configuration, server, call)) != nil else { throw error }
      throw EngineError(status: error.status, messages: error.messages + [Self.advice(audience: role.audience)])
    }
    try verify(token, role, configuration, server, call)

    var metadata: StringMap<String> = [
      "service_account_name": token.account.name, "service_account_namespace": token.account.namespace,
      "service_account_secret_name": token.secretName, "service_account_uid": token.account.uid,
    ]
    if configuration.value.readsAnnotations {
      try Self.callOut { () throws(EngineError) in try server().addAnnotations(of: token.account, to: &metadata) }
    }
    var grant = grant(role, named: roleName, token.account, aliasMetadata: metadata)
    if role.isAccountShared {
      // Whoever has the account's token can state any name. So the name is only a label, and the token gets no entity
      // that could count as a certain person.
      let name = try Self.statedName(call)
      grant.aliasName = ""
      grant.displayName = name
      grant.metadata["username"] = name
    }
    return Reply(.login(grant))
  }

  private static func statedName(_ call: Call) throws(EngineError) -> String {
    let name = try call.required(username, "missing username: people share the ServiceAccount of this role")
    guard name.utf8.count <= maxUsernameBytes, name.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else {
      throw .invalid("username must have at most \(maxUsernameBytes) bytes, and no control characters")
    }
    return name
  }

  /// Throws unless the token is genuine, and the role admits it.
  private func verify(
    _ token: ServiceAccountToken, _ role: KubernetesRole, _ configuration: StoredConfiguration,
    _ server: () -> APIServer, _ call: Call
  ) throws {
    try checkClaims(token, role, configuration, now: call.now)
    if configuration.value.validatesLocally {
      try validateLocally(token, role, configuration, server(), now: call.now)
    } else {
      let audiences = role.audience.isEmpty ? token.audiences : [role.audience]
      try Self.callOut { () throws(EngineError) in try server().review(token, audiences: audiences) }
    }
    call.origin.noteLogin { $0.subject?.isVerified = true }
    // Only now, because the namespace is a part of the request's path.
    if !role.admits(namespace: token.account.namespace) {
      try Self.callOut { () throws(EngineError) in try server().check(token.account, role.selectorText) }
    }
  }

  private static func advice(audience: String) -> String {
    let quoted = JSONText(JSONValue.string(audience)).string
    return "the role requires the audience \(quoted). Add the line `audiences: [\(quoted)]` to spec.kubernetes of a "
      + "VaultAuth or to serviceAccountRef of a SecretStore, or the annotation "
      + "`vault.hashicorp.com/agent-service-account-token-audience: \(quoted)` to a pod with an injected agent"
  }

  /// Runs a part of a login that waits for the API server. Logins with cached keys need none and stay on their fiber.
  static func callOut<R>(_ body: () throws(EngineError) -> R) throws(EngineError) -> R {
    guard let result = try Blocking.callOut(body) else { throw .tooManyWaiting }
    return result
  }

  /// Refuses tokens with wrong claims before it asks another system about the signature.
  private func checkClaims(
    _ token: ServiceAccountToken, _ role: KubernetesRole, _ configuration: StoredConfiguration, now: Timestamp
  ) throws {
    let settings = configuration.value
    if !settings.ignoresIssuer, !settings.issuer.isEmpty { try token.check(issuer: settings.issuer) }
    try token.check(audience: role.audience)
    try token.checkTimes(now: now)
    guard role.admits(accountName: token.account.name) else {
      throw EngineError.denied("service account name not authorized")
    }
    guard role.admits(namespace: token.account.namespace) || !role.selectorText.isEmpty else {
      throw EngineError.denied("namespace not authorized")
    }
    // Local validation verifies the signature itself.
    let keys = try settings.validatesLocally ? [] : configuredKeys(configuration)
    guard keys.isEmpty || token.signed.isSigned(byOneOf: keys, algorithms: JWSAlgorithm.allCases) else {
      throw EngineError.denied.privatelyBecause("none of the pem_keys has signed the token")
    }
  }

  /// Validates a token with the public keys of the cluster.
  func validateLocally(
    _ token: ServiceAccountToken, _ role: KubernetesRole, _ configuration: StoredConfiguration,
    _ server: @autoclosure () -> APIServer, now: Timestamp
  ) throws(EngineError) {
    if role.audience.isEmpty { throw .denied("the role needs an audience, because local_validation is on") }
    let issuer = configuration.value.issuer
    var cluster = ClusterKeys(issuer: issuer, keys: try configuredKeys(configuration))
    if cluster.keys.isEmpty {
      let keyID = token.signed.header["kid"]?.stringValue
      cluster = try keys.keys(id: keyID, configuration: configuration.index, clock: context.clock) {
        () throws(EngineError) in try server().keys(issuer: issuer)
      }
    }
    try token.verify(with: cluster, now: now)
  }

  private func grant(
    _ role: KubernetesRole, named roleName: String, _ account: ServiceAccount, aliasMetadata: StringMap<String>
  ) -> LoginGrant {
    var grant = LoginGrant(
      aliasName: role.aliasSource == .uid ? account.uid : account.namespace + "/" + account.name,
      displayName: account.namespace + "-" + account.name, policies: [])
    role.token.fill(&grant)
    grant.aliasMetadata = aliasMetadata
    for key in AliasAnnotations.reserved { grant.metadata[key] = aliasMetadata[key] }
    grant.metadata["role"] = roleName
    grant.internalData = [Self.roleNameKey: .string(roleName.lowercased())]
    return grant
  }

  /// Renews a token while its role and its ServiceAccount exist. Changed policies count from the next login on.
  func renew(_ login: LoginGrant) throws -> LoginGrant {
    let name = login.internalData[Self.roleNameKey]?.stringValue ?? ""
    guard let role = try roles[name].get() else {
      throw EngineError.invalid("role \(name) does not exist during renewal")
    }
    // The token that logged in is not kept, so only a credential of the server can ask.
    if let settings = try configuration()?.value, ownCredential(settings) != nil,
      let namespace = login.metadata["service_account_namespace"], let account = login.metadata["service_account_name"]
    {
      let uid = login.metadata["service_account_uid"] ?? ""
      let server = apiServer(settings, caller: nil)
      if try Self.callOut({ () throws(EngineError) in server.hasDeleted(account, in: namespace, uid: uid) }) {
        throw EngineError.invalid("the ServiceAccount \(namespace)/\(account) was deleted")
      }
    }
    return role.token.withCurrentTTLs(of: login)
  }
}
