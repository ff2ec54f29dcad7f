package import JSONText
package import KubernetesClient
internal import Primitives

/// What a handover does to one resource. It has the names of keys, but no values.
package struct ResourceReport: Sendable, Equatable {
  package enum Change: String, Sendable, CaseIterable { case unchanged, replaced, different, failing }

  package let kind: String
  package let name: ObjectName
  package var change: Change = .unchanged
  package var reason: String = ""
  /// As `KIND/NAME`.
  package var restarts: [String] = []
  /// Whether it keeps the handover from beginning.
  package var blocks: Bool = false
  /// Whether the resource has worked so far, and Coffer must serve it after the handover.
  package internal(set) var mustWork: Bool = false

  init(_ type: ResourceType, _ name: ObjectName, _ change: Change = .unchanged, _ reason: String = "") {
    kind = type.kind
    self.name = name
    self.change = change
    self.reason = reason
  }

  package var title: String { "\(kind) \(name)" }

  package var json: JSONObject {
    [
      "kind": .string(kind), "namespace": .string(name.namespace), "name": .string(name.name),
      "change": .string(change.rawValue), "reason": .string(reason), "restarts": .strings(restarts),
      "blocks": .bool(blocks),
    ]
  }

  /// The form between operator and command, which must fit into a Secret.
  fileprivate var compact: JSONValue {
    [
      .string(kind), .string(name.namespace), .string(name.name), .string(change.rawValue),
      .string(String(reason.prefix(600))), .strings(restarts), .bool(blocks), .bool(mustWork),
    ]
  }

  fileprivate init?(compact: JSONValue) {
    guard let parts = compact.arrayValue, parts.count >= 8, let change = Change(rawValue: parts[3].stringValue ?? "")
    else { return nil }
    kind = parts[0].stringValue ?? ""
    name = ObjectName(namespace: parts[1].stringValue ?? "", name: parts[2].stringValue ?? "")
    self.change = change
    reason = parts[4].stringValue ?? ""
    restarts = (parts[5].arrayValue ?? []).compactMap(\.stringValue)
    blocks = parts[6] == true
    mustWork = parts[7] == true
  }
}

/// The plan of a handover, or the resources that Coffer has served since it began.
package struct HandoverReport: Sendable, Equatable {
  /// A Secret holds 1 MiB.
  private static let maxBytes: Int = 900_000

  package var resources: [ResourceReport] = []
  package var warnings: [String] = []
  /// Each keeps the handover from beginning.
  package var problems: [String] = []

  package var isSafe: Bool { problems.isEmpty && !resources.contains(where: \.blocks) }

  init() {}

  /// Nil if a part is not understood, because a plan with gaps could look safe.
  init?(encoded: [UInt8]) {
    guard let json = try? JSONParser.parse(encoded), let entries = json["resources"]?.arrayValue else { return nil }
    resources = entries.compactMap(ResourceReport.init(compact:))
    warnings = (json["warnings"]?.arrayValue ?? []).compactMap(\.stringValue)
    problems = (json["problems"]?.arrayValue ?? []).compactMap(\.stringValue)
    if resources.count < entries.count { return nil }
  }

  var encoded: [UInt8] {
    var bytes = 0
    let fitting = resources.map(\.compact).prefix { entry in
      bytes += JSONText(entry).bytes.count + 1
      return bytes < Self.maxBytes
    }
    let omitted = resources.count - fitting.count
    let cut = omitted == 0 ? [] : ["\(omitted) resources do not fit into the plan: move one -namespace at a time"]
    let json: JSONObject = [
      "resources": .array(Array(fitting)), "warnings": .strings(Array(warnings.prefix(200))),
      "problems": .strings(Array(problems.prefix(200)) + cut),
    ]
    return JSONText(json).bytes
  }
}
