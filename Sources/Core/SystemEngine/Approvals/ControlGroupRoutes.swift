internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let accessor: Field<String> = Field.string("accessor", "The accessor of the request.", required: true)
  static let reason: Field<String> = Field.string("reason", "What the requester is told.").asFreeText
}

extension SystemEngine {
  private static let deciding: RouteTraits = [.everyNamespace, .noPolicy, .namesApproval]

  static let controlGroupRoutes: [Route<SystemEngine>] = [
    Route(
      "control-group/requests/", traits: [.everyNamespace, .noPolicy],
      summary: "List the caller's open requests, and those that they may approve",
      permits: { try ApprovalDesk.isOpen(to: $0) }, [.list: { try inbox($1) }]),
    Route(
      "control-group/request", traits: [.everyNamespace, .noPolicy], fields: [Fields.accessor.description],
      summary: "The state of a request that needs approval",
      help: "For the requester, the approvers, and tokens with `update` on this path. Secret values are masked.",
      permits: { try ApprovalDesk.isOpen(to: $0) },
      [.update: { .data(try ApprovalDesk($1).describe($1.required(Fields.accessor))) }]),
    Route(
      "control-group/authorize", traits: deciding, fields: [Fields.accessor.description],
      summary: "Approve a request", help: "For the members of its groups, except the requester. They need no rule.",
      permits: { try ApprovalDesk.isOpen(to: $0) }, [.update: { try approve($1) }]),
    Route(
      "control-group/deny", traits: deciding, fields: [Fields.accessor.description, Fields.reason.description],
      summary: "Deny or withdraw a request", help: "For the approvers and the requester. They need no rule.",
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
    .data(["approved": .bool(try ApprovalDesk(call).approve(call.required(Fields.accessor)))])
  }

  private static func deny(_ call: Call) throws -> Reply {
    try ApprovalDesk(call).deny(call.required(Fields.accessor), reason: call[Fields.reason] ?? "")
    return .none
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
