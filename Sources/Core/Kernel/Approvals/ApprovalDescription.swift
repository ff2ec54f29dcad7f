internal import EngineAPI
internal import JSONText
internal import Primitives

/// A request as responses and events show it.
extension ApprovalTally {
  private var kind: String { request.access == nil ? "request" : "access" }

  func description(for caller: ApprovalSigner) -> JSONObject {
    var data: JSONObject = [
      "approval_id": .string(request.id), "accessor": .string(request.accessor), "kind": .string(kind),
      "status": .string(status.rawValue), "approved": .bool(status == .approved),
      "request_operation": .string(request.operation), "request_path": .string(request.path),
      "reason": .string(request.requester.reason), "creation_time": request.requester.time.shown,
      "expire_time": request.expires.shown,
    ]
    data["request_entity"] = [
      "id": .string(requester.entityID), "name": .string(requester.name),
      "display_name": .string(request.requester.displayName), "person": .string(requester.person),
    ]
    if !requester.isEnabled { data["requester_disabled"] = true }
    let access = request.access ?? ApprovalRequest.Access()
    data["role"] = .string(access.role)
    data["policies"] = .strings(access.policies)
    data["access_ttl"] = access.ttl.shown
    data["factors"] = .array(request.factors.map(progress))
    data["authorizations"] = .array(approvers.map { .object($0.json) })
    var denial = denier?.json
    denial?["reason"] = .string(request.denial?.reason ?? "")
    data["denial"] = denial.shown
    data["own"] = .bool(isRequester(caller))
    data["can_approve"] = .bool(denier == nil && mayApprove(caller))
    data["has_approved"] = .bool(hasApproved(caller))
    return data
  }

  private func progress(of factor: ApprovalRequest.Factor) -> JSONValue {
    [
      "name": .string(factor.name), "group_names": .strings(factor.groupNames), "approvals": .int(factor.approvals),
      "approvals_given": .int(approvals(for: factor)),
    ]
  }

  func event(_ change: String, in namespace: NamespacePath) -> ChangeEvent {
    var metadata: StringMap<String> = [
      "accessor": request.accessor, "approval_id": request.id, "kind": kind, "status": status.rawValue,
      "requester": request.requester.displayName, "requester_id": requester.entityID,
      "request_namespace": namespace.description, "request_operation": request.operation, "request_path": request.path,
      "expire_time": request.expires.rfc3339, "requester_name": requester.name, "requester_person": requester.person,
    ]
    metadata["approver_groups"] = StringSet(request.factors.flatMap(\.groupNames)).sorted().joined(separator: ",")
    if let access = request.access {
      metadata["role"] = access.role
      metadata["reason"] = request.requester.reason
      metadata["policies"] = access.policies.joined(separator: ",")
      metadata["access_ttl"] = access.ttl.goDescription
    }
    if status == .approved { metadata["approvers"] = approvers.map(\.signature.displayName).joined(separator: ",") }
    if status != .pending { metadata["decided_by"] = denier?.person ?? approvers.map(\.person).joined(separator: ", ") }
    metadata["denied_by"] = request.denial?.displayName
    metadata["denial_reason"] = request.denial?.reason
    return ChangeEvent("control-group/" + change, path: "control-group/requests", metadata: metadata)
  }
}

extension ApprovalSigner {
  fileprivate var json: JSONObject {
    [
      "entity_id": .string(entityID), "entity_name": .string(name), "display_name": .string(signature.displayName),
      "person": .string(person), "time": signature.time.shown,
    ]
  }
}
