internal import AccessPolicy
package import EngineAPI
package import JSONText
internal import Primitives
internal import Tokens

extension Session {
  /// Whether the caller's policies would let another request pass. Asking records no refusal.
  package func wouldAllow(_ operation: Operation, path: String, parameters: JSONObject = [:]) throws -> Bool {
    guard let token, let access = AccessOperation(operation)
    else { return false }
    guard namespace?.isWithin(token.namespaceID) == true else { return false }
    if token.isRoot { return true }
    guard let acl = try callersACL() else { return false }
    let rights = PathRights(operation, path: path, parameters: parameters, acl: acl, in: self)
    if rights.isOpen || rights.isForAnyToken { return true }
    if rights.hasOwnCheck, !rights.needsRule { return !acl.denies(access, rights.path) }
    let decision = acl.decide(
      access, path: rights.path, parameters: parameters, wrapTTL: nil, meaning: rights.meaning)
    return decision.isAllowed && (decision.hasSudo || !rights.needsSudo)
  }

  /// Whether the caller has `sudo` beside the capability on the path, without a further approval.
  package func hasSudo(_ operation: Operation, _ path: String) throws -> Bool {
    guard let access = AccessOperation(operation) else { return false }
    let request = AccessRequest(access, path: path, needsSudo: true)
    return try token?.isRoot == true || callersACL()?.grant(for: request)?.needsApproval == false
  }
}
