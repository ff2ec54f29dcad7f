internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let name: FieldDescription = .name("The name of the access role.")
  static let reason: Field<String> = Field.string(
    "reason", "Why you need the access: one line of at most 1,024 bytes.", required: true
  ).asFreeText
  static let ttl: Field<TimeSpan> = Field.duration("ttl", "The lifetime of the token. The default is the role's.")
}

extension SystemEngine {
  static let accessRoutes: [Route<SystemEngine>] = [
    Route(
      "access/roles/", traits: [.everyNamespace, .sudo], summary: "List the access roles",
      [.list: { .keys(try $1.namespace.accessRoles.names()) }]),
    Route(
      "access/roles/{name}", names: .lowercased, traits: [.everyNamespace, .sudo],
      fields: [Fields.name] + AccessRole.fields, summary: "Who can get which policies for a while, and who approves",
      [.read: { try readRole($1) }, .update: { try writeRole($1) }, .delete: { try deleteRole($1) }]),
    Route(
      "access/request/", traits: [.everyNamespace, .noPolicy],
      summary: "List the access roles that the caller may request", permits: { try ApprovalDesk.isOpen(to: $0) },
      [.list: { try requestableRoles($1) }]),
    Route(
      "access/request/{name}", names: .lowercased, traits: [.everyNamespace, .noPolicy, .beginsApproval],
      fields: [Fields.name, Fields.reason.description, Fields.ttl.description], summary: "Ask for temporary access",
      help: """
        For members of the role's `requester_groups`. An unknown role gets 403. The response has a wrapping token. \
        After the approval, unwrapping it creates the token.
        """,
      permits: { try ApprovalDesk($0).mayRequest($0.capture("name")) }, [.update: { try requestAccess($1) }]),
    Route(
      "access/grants/", traits: [.everyNamespace, .sudo], summary: "List the temporary access that has not ended",
      [.list: { try listGrants($1) }]),
    Route(
      "access/grants/{name}", names: .lowercased, traits: [.everyNamespace, .sudo, .keepsConfiguration],
      outbound: [.delete],
      fields: [.name("The ID of the approval.")], summary: "End a temporary access, with its leases",
      [.delete: { try endGrant($1) }]),
  ]

  private static let noGrant: EngineError = .invalid("nothing was revoked: this namespace has no such temporary access")

  private static func listGrants(_ call: Call) throws -> Reply {
    let uncollected = try call.uncollectedAccess().map { ($0.id, $0.description) }
    let grants = JSONObject(try call.accessGrants().map { ($0.token.approvalID, $0.description) } + uncollected).sorted
    return .keys(grants.names, info: grants)
  }

  private static func endGrant(_ call: Call) throws -> Reply {
    // In this order, access that is collected meanwhile is found as a grant.
    let uncollected = try call.uncollectedAccess().first { $0.id == call.capture("name") }
    if let uncollected { try call.revoke(uncollected.pending) }
    let grant = try call.accessGrants().first { $0.token.approvalID == call.capture("name") }
    if let grant { try call.end(grant) }
    if grant == nil, uncollected == nil { throw noGrant }
    return .none
  }

  /// The leases of a namespace lack the tokens of people from above.
  /// - Returns: whether there were any.
  static func revokeAccess(below prefix: String, _ call: Call) throws -> Bool {
    let folder = prefix.trimming("/").lowercased() + "/"
    guard folder.hasPrefix("sys/") else { return false }
    let grants = try call.accessGrants().filter { ($0.path + "/").hasPrefix(folder) }
    if grants.isEmpty, folder.hasPrefix("sys/access/"), folder.split(separator: "/").count < 5,
      try call.leases.names(below: folder).isEmpty
    {
      throw noGrant
    }
    for grant in grants { try call.end(grant) }
    return !grants.isEmpty
  }

  private static func role(_ call: Call) throws -> StoredRecord<AccessRole> {
    try call.namespace.accessRoles[call.capture("name")]
  }

  private static func readRole(_ call: Call) throws -> Reply {
    try role(call).get().map { .data($0.responseFields) } ?? .none
  }

  private static func writeRole(_ call: Call) throws -> Reply {
    let written = try role(call).change { role, isNew in
      try role.update(from: call, isNew: isNew)
      return role
    }
    return .warnings(written.warnings(in: try call.namespace))
  }

  private static func deleteRole(_ call: Call) throws -> Reply {
    try role(call).delete()
    return .none
  }

  private static func requestableRoles(_ call: Call) throws -> Reply {
    let roles = try ApprovalDesk(call).accessRoles()
    return .keys(roles.names, info: roles)
  }

  private static func requestAccess(_ call: Call) throws -> Reply {
    try ApprovalDesk(call).requestAccess(
      call.capture("name"), reason: call[Fields.reason] ?? "", ttl: call[Fields.ttl] ?? .zero)
  }
}
