package import AccessPolicy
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
    let request = PathRights(operation, path: path, parameters: parameters, acl: acl, in: self).request(access)
    switch acl.verdict(on: request) {
    case .open, .allowed: return true
    case .routeDecides: return !acl.denies(access, request.path)
    case .needsApproval, .denied: return false
    }
  }

  /// Whether the caller has `sudo` beside the capability on the path, without a further approval.
  package func hasSudo(_ operation: Operation, _ path: String) throws -> Bool {
    guard let access = AccessOperation(operation) else { return false }
    return try holds(AccessRequest(access, path: path, needsSudo: true))
  }

  /// Whether the caller's rules allow some such request, with the right parameters and wrapping.
  package func holds(_ request: AccessRequest) throws -> Bool {
    try token?.isRoot == true || callersACL()?.grants(request) == true
  }
}
