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
    for written in secret.fieldManagers where written.name == manager {
      data.formUnion(written.fields(in: ["data"]))
      labels.formUnion(written.fields(in: ["metadata", "labels"]))
      annotations.formUnion(written.fields(in: ["metadata", "annotations"]))
    }
  }
}
