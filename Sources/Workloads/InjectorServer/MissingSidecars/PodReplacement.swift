package import KubernetesClient
internal import Primitives

/// Requests that replace a pod without taking a workload below its PodDisruptionBudget.
package protocol PodReplacement: Sendable {
  /// What the API server would store, after all webhooks. Creates nothing.
  func dryRun(creating pod: KubernetesObject) throws(KubernetesError) -> KubernetesObject
  /// See `KubernetesAPI.evict`.
  func evict(_ pod: KubernetesObject) throws(KubernetesError)
}
