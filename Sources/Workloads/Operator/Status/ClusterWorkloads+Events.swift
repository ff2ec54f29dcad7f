internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// Takes from Events the causes that the objects themselves do not show.
extension ClusterWorkloads {
  /// A VaultAuth does not log in, so its own conditions do not tell that its role is wrong. It is not ready while a
  /// resource fails with the cause that the operator has reported at it.
  mutating func addRefusedLogins() throws(KubernetesError) {
    let failing = entries.filter { $0.state == .notReady && $0.target != nil && !$0.cause.isEmpty }
    let ready: [Int] = entries.indices.filter {
      entries[$0].kind == ResourceType.vaultAuth.kind && entries[$0].state == .ready
    }
    if failing.isEmpty || ready.isEmpty { return }
    let events = try list(.event) { $0["type"] == "Warning" && $0["involvedObject"]?["kind"] == "VaultAuth" }
    for index in ready {
      for event in events where event["involvedObject"]?["uid"] == .string(entries[index].uid) {
        let message = event["message"]?.stringValue ?? ""
        let namespace = entries[index].name.namespace
        guard failing.contains(where: { $0.name.namespace == namespace && message.hasSuffix($0.cause) }) else {
          continue
        }
        entries[index].state = .notReady
        entries[index].cause = message
      }
    }
  }

  /// A pod stays ready while its agent fails, so that it keeps its traffic. The agent's liveness probe prints the
  /// problem each minute, and the kubelet repeats it as an Event. After 25 Events for a pod, it sends only one in five
  /// minutes.
  mutating func addAgentProblems(now: Timestamp) throws(KubernetesError) {
    let ready = entries.indices.filter { entries[$0].kind == ResourceType.pod.kind && entries[$0].state == .ready }
    if ready.isEmpty { return }
    var counts: StringMap<Int64> = [:]
    let events = try list(.event) { event in
      guard event["involvedObject"]?["kind"] == "Pod" || event["reason"] == "Unhealthy" else { return false }
      counts[Self.subject(of: event), default: 0] &+= event["count"]?.int64Value ?? 1
      return event["reason"] == "Unhealthy"
        && event["involvedObject"]?["fieldPath"]?.stringValue?.hasSuffix("{vault-agent}") == true
    }.filter { event in
      let isThrottled = counts[Self.subject(of: event), default: 0] >= 20
      let time = event["lastTimestamp"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
      return time.map { now - $0 < (isThrottled ? .minutes(6) : .seconds(80)) } == true
    }
    var problems: StringMap<String> = [:]
    for event in events {
      guard let text = event["message"]?.stringValue?.after(prefix: "Liveness probe failed: ") else { continue }
      problems[Self.subject(of: event)] = String(text).trimmingWhitespace()
    }
    for index in ready {
      guard let problem = problems[entries[index].uid] else { continue }
      entries[index].state = .notReady
      entries[index].cause = problem
    }
  }

  /// The conditions of the External Secrets resources have fixed texts, and pods have none for their agent. Their last
  /// warning has the cause.
  mutating func addCauses() throws(KubernetesError) {
    let ownKinds = StringSet(ResourceKind.types(of: .vso).map(\.kind))
    let open = entries.indices.filter { index in
      let entry = entries[index]
      return entry.state != .ready && entry.state != .frozen && !ownKinds.contains(entry.kind)
        && (entry.kind != ResourceType.pod.kind || entry.cause.isEmpty)
    }
    if open.isEmpty { return }
    let uids = StringSet(open.map { entries[$0].uid })
    // Times have whole seconds, and a resource often fails for one cause right after another.
    func time(_ event: KubernetesObject) -> (String, UInt64) {
      (event["lastTimestamp"]?.stringValue ?? event["eventTime"]?.stringValue ?? "", UInt64(event.resourceVersion) ?? 0)
    }
    var warnings: StringMap<String> = [:]
    let events = try list(.event) { $0["type"] == "Warning" && uids.contains(Self.subject(of: $0)) }
    for event in events.sorted(by: { time($0) < time($1) }) {
      warnings[Self.subject(of: event)] = event["message"]?.stringValue
    }
    for index in open { entries[index].cause = warnings[entries[index].uid] ?? entries[index].cause }
  }

  /// The uid of the object that an Event is about.
  private static func subject(of event: KubernetesObject) -> String {
    event["involvedObject"]?["uid"]?.stringValue ?? ""
  }
}
