internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// Tells which changes of an object are a reason for another attempt.
package enum ObjectChange {
  /// Tools write these at each release. They mean nothing for the delivered data.
  private static let ignoredPrefixes =
    [
      "helm.sh/", "meta.helm.sh/", "app.kubernetes.io/", "argocd.argoproj.io/", "kustomize.toolkit.fluxcd.io/",
      "kubectl.kubernetes.io/", "deployment.kubernetes.io/",
    ] + bookkeeping

  /// The annotations that the operator itself writes at resources.
  package static let bookkeeping: [String] = [
    restartState, PollingReporter.annotation, ReplacedValues.annotation, ReplacedValues.leasesAnnotation,
  ]
  package static let restartState: String = "coffer.dev/rollout-restart-state"

  /// True for labels and annotations that deployment tools manage. Their change never asks for a new value.
  package static func isIgnored(_ name: String) -> Bool { ignoredPrefixes.contains { name.hasPrefix($0) } }

  /// Whether a change of this label or annotation asks for a new value. One that asks for restarts does not.
  package static func asksForValue(_ name: String) -> Bool { !isIgnored(name) && name != RolloutRestart.annotation }

  /// Whether the status of this type has a hash of all labels and annotations, for the External Secrets Operator.
  static func hashesAllMetadata(_ type: ResourceType) -> Bool { type == .externalSecret || type == .pushSecret }

  /// False if only the status or the bookkeeping of tools changed.
  static func isRelevant(from old: KubernetesObject, to new: KubernetesObject, _ type: ResourceType) -> Bool {
    // Their contents have no generation, and are not part of a metadata-only watch.
    if type.plural == "secrets" || type.plural == "configmaps" { return old.resourceVersion != new.resourceVersion }
    if hashesAllMetadata(type), keepsValues(new.spec), old.labels != new.labels || old.annotations != new.annotations {
      return true
    }
    // The Secret gets these labels.
    if type == .externalSecret, old.labels != new.labels { return true }
    return old.uid != new.uid || old.generation != new.generation || old.isBeingDeleted != new.isBeingDeleted
      || relevant(old.labels) != relevant(new.labels) || relevant(old.annotations) != relevant(new.annotations)
      || (new.generation == 0 && old.spec != new.spec)
  }

  /// Whether the External Secrets Operator would replace values that must stay, if it found an outdated hash.
  private static func keepsValues(_ spec: JSONObject) -> Bool {
    spec["refreshPolicy"] == "OnChange" || spec["selector"]?["generatorRef"] != nil
      || spec["dataFrom"]?.arrayValue?.contains { $0["sourceRef"]?["generatorRef"] != nil } == true
  }

  private static func relevant(_ texts: StringMap<String>) -> StringMap<String> { texts.filter { !isIgnored($0.key) } }
}
