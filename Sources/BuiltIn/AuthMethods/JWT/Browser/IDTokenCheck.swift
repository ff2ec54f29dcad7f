internal import Cryptography
internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives
internal import TokenIssuers

/// The rules for ID tokens (OpenID Connect Core 1.0, section 3.1.3.7), except for the signature.
struct IDTokenCheck {
  let issuer: String
  let clientID: String
  let role: JWTRole
  /// Nil if the login had none to send.
  let nonce: String?

  func verify(_ claims: JSONObject, now: Timestamp) throws(EngineError) {
    let registered = try RegisteredClaims(claims)
    if registered.issuer != issuer { throw .invalid("the ID token has another issuer than \(issuer)") }
    guard registered.audiences.contains(clientID) else { throw .invalid("the ID token is for another client") }
    if let bound = role.boundAudiences, !bound.isEmpty,
      !registered.audiences.contains(where: { bound.contains($0) })
    {
      throw .invalid("the ID token has none of the role's bound_audiences")
    }
    let party = claims["azp"]?.stringValue
    if party != clientID, party != nil || registered.audiences.count > 1 {
      throw .invalid("the ID token was issued to another client (azp)")
    }
    if registered.subject?.isEmpty != false { throw .invalid("the ID token has no subject") }
    guard try TokenTimes.time("exp", in: claims) != nil else {
      throw .invalid("the ID token has no expiration time (exp)")
    }
    try registered.times.check(now: now, role.leeways)
    if let nonce, claims["nonce"]?.stringValue != nonce { throw .invalid("the ID token is from another login (nonce)") }
    if role.maxAge > .zero {
      guard let authenticated = try TokenTimes.time("auth_time", in: claims) else {
        throw .invalid("the ID token does not say when the user logged in (auth_time), which max_age needs")
      }
      if now - Leeways.effective(role.leeways.clockSkew, default: .seconds(60)) > authenticated + role.maxAge {
        throw .invalid("the user logged in at the provider longer ago than max_age allows")
      }
    }
  }

  /// An ID token can name the access token and the code that belong to it (sections 3.1.3.8 and 3.3.2.10).
  static func verifyHashes(in token: SignedToken, of tokens: TokenEndpoint.Tokens) throws(EngineError) {
    // The standard names no hash for EdDSA, and providers differ.
    guard let algorithm = token.header["alg"]?.stringValue.flatMap(JWSAlgorithm.init), algorithm != .edDSA else {
      return
    }
    for (claim, value, name) in [("at_hash", tokens.accessToken, "access token"), ("c_hash", tokens.code, "code")] {
      guard let claimed = token.claims[claim]?.stringValue, !claimed.isEmpty, !value.isEmpty else { continue }
      let digest = algorithm.hash.digest(of: Array(value.utf8))
      let half = Array(digest.prefix(digest.count / 2))
      guard [false, true].contains(where: { Base64.encode(half, alphabet: .url, padded: $0) == claimed }) else {
        throw .invalid("the ID token belongs to another \(name) (\(claim))")
      }
    }
  }
}
