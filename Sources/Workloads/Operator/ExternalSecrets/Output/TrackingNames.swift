internal import Primitives
internal import Reconciliation

/// The labels and annotations of an ExternalSecret that its Secret does not get. A deployment tool would take the
/// Secret for an object of its own that the release lacks, and delete it, or run it as a hook.
enum TrackingNames {
  private static let names: StringSet = StringSet(
    [
      "app.kubernetes.io/instance", "argocd.argoproj.io/instance", "argocd.argoproj.io/tracking-id",
      "argocd.argoproj.io/installation-id", "argocd.argoproj.io/hook", "argocd.argoproj.io/hook-delete-policy",
      "helm.sh/hook", "helm.sh/hook-weight", "helm.sh/hook-delete-policy", "helm.sh/hook-output-log-policy",
      "meta.helm.sh/release-name", "meta.helm.sh/release-namespace", "kustomize.toolkit.fluxcd.io/name",
      "kustomize.toolkit.fluxcd.io/namespace", "kustomize.toolkit.fluxcd.io/checksum",
      "kubectl.kubernetes.io/last-applied-configuration", RolloutRestart.annotation,
    ] + ObjectChange.bookkeeping)

  static func contains(_ name: String) -> Bool { names.contains(name) }
}
