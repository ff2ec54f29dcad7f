package import KubernetesClient
package import Primitives
internal import SecretMemory

/// What an ExternalSecret puts into its Secret.
package struct SecretContents: Sendable, Equatable {
  /// Nil to leave the type as it is.
  package var type: String?
  package var data: SecretData
  package var labels: StringMap<String>
  package var annotations: StringMap<String>
  package var finalizers: [String]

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

  /// Without a template, the Secret gets the labels and annotations of the ExternalSecret.
  /// - Parameter isIgnored: names that deployment tools use for their own objects.
  package init(_ data: SecretData, copying owner: KubernetesObject, except isIgnored: (String) -> Bool) {
    self.init(
      data: data, labels: owner.labels.filter { !isIgnored($0.key) },
      annotations: owner.annotations.filter { !isIgnored($0.key) })
  }
}
