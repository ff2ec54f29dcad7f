internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Leases
internal import Primitives
internal import Tokens

/// Counts the live tokens of one role, and lists their leases.
struct RoleUsage {
  private static let maxLeases: Int = 200

  private var logins: Int = 0
  private var created: Int = 0
  private var newest: Timestamp?
  /// The tokens of the role's own namespace that have or had leases.
  private var owners: [TokenEntry] = []

  mutating func add(_ holder: PolicyHolder, _ relation: RoleHolders.Relation, isBelow: Bool) {
    guard let token = holder.token, relation != .other else { return }
    if relation == .login {
      logins += 1
      newest = max(newest ?? token.issueTime, token.issueTime)
    } else {
      created += 1
    }
    if token.hasLeases, !isBelow { owners.append(token) }
  }

  var summary: JSONValue {
    [
      "count": .int(logins), "created": .int(created),
      "newest_issue_time": newest.map { .string($0.rfc3339) } ?? JSONValue.null,
    ]
  }

  /// Leaves out what the caller's policies hide in `sys/leases/detailed`.
  func leases(_ call: Call) throws -> (rows: [JSONValue], gaps: [String]) {
    let filter = try call.origin.nameFilter(.scan, "sys/leases/lookup/")
    let deadline = Deadline(after: HolderDirectory.timeLimit)
    var rows: [JSONValue] = []
    var gaps: [String] = []
    for token in owners {
      if deadline.hasPassed { return (rows, gaps + ["Not all leases were found in time."]) }
      let found = try call.leases.details(ownedBy: token, limit: Self.maxLeases + 1, filter: filter, now: call.now)
      rows += found.rows.map { .object($0) }
      if rows.count > Self.maxLeases {
        return (Array(rows.prefix(Self.maxLeases)), gaps + ["Only \(Self.maxLeases) leases are listed."])
      }
      if !found.isComplete { gaps = ["Leases in other namespaces, and those that your policies deny, are left out."] }
    }
    return (rows, gaps)
  }
}
