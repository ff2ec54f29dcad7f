internal import AccessPolicy
package import EngineAPI
package import JSONText
internal import Primitives
internal import Tokens

extension Session {
  /// Whether the caller's policies would let another request pass. Asking records no refusal.
  package func wouldAllow(_ operation: Operation, path: String, parameters: JSONObject = [:]) throws -> Bool {
    guard let state: ActiveState, let namespace: Namespace, let token: TokenEntry,
      let access: AccessOperation = AccessOperation(operation)
    else { return false }
    guard namespace.isWithin(token.namespaceID) else { return false }
    if token.isRoot { return true }
    let acl: CompiledACL = try state.acl(for: token, in: namespace)
    let rights: PathRights = PathRights(operation, path: path, parameters: parameters, acl: acl, in: self)
    if rights.isOpen || rights.isForAnyToken { return true }
    let decision: AccessDecision = acl.decide(
      access, path: rights.path, parameters: parameters, wrapTTL: nil, meaning: rights.meaning)
    return decision.isAllowed && (decision.hasSudo || !rights.needsSudo)
  }
}
