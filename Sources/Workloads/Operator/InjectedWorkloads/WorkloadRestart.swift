internal import Injector
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import WorkloadAccess

/// Restarts a workload when a secret of its agents has changed.
///
/// The digests of the secrets are in an annotation of the workload. One patch changes them and restarts the pods, so
/// there is one restart for each change, also if the operator stops in between.
struct WorkloadRestart {
  private static let digests = "coffer.dev/secret-digests"
  /// Identifies the key of the digests. Those of another key say nothing about a change.
  private static let keyMark: String = "coffer.dev/secret-digests-key"
  private static let restart = "coffer.dev/restarted-at"
  /// Several secrets often change together.
  private static let delay = TimeSpan.seconds(2)

  let type: ResourceType
  let object: KubernetesObject
  let login: LoginSettings
  /// Of the server. The login can be below it.
  let namespace: String
  let attempt: Attempt
  let key: ContentDigestKey

  func run(_ calls: [TemplateCall]) throws(Interruption) -> AttemptOutcome {
    let mark = object.annotations[Self.keyMark]
    let text = (mark ?? key.mark) == key.mark ? object.annotations[Self.digests] : nil
    let stored = text.flatMap { try? JSONParser.parse($0) }?.objectValue ?? [:]
    var current = JSONObject()
    attempt.followReads(every: Attempt.defaultInterval)
    // A numbered version never changes.
    for call in calls where call.operation == .read && call.version == 0 {
      guard let path = try staticPath(call.path) else { continue }
      // A secret that is gone is not a reason to restart: the files keep the last data.
      current[path] = try digest(path).map { .string($0) } ?? stored[path]
    }
    if current.members.isEmpty { return AttemptOutcome(.never) }
    let isChanged = current.members.contains { member in stored[member.name].map { $0 != member.value } ?? false }
    if isChanged, !attempt.memory.hasDelayedRestart {
      attempt.memory.hasDelayedRestart = true
      return AttemptOutcome(.after(Self.delay))
    }
    attempt.memory.hasDelayedRestart = false
    if current.sorted != stored.sorted || mark != key.mark { try store(current.sorted, restarts: isChanged) }
    return AttemptOutcome(.refresh(attempt.within(Attempt.defaultInterval)))
  }

  private func store(_ digests: JSONObject, restarts: Bool) throws(Interruption) {
    var patch: JSONObject = [
      "metadata": [
        "uid": .string(object.uid), "resourceVersion": .string(object.resourceVersion),
        "annotations": [Self.digests: .string(JSONText(digests).string), Self.keyMark: .string(key.mark)],
      ]
    ]
    if restarts {
      patch["spec"] = [
        "template": [
          "metadata": ["annotations": [Self.restart: .string(Timestamp(seconds: attempt.now.seconds).rfc3339)]]
        ]
      ]
    }
    try attempt.patch(type, object.name, .strategicMerge(patch))
    if restarts {
      try attempt.report(
        ObjectEvent(reason: "SecretChanged", message: "restarted, because a secret of its agent has changed"))
    }
  }

  // MARK: Reading

  /// The path of a request for a secret of the KV engine or of a static role; nil where each request creates a secret.
  /// Templates can leave out the `data/` of version 2.
  private func staticPath(_ path: String) throws(Interruption) -> String? {
    if let known = attempt.memory.staticPaths[path] { return known.isEmpty ? nil : known }
    let request = reading("sys/internal/ui/mounts/\(path)")
    let found = try attempt.send(request).requiredData(of: request.path)
    var complete = ""
    if found["type"] == "kv", let mount = found["path"]?.stringValue, path.hasPrefix(mount) {
      let rest = String(decoding: path.utf8.dropFirst(mount.utf8.count), as: UTF8.self)
      let isVersioned = found["options"]?["version"] == "2"
      complete = isVersioned && !rest.hasPrefix("data/") ? "\(mount)data/\(rest)" : path
    } else if CredentialPaths.isStaticRole(path) {
      complete = path
    }
    attempt.memory.staticPaths[path] = complete
    return complete.isEmpty ? nil : complete
  }

  private func reading(_ path: String) -> ServerRequest {
    var request = ServerRequest(login, "GET", path)
    request.namespace = namespace
    return request
  }

  private func digest(_ path: String) throws(Interruption) -> String? {
    do throws(Interruption) {
      guard let data = try attempt.send(reading(path)).data else { return nil }
      if data["metadata"]?["version"] != nil, data["data"]?.objectValue == nil { return nil }
      return key.digest(["data": JSONText(SecretValue.of(data).sorted).bytes])
    } catch {
      if case .server(.absent) = error { return nil }
      throw error
    }
  }
}
