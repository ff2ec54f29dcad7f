internal import EngineAPI
internal import JSONText
internal import Primitives

/// What only Compute Engine knows about a machine.
extension CloudAccount {
  private static let runningStates: StringSet = ["PROVISIONING", "STAGING", "RUNNING"]

  /// Why the machine does not fulfil the role's restrictions by labels and instance groups. Nil if it does.
  func violation(by machine: MachineIdentity, of bounds: MachineBounds) throws(EngineError) -> String? {
    let path = "\(Self.zonePath(machine))/instances/\(PercentEncoding.encode(machine.name))"
    // Another machine can have the same name since the token was issued.
    guard let instance = try request(.compute, "GET", path), Self.text(instance["id"]) == machine.id else {
      return "the machine does not exist any more"
    }
    guard Self.runningStates.contains(instance["status"]?.stringValue ?? "") else {
      return "the machine is not running"
    }
    for label in bounds.labels.sorted(by: { $0.key < $1.key }) {
      guard instance["labels"]?[label.key]?.stringValue == label.value else {
        return "the machine lacks the label \"\(label.key):\(label.value)\""
      }
    }
    if bounds.instanceGroups.isEmpty { return nil }
    let link = instance["selfLink"]?.stringValue ?? ""
    for group in bounds.instanceGroups where try contains(link, machine, group, bounds) { return nil }
    return "the machine is not in bound_instance_groups of the role"
  }

  private func contains(
    _ link: String, _ machine: MachineIdentity, _ group: String, _ bounds: MachineBounds
  ) throws(EngineError) -> Bool {
    // The group of a zone only has machines of that zone.
    if try lists(link, Self.zonePath(machine), group) { return true }
    if !bounds.zones.isEmpty { return false }
    let region = "\(Self.projectPath(machine))/regions/\(PercentEncoding.encode(machine.region))"
    return try lists(link, region, group)
  }

  /// Whether the group at this place exists and contains the machine.
  private func lists(_ link: String, _ place: String, _ group: String) throws(EngineError) -> Bool {
    let path = "\(place)/instanceGroups/\(PercentEncoding.encode(group))/listInstances"
    let members = try request(
      .compute, "POST", "\(path)?filter=\(PercentEncoding.encode("instance eq " + link))", body: [:])
    // Links can begin with different names of the same service.
    guard let machine = Self.resource(link) else { return false }
    return (members?["items"]?.arrayValue ?? []).contains { item in
      Self.resource(item["instance"]?.stringValue ?? "") == machine
    }
  }

  private static func projectPath(_ machine: MachineIdentity) -> String {
    "/compute/v1/projects/" + PercentEncoding.encode(machine.project)
  }

  private static func zonePath(_ machine: MachineIdentity) -> String {
    "\(projectPath(machine))/zones/\(PercentEncoding.encode(machine.zone))"
  }

  /// The part of a link from `projects/` on.
  private static func resource(_ link: String) -> String? {
    link.firstRange(of: "/projects/").map { String(link[$0.lowerBound...]) }
  }

  /// Google writes large numbers as texts.
  private static func text(_ value: JSONValue?) -> String? { value?.stringValue ?? value?.numberValue?.text }
}
