internal import JSONText
package import KubernetesClient
internal import Primitives
package import ServerLogging

/// Annotates a pod's volume claims, so that Argo CD and Flux never prune them. The claims are at risk because they have
/// the labels of the Helm release, but no manifest. The chart cannot add the annotations, because the claim templates
/// of a StatefulSet cannot change.
package struct KeptClaims: Sendable {
  private static let type: ResourceType = ResourceType(
    group: "", version: "v1", kind: "PersistentVolumeClaim", plural: "persistentvolumeclaims")
  private static let annotations: StringMap<String> = [
    "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
    "argocd.argoproj.io/compare-options": "IgnoreExtraneous", "kustomize.toolkit.fluxcd.io/prune": "disabled",
    // For `ClusterTraces`.
    "coffer.dev/server": "true",
  ]

  private let api: any KubernetesAPI
  private let claims: [ObjectName]

  package init(_ api: any KubernetesAPI, claims: [ObjectName]) {
    self.api = api
    self.claims = claims
  }

  /// Annotates the volume claims on a background thread, and retries until that has worked.
  package func start(log: Logger) {
    if claims.isEmpty { return }
    BackgroundThread {
      var backoff = Backoff(shortest: .seconds(5), longest: .hours(1))
      while true {
        do throws(KubernetesError) { return try mark() } catch {
          log.warn("cannot protect this pod's volumes from pruning; will retry", [("error", error.description)])
        }
        WallClock.sleep(backoff.next())
      }
    }?.detach()
  }

  /// Adds the missing annotations to each volume claim. Values that people have set are not overwritten.
  private func mark() throws(KubernetesError) {
    for claim in claims {
      let present = try api.get(Self.type, claim)?.annotations ?? [:]
      let missing: [(String, JSONValue)] = Self.annotations.filter { present[$0.key] == nil }.map {
        ($0.key, .string($0.value))
      }
      if missing.isEmpty { continue }
      _ = try api.patch(
        Self.type, claim, .merge(["metadata": ["annotations": .object(JSONObject(missing))]]), subresource: "")
    }
  }
}
