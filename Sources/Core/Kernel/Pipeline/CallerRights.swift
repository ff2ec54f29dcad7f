internal import AccessPolicy
internal import EngineAPI
package import JSONText
internal import Primitives
internal import Tokens

extension Session {
  /// Whether the caller's policies would allow this update. It is for handlers that tell what another route tells.
  package func mayUpdate(_ path: String, parameters: JSONObject) throws -> Bool {
    guard let token: TokenEntry, let state: ActiveState else { return false }
    if token.isRoot { return true }
    let acl: CompiledACL = try state.acl(for: token)
    let rights: PathRights = PathRights(.update, path: path, parameters: parameters, acl: acl, in: self)
    let decision: AccessDecision = acl.decide(
      .update, path: rights.path, parameters: parameters, wrapTTL: nil, meaning: rights.meaning)
    return decision.isAllowed && (decision.hasSudo || !rights.needsSudo)
  }
}
