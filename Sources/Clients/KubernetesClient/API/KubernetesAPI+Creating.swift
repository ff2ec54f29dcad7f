internal import Primitives

extension KubernetesAPI {
  /// Creates a Kubernetes object unless one with its name exists. The object gets no owner reference and no label of
  /// Helm or Argo CD, so it survives when those tools remove the installation.
  package func createUnlessPresent(_ type: ResourceType, _ object: KubernetesObject) throws(KubernetesError) {
    var object = object
    object.labels = ["app.kubernetes.io/managed-by": "coffer"]
    do throws(KubernetesError) { _ = try create(type, object) } catch { if !error.isAlreadyExists { throw error } }
  }
}
