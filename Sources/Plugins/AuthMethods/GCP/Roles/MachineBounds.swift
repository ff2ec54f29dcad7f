internal import JSONText
internal import Primitives

/// The restrictions of a role that only apply to machines. A machine must fulfil all that are set.
struct MachineBounds: Sendable, Equatable {
  var zones: [String] = []
  /// Without effect if there are zones.
  var regions: [String] = []
  /// One of them must contain the machine.
  var instanceGroups: [String] = []
  var labels: StringMap<String> = [:]

  /// Whether only Google Cloud can tell if a machine fulfils them.
  var needsCloud: Bool { !instanceGroups.isEmpty || !labels.isEmpty }

  init() {}

  /// Nil if a member has another type. To skip it could lift a restriction.
  init?(_ record: JSONValue) {
    func strings(_ name: String) -> [String]? {
      guard let value = record[name] else { return [] }
      guard let values = value.arrayValue, values.allSatisfy({ $0.stringValue != nil }) else { return nil }
      return values.compactMap(\.stringValue)
    }
    guard let zones = strings("zones"), let regions = strings("regions"),
      let instanceGroups = strings("instance_groups")
    else { return nil }
    self.zones = zones
    self.regions = regions
    self.instanceGroups = instanceGroups
    if let value = record["labels"] {
      guard let labels = value.objectValue else { return nil }
      for member in labels.members {
        guard let text = member.value.stringValue else { return nil }
        self.labels[member.name] = text
      }
    }
  }

  var record: JSONObject {
    var record = JSONObject()
    if !zones.isEmpty { record["zones"] = .strings(zones) }
    if !regions.isEmpty { record["regions"] = .strings(regions) }
    if !instanceGroups.isEmpty { record["instance_groups"] = .strings(instanceGroups) }
    if !labels.isEmpty { record["labels"] = labelsObject }
    return record
  }

  var labelsObject: JSONValue {
    .object(JSONObject(labels.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) }))
  }

  /// Why the machine's place does not fulfil them. Nil if it does.
  func violation(zone: String, region: String) -> String? {
    if !zones.isEmpty { return zones.contains(zone) ? nil : "the machine is not in bound_zones of the role" }
    if !regions.isEmpty { return regions.contains(region) ? nil : "the machine is not in bound_regions of the role" }
    return nil
  }
}
