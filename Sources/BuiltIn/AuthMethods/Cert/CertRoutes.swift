internal import EngineAPI
internal import Primitives
internal import TokenParameters

extension CertMethod {
  static let routes: [Route<CertMethod>] = [
    Route(
      "login", traits: .login, outbound: [.update], fields: [loginRoleField.description],
      summary: "Log in with a TLS client certificate",
      help: """
        The client shows its certificate when it connects. The first role that accepts it issues the token. Roles for \
        a single certificate come first.
        """,
      loginRole: { engine, call in try engine.match(call, requestedRole(call)).name },
      [.update: { engine, call in try engine.login(call) }]),
    Route("certs/", summary: "List the roles").listing(\.roles, paged: true),
    Route(
      "certs/{name}", fields: [.name("The name of the role. Case-insensitive.")],
      summary: "Read, write and delete a role",
      help: """
        A role accepts the certificates that its authorities issued, or exactly one certificate. A write changes \
        only the fields that it contains. Each `allowed_` field that is set needs one matching pattern, and all \
        `required_extensions` must match.
        """,
      [.read: { engine, call in try engine.role(name(call)).map { .data($0.responseFields) } ?? .none }]
    ).storing(\.roles, [.read, .update, .delete]) { engine, role, _ in .warnings(engine.warnings(about: role.token)) },
    Route(
      "crls/", fields: ListPage.fields, summary: "List the revocation lists",
      [.list: { engine, call in try ListPage(call).reply(crlFolder, in: engine.storage) }]),
    Route(
      "crls/{name}", outbound: [.create, .update],
      fields: [.name("The name of the revocation list. Case-insensitive.")] + crlFields,
      summary: "Read, write and delete a revocation list",
      help: """
        Certificates on any of the lists cannot log in. A list with a URL is fetched at once, then hourly or when \
        it expires. Only a newer, complete list of the same issuer replaces it. Until a role or login has supplied \
        the issuer's certificate, a new list can only add revocations. After a failure, the old list stays, and a \
        problem is reported. A day after that list expires, its issuer's certificates can no longer log in.
        """,
      [
        .read: { engine, call in try engine.readCRL(call) },
        .update: { engine, call in try engine.writeCRL(call) },
        .delete: { engine, call in try engine.deleteCRL(call) },
      ]),
    Route(
      "config", summary: "Read and write the settings of the auth method",
      [.read: { engine, _ in .data(try engine.configuration().responseFields) }]
    ).storing(one: \.storedConfiguration, [.read, .update]),
    checkRoute,
  ]

  /// The mount limits the tokens anyway, but the operator should know.
  private func warnings(about token: TokenParameters) -> [String] {
    let settings = context.settings()
    var warnings: [String] = []
    func check(_ name: String, _ value: TimeSpan, _ limit: TimeSpan, _ description: String) {
      guard value > limit else { return }
      warnings.append(
        "Given \(name) of \(value.seconds) seconds is greater than \(description) of \(limit.seconds) seconds")
    }
    check("ttl", token.ttl, settings.defaultTTL, "current mount/system default")
    check("max_ttl", token.maxTTL, settings.maxTTL, "current mount/system default")
    check("period", token.period, settings.maxTTL, "the backend's maximum TTL")
    return warnings
  }
}
