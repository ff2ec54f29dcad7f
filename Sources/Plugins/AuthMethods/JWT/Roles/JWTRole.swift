internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenIssuers
internal import TokenParameters

/// The stored record of a role.
struct JWTRole: Sendable {
  static let damaged = StoreError.damaged("a role's record cannot be read: write the role again or restore a snapshot")

  /// How logins with this role work.
  enum Kind: String, Sendable {
    /// In the browser.
    case oidc
    /// With a signed token.
    case jwt
  }

  /// How clients get the result of a login in the browser.
  enum Callback: String, Sendable {
    /// The provider returns the user to the client.
    case client
    /// The provider returns the user to this server, and a command line asks for the result.
    case direct
    /// The user opens the provider's page on any device, and the client asks for the result.
    case device
  }

  /// In lower case.
  let name: String
  var kind = Kind.oidc
  var userClaim = ""
  var userClaimIsPointer = false
  // In these, nil means that no request has set the value. Responses distinguish it from an empty one.
  var boundAudiences: [String]?
  var boundClaims: BoundClaims?
  var claimMappings: StringMap<String>?
  var scopes: [String]?
  var redirectURIs: [String]?
  var boundSubject = ""
  /// Applies to the next bound claims, too.
  var claimMatching = BoundClaims.Matching.string
  var groupsClaim = ""
  var leeways = Leeways()
  var isVerbose = false
  var maxAge = TimeSpan.zero
  var callback = Callback.client
  var pollInterval = TimeSpan.seconds(5)
  var token = TokenParameters()

  init(name: String) { self.name = name }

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

  private var ownFields: JSONObject {
    func strings(_ texts: [String]?) -> JSONValue { texts.map { .strings($0) } ?? .null }
    let claims: JSONValue = boundClaims.map { .object($0.object) } ?? .null
    let mappings: JSONValue =
      claimMappings.map { mappings in
        .object(JSONObject(mappings.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) }))
      } ?? .null
    return [
      "allowed_redirect_uris": strings(redirectURIs),
      "bound_audiences": strings(boundAudiences),
      "bound_claims": claims,
      "bound_claims_type": .string(claimMatching.rawValue),
      "bound_subject": .string(boundSubject),
      "callback_mode": .string(callback.rawValue),
      "claim_mappings": mappings,
      "clock_skew_leeway": .int(leeways.clockSkew.seconds),
      "expiration_leeway": .int(leeways.expiration.seconds),
      "groups_claim": .string(groupsClaim),
      "max_age": .int(maxAge.seconds),
      "not_before_leeway": .int(leeways.notBefore.seconds),
      "oidc_scopes": strings(scopes),
      "poll_interval": .int(pollInterval.seconds),
      "role_type": .string(kind.rawValue),
      "user_claim": .string(userClaim),
      "user_claim_json_pointer": .bool(userClaimIsPointer),
      "verbose_oidc_logging": .bool(isVerbose),
    ]
  }

  /// The response to a read.
  var responseFields: JSONObject {
    var object = ownFields
    for member in token.responseFields.members { object[member.name] = member.value }
    return object.sorted
  }

  /// The stored record: the role's own fields as in responses, and the token parameters.
  var encoded: [UInt8] {
    var record = ownFields
    record["name"] = .string(name)
    record["token"] = .object(token.record)
    return JSONText(record).bytes
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited).objectValue,
      let name = record["name"]?.stringValue, let kind = record["role_type"]?.stringValue.flatMap(Kind.init),
      let userClaim = record["user_claim"]?.stringValue,
      let matching = record["bound_claims_type"]?.stringValue.flatMap(BoundClaims.Matching.init),
      let boundSubject = record["bound_subject"]?.stringValue, let groupsClaim = record["groups_claim"]?.stringValue,
      let token = try? TokenParameters(record: record["token"])
    else { throw Self.damaged }
    func strings(_ name: String) throws(StoreError) -> [String]? {
      guard let value = record[name] else { throw Self.damaged }
      if value.isNull { return nil }
      // To skip an element could lift a restriction.
      guard let values = value.arrayValue, values.allSatisfy({ $0.stringValue != nil }) else { throw Self.damaged }
      return values.compactMap(\.stringValue)
    }
    func seconds(_ name: String) throws(StoreError) -> TimeSpan {
      guard let seconds = record[name]?.int64Value else { throw Self.damaged }
      return .seconds(seconds)
    }
    func object(_ name: String) throws(StoreError) -> JSONObject? {
      guard let value = record[name] else { throw Self.damaged }
      if value.isNull { return nil }
      guard let object = value.objectValue else { throw Self.damaged }
      return object
    }
    self.init(name: name)
    self.kind = kind
    self.userClaim = userClaim
    userClaimIsPointer = record["user_claim_json_pointer"] == true
    boundAudiences = try strings("bound_audiences")
    boundClaims = try object("bound_claims").map { BoundClaims(object: $0, matching: matching) }
    claimMappings = try object("claim_mappings").map { object in
      StringMap(object.members.map { ($0.name, $0.value.stringValue ?? "") }) { _, last in last }
    }
    scopes = try strings("oidc_scopes")
    redirectURIs = try strings("allowed_redirect_uris")
    self.boundSubject = boundSubject
    claimMatching = matching
    self.groupsClaim = groupsClaim
    leeways = Leeways(
      expiration: try seconds("expiration_leeway"), notBefore: try seconds("not_before_leeway"),
      clockSkew: try seconds("clock_skew_leeway"))
    isVerbose = record["verbose_oidc_logging"] == true
    maxAge = try seconds("max_age")
    callback = record["callback_mode"]?.stringValue.flatMap(Callback.init) ?? .client
    pollInterval = try seconds("poll_interval")
    self.token = token
  }
}
