internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

enum RoleFields {
  static let name = Field.string("name", "The name of the role. Case-insensitive.")
  static let kind = Field.string(
    "role_type", "jwt for logins with a token, oidc for logins in the browser. Each write without it sets oidc.")
  static let userClaim = Field.string(
    "user_claim", "The claim that identifies the user. It names the alias of the user's entity.", required: true)
  static let userClaimIsPointer = Field.bool(
    "user_claim_json_pointer", "Whether user_claim is a JSON pointer, such as /user/name.")
  static let boundAudiences = Field.commaStrings(
    "bound_audiences", "The token must be for one of these audiences (aud).")
  static let boundSubject = Field.string("bound_subject", "The subject (sub) that the token must have.").asFreeText
  static let boundClaims = Field<JSONObject>.objectOrText(
    "bound_claims",
    "Claims with the value, or a list of values, that the token must have. "
      + "A name that begins with a slash is a JSON pointer.")
  static let claimMatching = Field.string(
    "bound_claims_type",
    "string if bound_claims contains exact values, glob if * stands for any characters. "
      + "Each write without it sets string.")
  static let claimMappings = Field.keyValues(
    "claim_mappings", "Claims that become metadata of the token and of the alias: the claim and the metadata key.")
  static let groupsClaim = Field.string(
    "groups_claim", "The claim with the names of the user's groups. They select external groups by their aliases.")
  static let scopes = Field.commaStrings("oidc_scopes", "More scopes to request from the provider than openid.")
  static let redirectURIs = Field.commaStrings(
    "allowed_redirect_uris", "The URLs to which the provider may return the user. Required for role_type oidc.")
  static let expirationLeeway = Field.signedDuration(
    "expiration_leeway", "Lifetime of tokens without exp. 0 means 150 seconds, a negative value none.")
  static let notBeforeLeeway = Field.signedDuration(
    "not_before_leeway",
    "How long before exp a token without nbf and iat is valid. 0 means 150 seconds, a negative "
      + "value none.")
  static let clockSkewLeeway = Field.signedDuration(
    "clock_skew_leeway", "Accepted difference between the clocks. 0 means 60 seconds, a negative value none.")
  static let isVerbose = Field.bool(
    "verbose_oidc_logging", "Log the claims of logins in the browser, to find out why a role refuses them.")
  static let maxAge = Field.duration(
    "max_age", "The longest time since the user entered credentials at the provider. 0 means no limit.")
  static let callback = Field.string(
    "callback_mode",
    "client returns the user to the client. direct, for command lines without a browser, returns the user to this "
      + "server, where a code from the terminal confirms the login. device uses the provider's device flow.")
  static let pollInterval = Field.duration(
    "poll_interval",
    "How often clients may ask for the result if callback_mode is direct or device. 5 seconds by "
      + "default.")

  /// The legacy field names that roles accept.
  static let legacyNames: TokenParameters.LegacyFieldNames = [
    .policies, .ttl, .maxTTL, .period, .numberOfUses, .boundCIDRs,
  ]

  static let all =
    [
      name.description, kind.description, userClaim.description, userClaimIsPointer.description,
      boundAudiences.description, boundSubject.description, boundClaims.description, claimMatching.description,
      claimMappings.description, groupsClaim.description, scopes.description, redirectURIs.description,
      expirationLeeway.description, notBeforeLeeway.description, clockSkewLeeway.description, isVerbose.description,
      maxAge.description, callback.description, pollInterval.description,
    ] + TokenFields.all + [TokenFields.checkedRoles.description] + TokenFields.legacy(legacyNames)
}
