internal import KubernetesClient
internal import Primitives

/// Labels and annotations of the tools that made a Secret.
enum ToolMetadata {
  /// With these, tools find their own objects. On an object of the operator, they would let a tool delete or overwrite
  /// it.
  private static let prefixes = [
    "kubectl.kubernetes.io/", "meta.helm.sh/", "helm.toolkit.fluxcd.io/", "kustomize.toolkit.fluxcd.io/",
    "argocd.argoproj.io/tracking-id", "argocd.argoproj.io/instance", "objectset.rio.cattle.io/", "kapp.k14s.io/",
    "sealedsecrets.bitnami.com/",
  ]

  static func isForeign(_ name: String) -> Bool {
    prefixes.contains { name.hasPrefix($0) } || CopyProgram.all.contains { name.hasPrefix($0.prefix) }
  }

  /// Annotations that keep the tool from deleting the Secret when a person removes its old definition.
  static func protection(_ secret: KubernetesObject) -> StringMap<String> {
    var annotations: StringMap<String> = [:]
    if secret.annotations["meta.helm.sh/release-name"] != nil { annotations["helm.sh/resource-policy"] = "keep" }
    if secret.labels["kustomize.toolkit.fluxcd.io/name"] != nil {
      annotations["kustomize.toolkit.fluxcd.io/prune"] = "disabled"
    }
    return annotations
  }
}
