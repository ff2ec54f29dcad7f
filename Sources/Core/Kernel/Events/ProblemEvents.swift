internal import EngineAPI
internal import JSONText
internal import Primitives
internal import ServerProblems

/// Events about problems that the node finds by itself. Each contains only what its path shows to readers.
extension EventPublisher {
  /// - Parameter list: the data of `rotation/`.
  func remind(ofSecretsIn list: JSONObject, from mount: MountEntry, in namespace: NamespacePath, now: Timestamp) {
    for (part, type, time) in [("key_info", "rotation/overdue", "due"), ("expiring", "rotation/expiring", "expires")] {
      for secret in list[part]?.objectValue?.members ?? [] {
        let details = Self.texts(["owner", time], of: secret.value)
        let event = ChangeEvent(type, path: "metadata/" + secret.name, isModified: false, metadata: details)
        remind(of: event, occurrence: details[time] ?? "", from: mount, in: namespace, now: now)
      }
    }
  }

  /// - Parameter issuers: as `issuers/expiring` lists them.
  func remind(ofExpiring issuers: [JSONValue], from mount: MountEntry, in namespace: NamespacePath, now: Timestamp) {
    for issuer in issuers {
      let details = Self.texts(["issuer_id", "issuer_name", "expiration"], of: issuer)
      let event = ChangeEvent("pki/issuer-expiring", path: "issuers/expiring", isModified: false, metadata: details)
      remind(of: event, occurrence: details["issuer_id"] ?? "", from: mount, in: namespace, now: now)
    }
  }

  /// The error is left out, because a storage can repeat parts of its credentials in it.
  func remind(ofFailedSnapshot name: String, lastSuccess: Timestamp?, in system: MountEntry, now: Timestamp) {
    let last = lastSuccess?.rfc3339 ?? ""
    let event = ChangeEvent(
      "snapshot/failed", path: "storage/raft/snapshot-auto/status/" + name,
      metadata: ["name": name, "last_success": last])
    remind(of: event, occurrence: last, from: system, in: .root, now: now)
  }

  private static func texts(_ names: [String], of object: JSONValue) -> StringMap<String> {
    StringMap(uniqueKeysWithValues: names.map { ($0, object[$0]?.stringValue ?? "") })
  }
}

/// The events of the list of problems.
extension ActiveState {
  func remind(of problem: ServerProblem, node: String) {
    guard events.bus.isObserved, let system = rootNamespace.mounts.resolve("sys/")?.mount.entry else {
      return
    }
    let occurrence: JSONValue = .strings([problem.id, node, String(problem.since?.nanoseconds ?? 0)])
    events.remind(
      of: Self.event("problem/begin", problem, node), occurrence: JSONText(occurrence).string, from: system, in: .root,
      now: clock.now())
  }

  func publish(endOf problem: ServerProblem, node: String) {
    guard let system = rootNamespace.mounts.resolve("sys/")?.mount.entry else { return }
    events.publish(Self.event("problem/end", problem, node), from: system, in: .root)
  }

  private static func event(_ type: String, _ problem: ServerProblem, _ node: String) -> ChangeEvent {
    let details = problem.descriptionWithoutCause(node: node).map { ($0.name, $0.value) }
    return ChangeEvent(type, path: "problems", isModified: false, metadata: StringMap(uniqueKeysWithValues: details))
  }
}
