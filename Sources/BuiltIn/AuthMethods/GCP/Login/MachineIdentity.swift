internal import JSONText
internal import Primitives

/// A machine of Compute Engine, as Google describes it in the claim `google.compute_engine` of its token.
struct MachineIdentity: Sendable, Equatable {
  /// Never belongs to another machine, in contrast to its name.
  let id: String
  let name: String
  let project: String
  let projectNumber: Int64
  let zone: String
  let created: Int64

  /// Nil if the claim is missing or incomplete.
  init?(_ claim: JSONValue?) {
    func text(_ name: String) -> String? { claim?[name]?.stringValue.flatMap { $0.isEmpty ? nil : $0 } }
    guard let id = text("instance_id"), let name = text("instance_name"), let project = text("project_id"),
      let zone = text("zone")
    else { return nil }
    self.id = id
    self.name = name
    self.project = project
    self.zone = zone
    projectNumber = claim?["project_number"]?.int64Value ?? 0
    created = claim?["instance_creation_timestamp"]?.int64Value ?? 0
  }

  /// In the form of the claim.
  var record: JSONObject {
    [
      "instance_id": .string(id), "instance_name": .string(name), "project_id": .string(project),
      "project_number": .int(projectNumber), "zone": .string(zone), "instance_creation_timestamp": .int(created),
    ]
  }

  /// The name of a zone is that of its region and a letter, such as `europe-west3-a`.
  var region: String {
    guard let end = zone.utf8.lastIndex(of: UInt8(ascii: "-")) else { return "" }
    return String(zone[..<end])
  }
}
