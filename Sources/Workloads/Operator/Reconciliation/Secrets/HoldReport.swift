internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Tells the servers of a resource that its Secret is frozen. They list that as a problem, and note which of the paths
/// the resource's login may read: `import-secrets` writes to no others.
struct HoldReport {
  private static let maxPaths: Int = 500

  /// Its UID.
  let resource: String
  let attempt: Attempt

  func send(_ secret: ObjectName, reads: [ServerRequest]) throws(Interruption) {
    var rest = reads[...]
    while let first = rest.first {
      let paths = rest.filter { $0.login == first.login }.map(\.completePath)
      rest.removeAll { $0.login == first.login }
      let listed = StringSet(paths).sorted().prefix(Self.maxPaths)
      try send("PUT", like: first, ["secret": .string("\(secret)"), "paths": .strings(Array(listed))])
    }
    attempt.memory.hasReportedHold = true
  }

  /// A report also ends by itself, a minute later.
  func withdraw() throws(Interruption) {
    guard attempt.memory.hasReportedHold else { return }
    attempt.memory.hasReportedHold = false
    for read in attempt.triggers.storedReads { try send("DELETE", like: read, nil) }
  }

  /// Other servers do not have the route, and the Secret is frozen in any case.
  private func send(_ method: String, like read: ServerRequest, _ body: JSONObject?) throws(Interruption) {
    var request = ServerRequest(read.login, method, "sys/held-secrets/" + resource, body: body).inNamespace(
      read.namespace)
    request.isOptional = true
    do throws(Interruption) { _ = try attempt.sendUnexplained(request) } catch {
      guard case .server = error else { throw error }
    }
  }
}
