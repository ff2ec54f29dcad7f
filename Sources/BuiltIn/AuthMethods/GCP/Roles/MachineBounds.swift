internal import EngineAPI
internal import JSONText
internal import Primitives

/// The restrictions of a role that only apply to machines. A machine must fulfil all that are set.
struct MachineBounds: Record {
  var zones: [String] = []
  /// Without effect if there are zones.
  var regions: [String] = []
  /// One of them must contain the machine.
  var instanceGroups: [String] = []
  var labels: StringMap<String> = [:]

  /// Whether only Google Cloud can tell if a machine fulfils them.
  var needsCloud: Bool { !instanceGroups.isEmpty || !labels.isEmpty }

  static let schema: RecordSchema<Self> = RecordSchema("a role") { bounds in
    bounds.restriction(
      \.zones, "bound_zones", olderName: "bound_zone", "For gce: the zones, one of which must contain the machine."
    ).stored(.unlessDefault, as: "zones")
    bounds.restriction(
      \.regions, "bound_regions", olderName: "bound_region",
      "For gce: the same for regions."
    ).stored(.unlessDefault, as: "regions")
    bounds.contradiction("bound_regions", beside: ["bound_zones"], "with bound_zones", cure: "set only one of them") {
      !$0.zones.isEmpty && !$0.regions.isEmpty
    }
    bounds.restriction(
      \.instanceGroups, "bound_instance_groups", olderName: "bound_instance_group",
      """
      For gce: the instance groups, one of which must contain the machine. Needs bound_zones or bound_regions, \
      and an account of the server with `roles/compute.viewer`.
      """
    ).stored(.unlessDefault, as: "instance_groups")
    let labels = labelsField(
      "bound_labels",
      """
      For gce: the labels that the machine must have, as KEY:VALUE. Needs an account of the server with \
      `roles/compute.viewer`.
      """)
    bounds.field(\.labels, labels).stored(.unlessDefault, as: "labels").shown(.unlessDefault)
  }

  /// The names of the fields that are set.
  var fieldNames: [String] { Self.fields.map(\.name).filter { responseFields[$0] != .none } }

  static func labelsField(_ name: String, _ help: String) -> Field<StringMap<String>> {
    Field(name, kind: .strings, help: help) { (raw: JSONValue) throws(FieldMismatch) -> StringMap<String> in
      // Responses have an object.
      if raw.objectValue != nil { return try Coercion.keyValues(raw) }
      var labels: StringMap<String> = [:]
      for text in try Coercion.strings(raw, splitting: true) where !text.isEmpty {
        let parts = text.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
        guard parts.count == 2, !parts[0].isEmpty else { throw FieldMismatch("\"\(text)\" is not KEY:VALUE") }
        labels[String(decoding: parts[0], as: UTF8.self)] = String(decoding: parts[1], as: UTF8.self)
      }
      return labels
    }
  }

  /// Why the machine's place does not fulfil them. Nil if it does.
  func violation(zone: String, region: String) -> String? {
    if !zones.isEmpty { return zones.contains(zone) ? nil : "the machine is not in bound_zones of the role" }
    if !regions.isEmpty { return regions.contains(region) ? nil : "the machine is not in bound_regions of the role" }
    return nil
  }
}
