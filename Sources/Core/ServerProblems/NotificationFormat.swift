internal import JSONText
package import Primitives

/// The message format that the receiver of problem notifications expects.
package enum NotificationFormat: String, Sendable, CaseIterable {
  /// A plain-text body, with the `Title` and `Priority` headers of the ntfy service.
  case text
  case discord, slack, json

  package typealias Message = (headers: [(name: String, value: String)], body: [UInt8])

  package init(url: ParsedURL) {
    switch url.authority?.lowercased() {
    case "discord.com", "discordapp.com": self = .discord
    case "hooks.slack.com": self = .slack
    default: self = .text
    }
  }

  package func message(_ content: ProblemMessage, node: String, _ installation: Installation, now: Timestamp) -> Message
  {
    let change = content.first
    return message(
      content.text(node: node, installation, now: now), isUrgent: content.isUrgent,
      fields: [("event", change.hasEnded ? "end" : "begin")] + change.problem.descriptionWithoutCause(node: node))
  }

  package func test(node: String) -> Message {
    message("[test] Problems of \(node) arrive here", isUrgent: false, fields: [("event", "test"), ("node", node)])
  }

  private func message(_ text: String, isUrgent: Bool, fields: [(name: String, value: String)]) -> Message {
    let body: JSONObject
    switch self {
    case .text:
      let headers: [(name: String, value: String)] = [
        ("Content-Type", "text/plain; charset=utf-8"), ("Title", "Coffer"), ("Priority", isUrgent ? "high" : "default"),
      ]
      return (headers, Array(text.utf8))
    // Mentions are disabled or escaped, so that a name in a problem's text cannot notify everybody in the chat.
    case .discord: body = ["content": .string("Coffer " + text), "allowed_mentions": ["parse": []]]
    case .slack:
      body = ["text": .string("Coffer " + text.replacing("&", with: "&amp;").replacing("<", with: "&lt;"))]
    case .json: body = JSONObject(fields.map { ($0.name, .string($0.value)) })
    }
    return ([("Content-Type", "application/json")], JSONText(body).bytes)
  }
}
