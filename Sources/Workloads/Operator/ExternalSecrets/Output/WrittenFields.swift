internal import JSONText
internal import KubernetesClient
internal import Primitives

/// The parts of a Secret that one ExternalSecret wrote, from the records of the API server. If they are no longer
/// wanted, they go, while those of others stay.
struct WrittenFields: Equatable {
  private(set) var data = StringSet()
  private(set) var labels = StringSet()
  private(set) var annotations = StringSet()

  init(_ secret: KubernetesObject, manager: String) {
    for entry in secret.metadata["managedFields"]?.arrayValue ?? [] where entry["manager"]?.stringValue == manager {
      let fields = entry["fieldsV1"]
      data.formUnion(Self.names(fields?["f:data"]))
      labels.formUnion(Self.names(fields?["f:metadata"]?["f:labels"]))
      annotations.formUnion(Self.names(fields?["f:metadata"]?["f:annotations"]))
    }
  }

  /// Members begin with `f:`; the member `.` stands for the map itself.
  private static func names(_ fields: JSONValue?) -> [String] {
    (fields?.objectValue?.names ?? []).compactMap { $0.hasPrefix("f:") ? String($0.dropFirst(2)) : nil }
  }
}
