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

  /// None if there are no namespaces, or if the token may not list them.
  func findings() -> [DoctorFinding] {
    var findings: [DoctorFinding] = []
    var parents: ArraySlice<String> = [client.configuration.namespace]
    var found = 0
    var refused = 0
    for _ in 0..<maximumRequests {
      guard let parent = parents.popFirst() else { break }
      do throws(APIError) {
        let list = try client.inRootNamespace.entering(parent).list("sys/namespaces")?.data
        for child in list?["key_info"]?.objectValue?.members ?? [] {
          found += 1
          if let problem = Self.problem(of: child, in: parent) {
            findings.append(problem)
          } else {
            parents.append(parent + child.name)
          }
        }
      } catch { refused += 1 }
    }
    if found == 0 { return [] }
    let unlisted = parents.count + refused
    return findings + [
      DoctorFinding(
        .skipped, Self.check,
        "the mounts, leases and policies inside namespaces (\(found)) were not checked"
          + (unlisted == 0 ? "" : ", nor the children of \(unlisted) of them"), advice: "coffer doctor -namespace=PATH")
    ]
  }

  /// Tenants choose the names, so the advice has none: operators paste it into a shell.
  private static func problem(of child: JSONObject.Member, in parent: String) -> DoctorFinding? {
    let path = PlainText.oneLine(parent + child.name)
    if let error = child.value["deletion_error"]?.stringValue {
      return DoctorFinding(
        .failure, check, "the deletion of \(path) is stuck, so its secrets may still work: \(PlainText.oneLine(error))",
        advice: "remove the cause; the server keeps trying")
    }
    if child.value["tainted"] == true { return DoctorFinding(.info, check, "\(path) is being deleted") }
    guard child.value["locked"] == true else { return nil }
    return DoctorFinding(
      .warning, check, "\(path) is locked, so it and its descendants refuse all requests",
      advice: "coffer namespace unlock -unlock-key=KEY PATH, or with a token from operator generate-root")
  }
}
