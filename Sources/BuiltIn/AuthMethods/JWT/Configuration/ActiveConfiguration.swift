internal import EngineAPI
internal import HTTPClientAPI
internal import JOSE
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenIssuers

/// A configuration with what was fetched for it. A write of the configuration replaces it.
final class ActiveConfiguration: Sendable {
  let settings: JWTConfiguration
  let index: CommitIndex
  /// The OpenID provider; nil if the keys come from elsewhere.
  let provider: OpenIDProvider?
  let publicKeys: [VerificationKey]
  let keySets: [RemoteKeySet]
  /// The algorithms of tokens that programs log in with.
  let algorithms: [JWSAlgorithm]

  init(_ settings: JWTConfiguration, index: CommitIndex, http: any HTTPClient, now: Timestamp) {
    self.settings = settings
    self.index = index
    publicKeys = settings.publicKeys.flatMap { (try? PublicKeyText.keys(in: $0)) ?? [] }
    algorithms = settings.algorithms.isEmpty ? JWSAlgorithm.allCases : settings.algorithms
    keySets = settings.keySetLocations.map { .keySet(at: $0, http: http, now: now) }
    provider = settings.provider.url.isEmpty ? nil : OpenIDProvider(settings.provider, http: http, now: now)
  }

  /// Whether many keys may have to verify the token, because it does not name one.
  func triesManyKeys(_ token: SignedToken) -> Bool {
    publicKeys.isEmpty ? token.header["kid"] == nil : publicKeys.count > 4
  }

  /// Verifies the signature of a token that a program logs in with.
  /// - Throws: if no key verifies it, or if there are no keys because their server does not respond.
  func verify(_ token: SignedToken, now: Timestamp) throws {
    if !publicKeys.isEmpty {
      guard token.isSigned(byOneOf: publicKeys, algorithms: algorithms) else {
        throw EngineError.invalid("no known key successfully validated the token signature")
      }
      return
    }
    let sets = try provider.map { [try $0.keySet(now: now)] } ?? keySets
    guard try RemoteKeySet.verify(token, withOneOf: sets, algorithms: algorithms, now: now) else {
      throw EngineError.invalid("failed to verify id token signature" + algorithmAdvice(token))
    }
  }

  /// Empty if the token's algorithm is accepted.
  private func algorithmAdvice(_ token: SignedToken) -> String {
    let name = token.header["alg"]?.stringValue ?? ""
    if ["HS256", "HS384", "HS512"].contains(name) {
      return ": it is signed with \(name), which has no public key; give the issuer a signing key"
    }
    guard let algorithm = JWSAlgorithm(rawValue: name), !algorithms.contains(algorithm) else { return "" }
    return ": it is signed with \(name), which is not in jwt_supported_algs"
  }

  /// Fetches everything once, before the configuration is stored.
  /// - Parameter log: gets the reason of a failure.
  func check(now: Timestamp, log: (String) -> Void) throws {
    for set in keySets {
      do { _ = try set.current(now: now) } catch {
        log("\(error)")
        let url = set.location.url
        throw EngineError.invalid("error checking jwks URL " + ParsedURL(url).removingUserInfo(from: url))
          .because("\(error)").concerning(settings.keySet.url.isEmpty ? "jwks_pairs" : "jwks_url")
      }
    }
    if let provider {
      do { _ = try provider.discovery(now: now) } catch {
        log("\(error)")
        throw EngineError.invalid("error checking oidc discovery URL").because("\(error)").concerning(
          "oidc_discovery_url")
      }
    }
  }
}
