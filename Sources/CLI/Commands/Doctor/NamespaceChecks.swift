internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Finds locks and deletions that do not end, in the namespaces below that of the client.
struct NamespaceChecks {
  let client: APIClient
  /// Each namespace takes one request for its children.
  let maximumRequests: Int

  private static let check: String = "namespaces"

  /// None if there are no namespaces.
  func findings() -> [DoctorFinding] {
    var findings: [DoctorFinding] = []
    var walk = NamespaceWalk(from: client.configuration.namespace)
    var found = 0
    var refused = 0
    for _ in 0..<maximumRequests {
      guard let parent = walk.next() else { break }
      do throws(APIError) {
        try walk.addChildren(of: parent, client.inRootNamespace.entering(parent)) { child, details in
          found += 1
          guard let problem = Self.problem(of: child, details) else { return true }
          findings.append(problem)
          return false
        }
      } catch {
        if found == 0, error.status == 403 { return [DoctorFinding(unread: "sys/namespaces", for: Self.check, error)] }
        refused += 1
      }
    }
    if found == 0 { return [] }
    let unlisted = walk.remainingCount + refused
    return findings + [
      DoctorFinding(
        .skipped, Self.check,
        "the mounts, leases and policies inside namespaces (\(found)) were not checked"
          + (unlisted == 0 ? "" : ", nor the children of \(unlisted) of them"), advice: "coffer doctor -namespace=PATH")
    ]
  }

  /// Tenants choose the names, so the advice has none: operators paste it into a shell.
  private static func problem(of child: String, _ details: JSONValue) -> DoctorFinding? {
    let path = PlainText.oneLine(child)
    if let error = details["deletion_error"]?.stringValue {
      return DoctorFinding(
        .failure, check, "the deletion of \(path) is stuck, so its secrets may still work: \(PlainText.oneLine(error))",
        advice: "remove the cause; the server keeps trying")
    }
    if details["tainted"] == true { return DoctorFinding(.info, check, "\(path) is being deleted") }
    guard details["locked"] == true else { return nil }
    return DoctorFinding(
      .warning, check, "\(path) is locked, so it and its descendants refuse all requests",
      advice: "coffer namespace unlock -unlock-key=KEY PATH, or with a token from operator generate-root")
  }
}
