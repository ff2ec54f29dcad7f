internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenIssuers
internal import TokenParameters

/// The stored record of a role.
struct JWTRole: Record {
  /// How logins with this role work.
  enum Kind: String, Choice {
    /// In the browser.
    case oidc
    /// With a signed token.
    case jwt
  }

  /// How clients get the result of a login in the browser.
  enum Callback: String, Choice {
    /// The provider returns the user to the client.
    case client
    /// The provider returns the user to this server, and a command line asks for the result.
    case direct
    /// The user opens the provider's page on any device, and the client asks for the result.
    case device
  }

  /// In lower case.
  var name: String = ""
  var kind = Kind.oidc
  var userClaim = ""
  var userClaimIsPointer = false
  // In these, nil means that no request has set the value. Responses distinguish it from an empty one.
  var boundAudiences: [String]?
  var claimValues: JSONObject?
  var claimMappings: StringMap<String>?
  var scopes: [String]?
  var redirectURIs: [String]?
  var boundSubject = ""
  var claimMatching = BoundClaims.Matching.string
  var groupsClaim = ""
  var leeways = Leeways()
  var isVerbose = false
  var maxAge = TimeSpan.zero
  var callback = Callback.client
  var pollInterval = TimeSpan.seconds(5)
  var token = TokenParameters()

  var boundClaims: BoundClaims? { claimValues.map { BoundClaims(object: $0, matching: claimMatching) } }

  /// Logins with a token need a constraint. Otherwise every token of the issuer would be enough.
  var hasConstraint: Bool {
    !(boundAudiences ?? []).isEmpty || !boundSubject.isEmpty || !(boundClaims?.object.isEmpty ?? true)
      || !token.boundCIDRs.isEmpty
  }

  /// Without bound audiences, a token must have none: it may be meant for another system, which could use it here.
  func admits(audiences: [String]) -> Bool {
    guard let boundAudiences, !boundAudiences.isEmpty else { return audiences.isEmpty }
    return audiences.contains { boundAudiences.contains($0) }
  }
}
