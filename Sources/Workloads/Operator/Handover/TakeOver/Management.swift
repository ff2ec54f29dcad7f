internal import KubernetesClient
internal import Primitives

/// Who keeps an object as it is. Changes by others are undone within minutes.
enum Management {
  private static let marks: [(name: String, tool: String)] = [
    ("argocd.argoproj.io/tracking-id", "Argo CD"), ("argocd.argoproj.io/instance", "Argo CD"),
    ("kustomize.toolkit.fluxcd.io/name", "Flux"), ("helm.toolkit.fluxcd.io/name", "Flux"),
    ("olm.owner", "the Operator Lifecycle Manager"),
  ]

  /// The tool that manages the object; nil if a person may change it.
  static func tool(_ object: KubernetesObject) -> String? {
    marks.first { object.labels[$0.name] != nil || object.annotations[$0.name] != nil }?.tool
  }
}

/// A Helm release, whose objects `helm uninstall` deletes.
struct HelmRelease: Sendable, Equatable {
  let name: String
  let namespace: String
}

extension HelmRelease {
  /// Nil if the object belongs to none.
  init?(of object: KubernetesObject) {
    guard let name = object.annotations["meta.helm.sh/release-name"] else { return nil }
    self.init(name: name, namespace: object.annotations["meta.helm.sh/release-namespace"] ?? "")
  }
}
