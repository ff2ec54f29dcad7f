internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Leases
internal import Primitives
internal import Tokens

/// The live tokens from the logins of one role, and their leases.
struct RoleTokens {
  private static let maxLeases: Int = 200

  private var count: Int = 0
  private var newest: Timestamp?
  /// Those of the tokens and of their descendants that have or had leases.
  private var owners: [TokenEntry] = []
  private(set) var gaps: [String] = []

  /// - Parameter fields: those of the role.
  init(_ role: String, of mount: Mount, _ fields: JSONObject, _ call: Call) throws {
    let entry = mount.entry
    var keys: StringSet = []
    var parents: StringMap<String> = [:]
    var children: [TokenEntry] = []
    let unread = try LiveTokens(call).forEach { holder in
      guard let token = holder.token else { return }
      if let parent = token.parent {
        parents[token.key] = parent.key
        if token.hasLeases { children.append(token) }
      } else if token.path.hasPrefix(entry.requestPath), Self.role(of: token).lowercased() == role.lowercased() {
        _ = keys.insert(token.key)
        count += 1
        newest = max(newest ?? token.issueTime, token.issueTime)
        if token.hasLeases { owners.append(token) }
      }
    }
    gaps = unread
    owners += children.filter { child in
      sequence(first: child.key) { parents[$0] }.prefix(parents.count + 1).contains { keys.contains($0) }
    }
    let ofRole = fields["token_type"]?.stringValue ?? ""
    let ofMount = entry.configuration.tokenType
    if ofMount == "batch" || ofMount != "service" && ofRole == "batch"
      || ofMount == "default-batch" && ofRole != "service"
    {
      gaps.append("The role issues batch tokens. They are not stored, so they and their leases cannot be listed.")
    }
  }

  var summary: JSONValue {
    ["count": .int(count), "newest_issue_time": newest.map { .string($0.rfc3339) } ?? JSONValue.null]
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

  /// Tokens that were converted from an older Vault have their role only in the data for renewals.
  private static func role(of token: TokenEntry) -> String {
    guard token.loginRole.isEmpty else { return token.loginRole }
    return (token.methodData["role"] ?? token.methodData["role_name"])?.stringValue ?? ""
  }
}
