internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation

extension SyncedResource: RestartRecord {
  var restartMessage: String { object.condition(RolloutRestart.conditionType)?.message ?? "" }

  func store(restart: Condition?) throws(Interruption) {
    try update([:], [restart], removing: restart == nil ? RolloutRestart.conditionType : "")
  }
}

extension RolloutRestart {
  init(_ resource: SyncedResource) {
    self.init(
      VaultResources.restartTargets(of: resource.object), of: resource.secret, record: resource, resource.attempt)
  }
}

extension VaultResources {
  package static func restartTargets(of object: KubernetesObject) -> [RestartTarget] {
    object.spec.objects("rolloutRestartTargets").map {
      RestartTarget(kind: $0.text("kind"), name: ObjectName(namespace: object.name.namespace, name: $0.text("name")))
    }
  }
}
