internal import EngineAPI
package import Events
internal import Leases
internal import Primitives

/// Converts the changes of engines and leases to events. Does nothing if no client subscribes.
package struct EventPublisher: Sendable {
  package let bus: EventBus
  private let context: NodeContext
  private let reminders = Reminders()

  init(context: NodeContext) {
    self.context = context
    bus = EventBus(metrics: context.composition.metrics)
  }

  func publish(_ change: ChangeEvent, from entry: MountEntry, in namespace: NamespacePath) {
    guard bus.isObserved else { return }
    let mount = entry.requestPath
    publish(
      change.type, path: mount + change.path, dataPath: mount + change.dataPath,
      alsoChanges: change.alsoChanges.map { mount + $0 }, isModified: change.isModified, from: entry, in: namespace,
      metadata: change.metadata)
  }

  /// Reports a problem that lasts. Call it each time the problem is seen: clients get it once a day. That day begins
  /// only when a client has subscribed, because the server stores no events.
  /// - Parameter occurrence: tells this problem from others at the same path.
  func remind(
    of problem: ChangeEvent, occurrence: String, from entry: MountEntry, in namespace: NamespacePath, now: Timestamp
  ) {
    guard bus.isObserved(type: problem.type, in: namespace.description),
      reminders.isDue([problem.type, entry.uuid, problem.path, occurrence], now: now)
    else { return }
    publish(problem, from: entry, in: namespace)
  }

  func publish(_ change: LeaseChange, of lease: Lease, in owner: () -> Namespace?) {
    guard bus.isObserved, let namespace = owner(),
      let entry = namespace.mounts.mount(accessor: lease.mountAccessor)?.entry
    else { return }
    // The ID is the path of the request that created the lease, and a name.
    let path = lease.id.lastIndex(of: "/").map { String(lease.id[..<$0]) } ?? lease.id
    publish(
      "lease/" + change.rawValue, path: path, dataPath: path, isModified: change == .revoked || change == .expired,
      from: entry, in: namespace.path,
      lease: Event.Lease(id: lease.id, owner: lease.owner))
  }

  private func publish(
    _ type: String, path: String, dataPath: String, alsoChanges: String? = nil, isModified: Bool,
    from entry: MountEntry, in namespace: NamespacePath, lease: Event.Lease? = nil, metadata: StringMap<String> = [:]
  ) {
    let composition = context.composition
    let settings = context.settings
    bus.publish(
      Event(
        id: composition.random.uuid(), time: composition.clock.now(), type: type, path: path, dataPath: dataPath,
        alsoChanges: alsoChanges, isModified: isModified,
        source: Event.Source(
          mountClass: entry.mountClass.rawValue, accessor: entry.accessor, path: entry.requestPath,
          engineType: entry.type, namespace: namespace.description),
        node: settings.nodeName,
        storageIndex: composition.storageStatus?().committedIndex, lease: lease, metadata: metadata))
  }
}
