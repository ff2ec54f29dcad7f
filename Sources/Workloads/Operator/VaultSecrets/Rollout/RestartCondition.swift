internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

extension SyncedResource: RestartRecord {
  var restartMessage: String { object.condition(RolloutRestart.conditionType)?.message ?? "" }

  func store(restart: Condition?) throws(Interruption) {
    try update([:], [restart], removing: restart == nil ? RolloutRestart.conditionType : "")
  }
}

extension RolloutRestart {
  init(_ resource: SyncedResource) {
    let namespace = resource.object.name.namespace
    let targets = resource.spec.objects("rolloutRestartTargets").map {
      RestartTarget(kind: $0.text("kind"), name: ObjectName(namespace: namespace, name: $0.text("name")))
    }
    self.init(targets, record: resource, resource.attempt)
  }
}
