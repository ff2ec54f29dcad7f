internal import JSONText
internal import Primitives

/// Which requests a search returns.
package enum ActivityFilter: String, CaseIterable {
  case all
  /// All but the checks that the server makes for `sys/doctor`.
  case requests
  /// Attempts to change something, refusals, and requests that wait for approval.
  case changes
  case refusals

  func includes(_ entry: AuditEntry, _ kind: RequestKind, _ outcome: RequestOutcome) -> Bool {
    if self != .all, entry.json["request"]?["probe"]?.boolValue == true { return false }
    return switch self {
    case .all, .requests: true
    case .changes: kind == .change || outcome == .refused || outcome == .waiting
    case .refusals: outcome == .refused
    }
  }

  /// Each included entry has one of these texts. Empty if any entry can be included.
  var markers: [String] {
    let refusals = ["\"error\"", "\"allowed\":false"]
    return switch self {
    case .all, .requests: []
    case .changes: (AuditEntry.writeOperations + ["approval_id"]).map { "\"\($0)\"" } + refusals
    case .refusals: refusals
    }
  }
}
