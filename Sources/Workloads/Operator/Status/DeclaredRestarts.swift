internal import ExternalSecrets
internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions
internal import VaultSecrets

/// The rollout restarts of a resource of either operator.
package struct DeclaredRestarts: Sendable {
  package let targets: [RestartTarget]
  /// Why the workloads were not restarted for the last change of the Secret.
  package let failure: String?
  /// Whether it also restarts the workloads of outdated pods.
  package let findsTargets: Bool
  /// Why a restart does not finish, or why the annotation for restarts has no effect.
  package let hint: String?

  package init(of resource: KubernetesObject) {
    let isExternal = resource.kind == ResourceType.externalSecret.kind
    targets = isExternal ? ExternalSecret.restartTargets(of: resource) : VaultResources.restartTargets(of: resource)
    let message =
      isExternal
      ? ExternalSecret.restartMessage(of: resource) : resource.condition(RolloutRestart.conditionType)?.message ?? ""
    findsTargets = RolloutRestart.findsTargets(of: resource)
    failure = (findsTargets || !targets.isEmpty) && RolloutRestart.isFailure(message) ? message : nil
    let isMisspelt = resource.annotations[RolloutRestart.annotation].map { Bool(go: $0) == nil } ?? false
    hint =
      isMisspelt
      ? "the annotation \(RolloutRestart.annotation) must be \"true\" or \"false\"" : RolloutRestart.obstacle(message)
  }
}
