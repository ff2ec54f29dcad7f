internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives

struct ServiceAccount: Sendable, Equatable {
  let namespace: String
  let name: String
  let uid: String

  /// The name under which the API server knows the account.
  var username: String { "system:serviceaccount:\(namespace):\(name)" }
}

/// A ServiceAccount's token with what it claims. Its claims count only after the API server or a signature has
/// confirmed it.
struct ServiceAccountToken: Sendable {
  let text: String
  let signed: SignedToken
  let account: ServiceAccount
  /// The Secret that contains the token; empty for tokens of the TokenRequest API.
  let secretName: String
  /// Tokens in Secrets have no expiration time.
  let isLegacy: Bool
  let issuer: String
  let audiences: [String]

  /// - Throws: 403 if the text is not a ServiceAccount's token.
  init(_ text: String) throws(EngineError) {
    // An unknown algorithm, such as `none`, means that the token is not signed.
    guard let signed = SignedToken(text), signed.header["alg"]?.stringValue.flatMap(JWSAlgorithm.init) != nil
    else { throw .denied.privatelyBecause("the field jwt is not a signed token") }
    self.text = text
    self.signed = signed
    let claims = signed.claims
    let details = claims["kubernetes.io"]
    let isLegacy = details == nil
    self.isLegacy = isLegacy
    func claim(_ legacyName: String, _ value: JSONValue?) -> String {
      (isLegacy ? claims["kubernetes.io/serviceaccount/" + legacyName] : value)?.stringValue ?? ""
    }
    account = ServiceAccount(
      namespace: claim("namespace", details?["namespace"]),
      name: claim("service-account.name", details?["serviceaccount"]?["name"]),
      uid: claim("service-account.uid", details?["serviceaccount"]?["uid"]))
    secretName = claim("secret.name", nil)
    issuer = claims["iss"]?.stringValue ?? ""
    switch claims["aud"] {
    case .string(let audience)?: audiences = [audience]
    case .array(let values)?: audiences = values.compactMap(\.stringValue)
    default: audiences = []
    }
    if account.namespace.isEmpty || account.name.isEmpty || account.uid.isEmpty {
      throw .denied("the JWT is not the token of a ServiceAccount")
    }
  }
}

extension ServiceAccountToken {
  /// How much the clocks of the cluster and of this server may differ.
  private static let clockSkew = TimeSpan.seconds(60)
  private static let expired = EngineError.denied("invalid expiration time (exp) claim: token is expired")

  /// - Parameter issuer: nil for any.
  func check(issuer expected: String?) throws(EngineError) {
    if let expected, issuer != expected { throw .denied("invalid issuer (iss) claim") }
  }

  func check(audience: String) throws(EngineError) {
    guard audience.isEmpty || audiences.contains(audience) else {
      throw .denied("invalid audience (aud) claim: audience claim does not match any expected audience")
    }
  }

  /// The audience that a cluster gives to tokens whose manifests name none. Nil if this token does not have it.
  var clusterAudience: String? { audiences.first { $0 == issuer || $0.hasPrefix("https://kubernetes.default.svc") } }

  func checkTimes(now: Timestamp) throws(EngineError) {
    if let end = time(signed.claims["exp"]), now - Self.clockSkew > end { throw Self.expired }
    if let start = time(signed.claims["nbf"]), now + Self.clockSkew < start {
      throw .denied("invalid not before (nbf) claim: token not yet valid")
    }
    if let issued = time(signed.claims["iat"]), now + Self.clockSkew < issued {
      throw .denied("invalid issued at (iat) claim: token issued in the future")
    }
  }

  /// Verifies the token without the API server.
  ///
  /// API servers extend the expiration time of pods' tokens to a year, for programs that never read a new one. The
  /// claim `warnafter` contains the time that was requested. Only the API server knows whether the pod still exists, so
  /// without it, the token counts until then.
  func verify(with cluster: ClusterKeys, now: Timestamp) throws(EngineError) {
    guard !isLegacy, let end = time(signed.claims["exp"]) else {
      throw .denied("tokens without an expiration time are refused, because local_validation is on")
    }
    try check(issuer: cluster.issuer)
    let requestedEnd = time(signed.claims["kubernetes.io"]?["warnafter"]) ?? end
    if now - Self.clockSkew > min(end, requestedEnd) { throw Self.expired }
    guard signed.claims["sub"]?.stringValue == account.username,
      signed.isSigned(byOneOf: cluster.keys, algorithms: JWSAlgorithm.allCases)
    else { throw .denied.privatelyBecause("no key of the cluster has signed the token for this ServiceAccount") }
  }

  private func time(_ claim: JSONValue?) -> Timestamp? {
    claim?.numberValue.map { Timestamp(seconds: $0.int64 ?? Int64(exactly: $0.double.rounded()) ?? 0) }
  }
}
