internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// What the server says about a request that needs approval. Its texts come from the requester, so none may control the
/// approver's terminal.
struct ApprovalDescription {
  static let columns: [String] = ["Accessor", "Requester", "Request", "Reason", "Status", "Approvals"]

  let data: JSONObject

  static func read(_ accessor: String, _ client: APIClient) throws(APIError) -> Secret {
    try client.sendVerified(APIRequest("POST", "sys/control-group/request", body: ["accessor": .string(accessor)]))
  }

  /// Other servers only say whether it is approved.
  var status: String { data["status"]?.stringValue ?? (data["approved"] == true ? "approved" : "pending") }

  /// The cells after the accessor.
  var row: [String] {
    [person(data["request_entity"]), request, data["reason"].cell, status, progress].map(PlainText.oneLine)
  }

  var details: [(String, String)] {
    let approvers = (data["authorizations"]?.arrayValue ?? []).map(person)
    let fields = data["request_data"]?.objectValue ?? [:]
    let more: [(String, String)] =
      [
        ("Approved by", approvers.joined(separator: ", ")), ("Ended by", denial),
        ("Policies", Self.list(data["policies"])), ("Also concerns", Self.list(data["other_paths"])),
        ("Data", fields.isEmpty ? "" : JSONText(fields).string), ("Expires", data["expire_time"].cell),
        ("Approval ID", data["approval_id"].cell),
      ] + rules
    return (Array(zip(Self.columns.dropFirst(), row)) + more.map { ($0, PlainText.oneLine($1)) }).filter { !$1.isEmpty }
  }

  private var rules: [(String, String)] {
    (data["policy_rules"]?.objectValue?.members ?? []).flatMap { $0.value.arrayValue ?? [] }.map {
      ("Rule", "\($0["path"].cell): \(Self.list($0["capabilities"]))")
    }
  }

  /// Who has ended the request, and why.
  var denial: String {
    let reason = data["denial"]?["reason"]?.stringValue ?? ""
    return PlainText.oneLine(person(data["denial"]) + (reason.isEmpty ? "" : ": " + reason))
  }

  static func list(_ value: JSONValue?) -> String { (value?.arrayValue ?? []).map(\.cell).joined(separator: ", ") }

  private var request: String {
    guard data["kind"] == "access" else { return "\(data["request_operation"].cell) \(data["request_path"].cell)" }
    return "access \(data["role"].cell) for \(PlainText.duration(seconds: data["access_ttl"]?.int64Value ?? 0))"
  }

  private var progress: String {
    (data["factors"]?.arrayValue ?? []).map {
      "\($0["approvals_given"].cell) of \($0["approvals"].cell) from \(Self.list($0["group_names"]))"
    }.joined(separator: "; ")
  }

  /// Whoever creates a token chooses its display name, so the entity is named, too.
  private func person(_ value: JSONValue?) -> String {
    if let name = value?["person"]?.stringValue, !name.isEmpty { return name }
    let entity = (value?["name"] ?? value?["entity_name"]).cell
    let shown = value?["display_name"]?.stringValue ?? ""
    return shown.isEmpty || shown == entity ? entity : "\(shown) (\(entity))"
  }
}
