internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let accessor: Field<String> = Field.string("accessor", "The accessor of the request.", required: true)
  static let reason: Field<String> = Field.string(
    "reason", "What the requester is told: one line of at most 1,024 bytes."
  ).asFreeText
}

extension SystemEngine {
  private static let deciding: RouteTraits = [.everyNamespace, .noPolicy, .namesApproval]

  static let controlGroupRoutes: [Route<SystemEngine>] = [
    Route(
      "control-group/requests/", traits: [.everyNamespace, .noPolicy],
      summary: "List the caller's open requests, and those that they may approve",
      permits: { try ApprovalDesk.isOpen(to: $0) }, [.list: { try inbox($1) }]),
    Route(
      "control-group/request", traits: [.everyNamespace, .noPolicy, .keepsConfiguration],
      fields: [Fields.accessor.description],
      summary: "The state of a request that needs approval",
      help: """
        For the requester, the approvers, and tokens with `update` on this path. Secret values are masked.

        A request's description, which lists return in `key_info`, has these fields:

        - `approval_id`, `accessor`: the ID in the audit log, and the accessor.
        - `kind`: `request`, or `access` for temporary access.
        - `status`, `approved`: `pending`, `approved`, `denied` or `withdrawn`; whether it is `approved`.
        - `request_entity`: `id`, `name`, `person`, and the token's `display_name`, such as `userpass-ann`.
        - `requester_disabled`: present only while the requester's entity is disabled or deleted. Lists leave such \
        a request out.
        - `policy_rules`: for approvers of temporary access: the paths and capabilities of each policy.
        - `request_operation`, `request_path`: what will be performed, relative to the namespace.
        - `reason`, `role`, `policies`, `access_ttl`: for temporary access, with seconds; otherwise `""`, `""`, \
        `[]` and 0.
        - `creation_time`, `expire_time`: RFC 3339.
        - `factors`: each with `name`, `group_names`, `approvals` (needed) and `approvals_given`.
        - `authorizations`: those that count now, each with `entity_id`, `entity_name`, `display_name` and `time`.
        - `denial`: null, or the same four fields and `reason`.
        - `own`, `can_approve`, `has_approved`: whether the caller is the requester, may approve and deny, and has \
        approved.

        `request_data` shows all keys, but masks KV values, secret fields, unknown fields and an audit device's \
        `headers` as `""`. Approvers see URLs, so keep credentials out of them. A database's `connection_url` is \
        masked unless it has `{{password}}` and no password. Deny a request whose target you cannot see.

        `other_paths` names what the request selects, such as the issuer behind `default` or the key in a backup. \
        Only approvers and root tokens see it.
        """,
      permits: { try ApprovalDesk.isOpen(to: $0) },
      [.update: { .data(try ApprovalDesk($1).describe($1.required(Fields.accessor))) }]),
    Route(
      "control-group/authorize", traits: deciding, fields: [Fields.accessor.description],
      summary: "Approve a request",
      help: """
        For the members of its groups, except the requester. They need no rule. The call is idempotent, and its \
        response has approved.
        """,
      permits: { try ApprovalDesk.isOpen(to: $0) }, [.update: { try approve($1) }]),
    Route(
      "control-group/deny", traits: deciding, fields: [Fields.accessor.description, Fields.reason.description],
      summary: "Deny or withdraw a request",
      help: """
        For the approvers and the requester. They need no rule. The request leaves the list, but is readable until \
        it expires.
        """,
      permits: { try ApprovalDesk.isOpen(to: $0) }, [.update: { try deny($1) }]),
    Route(
      "config/control-group", traits: .everyNamespace, fields: ApprovalSettings.fields,
      summary: "How long requests can wait for approval",
      [
        .read: { .data((try $1.namespace.approvalSettings.get() ?? ApprovalSettings()).responseFields) },
        .update: { try writeSettings($1) }, .delete: { try deleteSettings($1) },
      ]),
  ]

  private static func inbox(_ call: Call) throws -> Reply {
    let requests = try ApprovalDesk(call).inbox()
    return .keys(requests.names, info: requests)
  }

  private static func approve(_ call: Call) throws -> Reply {
    try decide(call) { desk, accessor in .data(["approved": .bool(try desk.approve(accessor))]) }
  }

  private static func deny(_ call: Call) throws -> Reply {
    try decide(call) { desk, accessor in
      try desk.deny(accessor, reason: call[Fields.reason] ?? "")
      return .none
    }
  }

  private static func decide(_ call: Call, _ decision: (ApprovalDesk, String) throws -> Reply) throws -> Reply {
    let desk = try ApprovalDesk(call)
    let accessor = try call.required(Fields.accessor)
    // The decision reports why a request cannot be read.
    let request = try? desk.auditedRequest(accessor)
    var reply = try decision(desk, accessor)
    reply.auditedChanges = request
    return reply
  }

  private static func writeSettings(_ call: Call) throws -> Reply {
    try call.namespace.approvalSettings.change { settings, isNew in try settings.update(from: call, isNew: isNew) }
    return .none
  }

  private static func deleteSettings(_ call: Call) throws -> Reply {
    try call.namespace.approvalSettings.delete()
    return .none
  }
}
