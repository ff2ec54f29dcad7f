internal import Primitives

/// What a request is for. It follows from the operation and the route, so a client cannot choose it.
package enum RequestKind: String {
  case change
  /// Also a write that only asks or computes, such as a lookup or an encryption.
  case read
  /// A login or logout, a renewal, or a sign of life.
  case session

  /// The writes of the built-in mounts that change nothing. A final slash stands for all paths below.
  private static let questions: [String] = [
    "identity/lookup/", "identity/oidc/introspect", "auth/token/lookup", "auth/token/lookup-accessor",
    "auth/token/lookup-self", "sys/audit-accessors/", "sys/audit-entries", "sys/audit-hash/", "sys/capabilities",
    "sys/capabilities-accessor", "sys/capabilities-self", "sys/control-group/request", "sys/internal/find-values",
    "sys/internal/specs/openapi", "sys/internal/ui/search", "sys/internal/ui/secret-summaries", "sys/kubernetes/check",
    "sys/leases/lookup", "sys/policies/check", "sys/policies/explain", "sys/policies/explain-self",
    "sys/policies/preview", "sys/problems/check", "sys/token-dependents", "sys/tools/", "sys/wrapping/lookup",
  ]
  private static let sessionUpkeep: [String] = [
    "auth/token/renew", "auth/token/renew-accessor", "auth/token/renew-self", "auth/token/revoke-self",
    "sys/config/watchers/", "sys/leases/renew", "sys/leases/renew/", "sys/renew", "sys/renew/",
  ]

  /// - Parameter route: what the mount's route says about its writes, if the mount still exists.
  init(of entry: AuditEntry, route: RoutePurpose?) {
    let path = entry.relativePath
    func isAmong(_ paths: [String]) -> Bool { paths.contains { $0.hasSuffix("/") ? path.hasPrefix($0) : path == $0 } }
    let isLoginCheck = path.hasPrefix("auth/") && entry.pathInMount == "config/check"
    if entry.operation == "delete" {
      self = .change
    } else if route?.isLogin == true || (entry.writes && isAmong(Self.sessionUpkeep)) {
      self = .session
    } else {
      // An encryption creates its key if that is missing.
      let isComputation = route == .computation && entry.operation != "create"
      self = !entry.writes || isComputation || isLoginCheck || isAmong(Self.questions) ? .read : .change
    }
  }
}

/// The routes of engines whose writes change no stored settings or secrets.
package enum RoutePurpose {
  case login, beginningOfLogin, computation

  var isLogin: Bool { self != .computation }
}
