package import KubernetesClient
package import Primitives
internal import Reconciliation
internal import SecretMemory

/// What an ExternalSecret puts into its Secret.
package struct SecretContents: Sendable, Equatable {
  /// Nil to leave the type as it is.
  package var type: String?
  package var data: SecretData
  package var labels: StringMap<String>
  package var annotations: StringMap<String>
  package var finalizers: [String]
  /// Of what templates have made, by `part`.
  var sources: StringMap<KeySource> = [:]
  /// The values that the templates have got.
  var inputs: SecretData = [:]
  var missing: MissingValues = MissingValues()

  package init(
    type: String? = nil, data: SecretData, labels: StringMap<String> = [:], annotations: StringMap<String> = [:],
    finalizers: [String] = []
  ) {
    self.type = type
    self.data = data
    self.labels = labels
    self.annotations = annotations
    self.finalizers = finalizers
  }

  /// Names data, labels and annotations in one map. No key of the data has the colon of a compound key.
  static func part(_ name: String, of target: SecretTemplate.Target) -> String {
    target == .data ? name : CompoundKey.of([target == .labels ? "label" : "annotation", name])
  }

  /// The keys of the data that are these inputs, or whose templates have read one of them.
  func keys(madeFrom inputs: [String]) -> SecretKeys {
    let inputs = StringSet(inputs)
    return SecretKeys(data.keys.filter { (sources[$0]?.reads ?? [$0]).contains(where: inputs.contains) })
  }

  /// Without a template, the Secret gets the labels and annotations of the ExternalSecret.
  /// - Parameter isIgnored: names that deployment tools use for their own objects.
  package init(_ data: SecretData, copying owner: KubernetesObject, except isIgnored: (String) -> Bool) {
    self.init(
      data: data, labels: owner.labels.filter { !isIgnored($0.key) },
      annotations: owner.annotations.filter { !isIgnored($0.key) })
  }
}
