internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives

/// The issuer of a cluster's tokens, and the public keys that verify them.
struct ClusterKeys: Sendable {
  let issuer: String
  let keys: [VerificationKey]

  func contains(id: String?) -> Bool { keys.contains { $0.id == id || $0.id == nil || id == nil } }
}

extension APIServer {
  /// Reads the keys, and the issuer if `issuer` is empty.
  ///
  /// By default, every ServiceAccount of a cluster may read both (system:service-account-issuer-discovery).
  func keys(issuer: String) throws(EngineError) -> ClusterKeys {
    var issuer = issuer
    if issuer.isEmpty {
      let discovery = try document("/.well-known/openid-configuration", "application/json")
      guard let text = (try? JSONParser.parse(discovery))?["issuer"]?.stringValue, !text.isEmpty else {
        throw Self.unavailable("its discovery document names no issuer")
      }
      issuer = text
    }
    // API servers refuse requests for the keys that accept only application/json.
    let set = try document("/openid/v1/jwks", "application/jwk-set+json")
    guard let keys = VerificationKey.keys(inSet: set), !keys.isEmpty else {
      throw Self.unavailable("its key set has no usable key")
    }
    return ClusterKeys(issuer: issuer, keys: keys)
  }

  private func document(_ path: String, _ mediaType: String) throws(EngineError) -> [UInt8] {
    let response = try get(path, mediaType: mediaType)
    guard response.isSuccess else { throw Self.unavailable("status \(response.status) for \(path)") }
    return response.body
  }

  private static func unavailable(_ reason: String) -> EngineError {
    EngineError(status: 502, messages: ["cannot read the public keys of the Kubernetes API server: \(reason)"])
  }
}
