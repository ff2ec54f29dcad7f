internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenIssuers
internal import TokenParameters

extension JWTRole {
  /// Optional values are `essential`, which stores nil as null. Older versions refuse a record that lacks them.
  static let schema: RecordSchema<JWTRole> = RecordSchema("a role", durations: .seconds) { role in
    role.state(\.name, "name").essential()
    role.field(
      \.kind, "role_type",
      "jwt for logins with a token, oidc for logins in the browser. Each write without it sets oidc."
    ).unknownChoice { "invalid 'role_type': \($0)" }.resetIfMissing().essential()
    role.include(\.token, TokenParameters.schema(legacyNames: .all, isRole: true), storedAs: "token")
    role.field(
      \.userClaim, "user_claim", "The claim that identifies the user. It names the alias of the user's entity."
    )
    .required("a user claim must be defined on the role").essential()
    role.field(
      \.userClaimIsPointer, "user_claim_json_pointer", "Whether user_claim is a JSON pointer, such as /user/name.")
    declareLeeways(role)
    declareBrowserSettings(role)
    declareClaims(role)
    role.rule { role, _ in
      if role.kind == .jwt, !role.hasConstraint {
        throw EngineError.invalid("must have at least one bound constraint when creating/updating a role")
      }
      if role.kind == .oidc, role.callback != .device, (role.redirectURIs ?? []).isEmpty {
        throw EngineError.invalid("'allowed_redirect_uris' must be set if 'role_type' is 'oidc' or unspecified.")
      }
    }
  }

  private static func declareLeeways(_ role: SchemaBuilder<JWTRole>) {
    func leeway(_ path: WritableKeyPath<JWTRole, TimeSpan>, _ name: String, _ help: String, fallback: Int) {
      role.field(path, .signedDuration(name, "\(help) 0 means \(fallback) seconds, a negative value none.")).essential()
    }
    leeway(\.leeways.expiration, "expiration_leeway", "Lifetime of tokens without exp.", fallback: 150)
    leeway(
      \.leeways.notBefore, "not_before_leeway", "How long before exp a token without nbf and iat is valid.",
      fallback: 150)
    leeway(\.leeways.clockSkew, "clock_skew_leeway", "Accepted difference between the clocks.", fallback: 60)
  }

  private static func declareBrowserSettings(_ role: SchemaBuilder<JWTRole>) {
    role.field(\.scopes, "oidc_scopes", "More scopes to request from the provider than openid.")
      .withoutEmptyItems().essential()
    role.field(
      \.redirectURIs, "allowed_redirect_uris",
      "The URLs to which the provider may return the user. Required for role_type oidc."
    ).withoutEmptyItems().essential()
    role.field(
      \.isVerbose, "verbose_oidc_logging",
      "Log the claims of logins in the browser, to find out why a role refuses them.")
    role.field(
      \.maxAge, "max_age", "The longest time since the user entered credentials at the provider. 0 means no limit."
    ).essential()
    role.contradiction("max_age", "with role_type=jwt", cure: "set it to 0, and let the issuer's tokens expire sooner")
    {
      $0.kind == .jwt && $0.maxAge > .zero
    }
    role.field(
      \.callback, "callback_mode",
      "client returns the user to the client. direct, for command lines without a browser, returns the user to this "
        + "server, where a code from the terminal confirms the login. device uses the provider's device flow."
    ).unknownChoice { "invalid 'callback_mode': \($0)" }
    role.field(
      \.pollInterval, "poll_interval",
      "How often clients may ask for the result if callback_mode is direct or device. 5 seconds by default."
    ).checked("'poll_interval' must be between one second and one minute") { $0 >= .seconds(1) && $0 <= .minutes(1) }
  }

  private static func declareClaims(_ role: SchemaBuilder<JWTRole>) {
    role.field(\.boundAudiences, "bound_audiences", "The token must be for one of these audiences (aud).")
      .withoutEmptyItems().essential()
    role.field(\.boundSubject, "bound_subject", "The subject (sub) that the token must have.").freeText().essential()
    role.field(
      \.claimMatching, "bound_claims_type",
      "string if bound_claims contains exact values, glob if * stands for any characters. "
        + "A write of bound_claims without it sets string."
    ).unknownChoice { "invalid 'bound_claims_type': \($0)" }.resetIfMissing(beside: "bound_claims").essential()
    let claims: Field<JSONObject> = .objectOrText(
      "bound_claims",
      "Claims with the value, or a list of values, that the token must have. "
        + "A name that begins with a slash is a JSON pointer.")
    role.field(\.claimValues, claims).essential()
    role.rule { role, _ in try role.boundClaims?.check() }
    role.field(
      \.claimMappings, "claim_mappings",
      "Claims that become metadata of the token and of the alias: the claim and the metadata key."
    ).parsed(validMappings).essential()
    role.field(
      \.groupsClaim, "groups_claim",
      """
      The claim with the names of the user's groups. They select external groups by their aliases. If a valid \
      token no longer lists a group, the user leaves it, even if the role then refuses the login for that \
      reason. This does not apply if the provider has omitted the groups because there are too many.
      """
    ).essential()
  }

  private static func validMappings(_ mappings: StringMap<String>) throws(EngineError) -> StringMap<String> {
    var known: StringSet = []
    for key in mappings.map(\.value).sorted() {
      if key == "role" {
        throw .invalid("metadata key \"role\" is reserved and may not be a mapping destination")
      }
      if !known.insert(key).inserted { throw .invalid("multiple keys are mapped to metadata key \"\(key)\"") }
    }
    return mappings
  }
}
