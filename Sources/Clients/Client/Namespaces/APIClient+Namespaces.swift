package import JSONText
internal import Primitives

extension APIClient {
  /// A client for a namespace below this one's. It must exist, also on a server that still ignores the header.
  package func entering(_ path: String) -> APIClient {
    var client = moved(
      to: NamespaceSpelling.prefix(configuration.namespace) + (path.isEmpty ? "" : path.trimming("/") + "/"))
    if !path.isEmpty { client.requiresNamespace = true }
    return client
  }

  package var inRootNamespace: APIClient { moved(to: "") }

  /// For paths with names from a list, which tenants can choose. The client refuses `..` instead of resolving it, and
  /// the server keeps each path from leading to `sys/` or `auth/token/` of another namespace.
  package var withUntrustedPaths: APIClient {
    var client = self
    client.hasUntrustedPaths = true
    return client
  }

  /// Nil in the root.
  package var inParentNamespace: APIClient? {
    let names = NamespaceSpelling.prefix(configuration.namespace).split(separator: "/")
    return names.isEmpty ? nil : moved(to: names.dropLast().map { $0 + "/" }.joined())
  }

  /// False in the root, and on a server that ignores the header because it has no namespaces.
  package func addressesTenant() -> Bool {
    if NamespaceSpelling.prefix(configuration.namespace).isEmpty { return false }
    // Only the root has this route. A tenant refuses it whatever the token's policies are.
    do throws(APIError) { _ = try read("sys/audit") } catch {
      if case .refused(let response) = error, response.status == 403 { return false }
      return true
    }
    return false
  }

  package func moved(to namespace: String) -> APIClient {
    var client = self
    client.configuration.namespace = namespace
    return client
  }

  /// The server deletes a namespace in the background. Returns its record if it is still there after ten seconds.
  package func awaitDeletion(ofNamespace name: String) throws(APIError) -> JSONObject? {
    var record: JSONObject?
    for _ in 0..<100 {
      record = try stored("sys/namespaces/\(name)", unknownPath: .isAbsent)?.data
      if record == nil { break }
      sleep(.milliseconds(100))
    }
    return record
  }
}
