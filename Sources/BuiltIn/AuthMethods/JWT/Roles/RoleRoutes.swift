internal import EngineAPI
internal import Primitives
internal import TokenParameters

extension JWTMethod {
  static let roleRoutes: [Route<JWTMethod>] = [
    Route("role/", summary: "List the roles").listing(\.roles, paged: true),
    Route(
      "role/{name}", fields: [.name("The name of the role. Case-insensitive.")],
      summary: "Read, write and delete a role",
      help: "A write changes the fields that it contains, and sets role_type in any case."
    ).storing(\.roles) { engine, role, call in
      role.name = call.capture("name")
      return try engine.review(role)
    },
  ]

  private func review(_ role: JWTRole) throws -> Reply {
    let maxPeriod = context.settings().maxTTL
    if role.token.period > maxPeriod {
      throw EngineError.invalid(
        "'period' of '\"\(role.token.period.goDescription)\"' is greater than the backend's maximum lease TTL of "
          + "'\"\(maxPeriod.goDescription)\"'")
    }
    let verbose = "verbose_oidc_logging writes the claims of users to the server's log; switch it off after use"
    return .warnings(role.isVerbose ? [verbose] : [])
  }
}
