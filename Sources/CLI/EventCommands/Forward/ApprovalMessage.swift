internal import CommandFramework
internal import Primitives

/// Tells a chat about a request that needs approval.
struct ApprovalMessage {
  static let typePrefix: String = "control-group/"

  let metadata: StringMap<String>

  /// Nil for other types of events.
  func text(_ type: String) -> String? {
    switch type {
    case Self.typePrefix + "requested":
      let step = field("status") == "approved" ? "No approval is needed." : "Approve or deny: \(field("link"))"
      return "\(requester) asks \(subject)\(reason("reason")). \(step)"
    case Self.typePrefix + "approved":
      return "\(request) was approved" + (field("approvers").isEmpty ? "" : " by \(deciders(or: "approvers"))")
    case Self.typePrefix + "denied":
      let end = field("status") == "withdrawn" ? "withdrawn" : "denied by \(deciders(or: "denied_by"))"
      return "\(request) was \(end)\(reason("denial_reason"))"
    default: return nil
    }
  }

  /// Whoever creates a token chooses its display name, so only the entity tells who asks.
  private var requester: String {
    if !field("requester_person").isEmpty { return field("requester_person") }
    return field("requester") + (field("requester_name").isEmpty ? "" : " (entity \(field("requester_name")))")
  }

  private func deciders(or tokens: String) -> String { field(field("decided_by").isEmpty ? tokens : "decided_by") }

  private var request: String { "The request of \(requester) \(subject)" }

  private var subject: String {
    let place = field("request_namespace").isEmpty ? "" : " in \(field("request_namespace"))"
    if field("role").isEmpty { return "to \(field("request_operation")) \(field("request_path"))\(place)" }
    let time = PlainText.duration(seconds: TimeSpan(api: field("access_ttl"))?.seconds ?? 0)
    return "for the access \(field("role"))\(place) for \(time)"
  }

  private func reason(_ name: String) -> String { field(name).isEmpty ? "" : ": " + PlainText.quoted(field(name)) }

  /// Requesters choose paths and reasons. Chats read `<URL|text>` and `[text](URL)` as links that hide their target.
  private func field(_ name: String) -> String {
    PlainText.oneLine(metadata[name] ?? "").replacing("<", with: "‹").replacing(">", with: "›").replacing(
      "](", with: "] (")
  }
}
