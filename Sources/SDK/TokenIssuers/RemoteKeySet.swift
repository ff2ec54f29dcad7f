package import HTTPClientAPI
package import JOSE
internal import JSONText
package import Primitives

/// The JSON Web Key Set of an issuer.
package typealias RemoteKeySet = RemoteDocument<[VerificationKey]>

extension RemoteDocument where Value == [VerificationKey] {
  /// The number of keys in one set that are used. Without a key ID, a token is checked with each of them.
  private static var maxKeys: Int { 100 }
  /// Longer keys only cost time.
  private static var maxModulusBytes: Int { 1024 }

  /// What is wrong with an empty set.
  package static var noKeys: String {
    "the issuer publishes no usable key. If it signs with HS256, give it a signing key"
  }

  package static func keySet(at location: RemoteLocation, http: any HTTPClient, now: Timestamp) -> RemoteKeySet {
    let maxKeys = maxKeys
    let maxBytes = maxModulusBytes
    return RemoteKeySet(location, http: http, now: now) { bytes in
      guard let keys = VerificationKey.keys(inSet: bytes) else {
        let isEmpty = (try? JSONParser.parse(bytes))?.objectValue?.isEmpty == true
        return .failure(DocumentProblem(reason: isEmpty ? RemoteKeySet.noKeys : "the response is not a key set"))
      }
      return .success(Array(keys.filter { $0.key.modulusBytes <= maxBytes }.prefix(maxKeys)))
    }
  }

  /// Verifies a token with the cached keys. If none fits, fetches the sets again, because the issuer may have new keys.
  /// - Throws: if there are no keys at all because no set can be fetched.
  package static func verify(
    _ token: SignedToken, withOneOf sets: [RemoteKeySet], algorithms: [JWSAlgorithm], now: Timestamp
  ) throws -> Bool {
    // A token with another algorithm is invalid whatever the keys are, and causes no fetch.
    guard let name = token.header["alg"]?.stringValue, algorithms.contains(where: { $0.rawValue == name }) else {
      return false
    }
    var versions: [Int] = []
    var hasKeys = false
    for set in sets {
      let copy = set.cached(now: now)
      if let keys = copy.value {
        hasKeys = true
        if token.isSigned(byOneOf: keys, algorithms: algorithms) { return true }
      }
      versions.append(copy.version)
    }
    var failure: (any Error)?
    for (set, version) in zip(sets, versions) {
      do {
        guard let keys = try set.newer(than: version, now: now)?.value else { continue }
        hasKeys = true
        if token.isSigned(byOneOf: keys, algorithms: algorithms) { return true }
      } catch { failure = error }
    }
    if !hasKeys, let failure { throw failure }
    return false
  }
}
