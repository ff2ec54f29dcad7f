package import EngineAPI
package import JSONText
package import Primitives

/// The wrapped responses of one namespace. The wrapping tokens of others are invalid for it.
package struct NamespaceWrapping: Sendable {
  private let wrapping: Wrapping
  private let namespace: NamespaceID

  package init(_ wrapping: Wrapping, in namespace: NamespaceID) {
    self.wrapping = wrapping
    self.namespace = namespace
  }

  package func publicKey() throws -> WrappingPublicKey { try wrapping.publicKey() }

  package func admit(field: JSONValue?, callerToken: String, now: Timestamp) throws -> String {
    try own(wrapping.admit(field: field, callerToken: callerToken, now: now))
  }

  package func unwrap(_ text: String, caller: TokenEntry?, now: Timestamp) throws -> UnwrappedResponse {
    try wrapping.unwrap(own(text), caller: caller, now: now)
  }

  package func rewrap(_ text: String, ttl: TimeSpan?, asJWT: Bool, now: Timestamp) throws -> WrapInfo {
    try wrapping.rewrap(own(text), ttl: ttl, asJWT: asJWT, now: now)
  }

  package func lookup(_ text: String, now: Timestamp) throws -> JSONObject { try wrapping.lookup(own(text), now: now) }

  /// A used token is in no namespace any more, so this works in all.
  package func lookupError(_ text: String, now: Timestamp) -> EngineError { wrapping.lookupError(text, now: now) }

  /// Returns the token without its JWT, so that the signature is not verified again.
  private func own(_ text: String) throws -> String {
    let token = try wrapping.signer.token(text)
    guard try wrapping.namespaceID(ofToken: token) == namespace else { throw Wrapping.invalidToken }
    return token
  }
}
