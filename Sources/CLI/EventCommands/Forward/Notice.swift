internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// What the receiver is told about: an event of the server, or a gap in these events.
struct Notice: Sendable, Equatable {
  static let gapType = "forward/gap"

  /// The same for all attempts to deliver it.
  let id: String
  let type: String
  let time: String
  let metadata: StringMap<String>
  /// Such as `a/b/`. Empty for the root.
  private(set) var namespace: String = ""

  var path: String { metadata["data_path"] ?? "" }

  /// Nil if the line is not an event.
  /// - Parameter linkAddress: where people reach the server.
  init?(line: [UInt8], linkAddress: String = "") {
    guard let event = try? JSONParser.parse(line), let id = event["id"]?.stringValue,
      let type = event["data"]?["event_type"]?.stringValue
    else { return nil }
    var metadata: StringMap<String> = [:]
    // The ID of a lease is enough to renew or revoke it.
    for member in event["data"]?["event"]?["metadata"]?.objectValue?.members ?? [] where member.name != "lease_id" {
      metadata[member.name] = member.value.stringValue
    }
    if type.hasPrefix(ApprovalMessage.typePrefix), let accessor = metadata["accessor"] {
      metadata["link"] = PendingApproval.link(
        address: linkAddress, accessor: accessor, namespace: metadata["request_namespace"] ?? "")
    }
    namespace = event["data"]?["namespace"]?.stringValue ?? ""
    self.id = id
    self.type = type
    time = event["time"]?.stringValue ?? ""
    self.metadata = metadata
  }

  init(_ gap: Gap, id: String) {
    self.id = id
    type = Self.gapType
    time = gap.until.rfc3339
    metadata = [
      "from": gap.from?.rfc3339 ?? "", "until": gap.until.rfc3339, "lost": String(gap.lost),
      "reason": gap.reasons.joined(separator: "; "),
    ]
  }

  /// A sentence for people.
  var message: String {
    func field(_ name: String) -> String { metadata[name] ?? "" }
    if let text = ApprovalMessage(metadata: metadata).text(type) { return text }
    let path = namespace + self.path
    let command = AdvisedCommand().text("read", path)
    switch type {
    case Self.gapType:
      let time = field("from").isEmpty ? "before" : "from \(field("from")) to"
      return "Events \(time) \(field("until")) may be missing: \(field("reason"))"
    case "rotation/overdue":
      let owner = field("owner").isEmpty ? "" : " (owner: \(field("owner")))"
      return "The secret \(path)\(owner) has been overdue for rotation since \(field("due"))"
    case "pki/issuer-expiring":
      let name = field("issuer_name").isEmpty ? field("issuer_id") : field("issuer_name")
      return "The issuer \(name) needs a successor before \(field("expiration")): \(command)"
    case "snapshot/failed": return "The snapshot \(field("name")) has failed: \(command)"
    case "emergency/login": return "The emergency access \(field("name")) was used from \(field("client_address"))"
    default: return "\(type): \(path)"
    }
  }
}

/// A time from which the receiver may lack events.
struct Gap: Sendable, Equatable {
  private static let maximumReasons = 5

  /// Nil if it is unknown.
  var from: Timestamp?
  var until: Timestamp
  var reasons: [String]
  /// How many events arrived here and were not delivered. Nobody knows how many did not arrive.
  var lost = 0

  func merged(with other: Gap) -> Gap {
    var start: Timestamp?
    if let from, let second = other.from { start = min(from, second) }
    let all = reasons + other.reasons.filter { !reasons.contains($0) }
    return Gap(
      from: start, until: max(until, other.until), reasons: Array(all.prefix(Self.maximumReasons)),
      lost: lost + other.lost)
  }
}
