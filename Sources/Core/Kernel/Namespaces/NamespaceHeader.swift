internal import EngineAPI
internal import Primitives

/// What the header `X-Vault-Namespace` says.
package enum NamespaceHeader: Sendable, Equatable {
  /// Also if there is no header.
  case root
  /// Such as `a/b/`. It may not exist.
  case path(String)
  /// The request has several headers that differ. A proxy may have checked another one than the server would use.
  case ambiguous

  package static let ignoredWarning: String = "this server has no namespaces, and ignored the header X-Vault-Namespace"

  package init(_ values: [String]) {
    let name = values.first?.trimming("/") ?? ""
    if values.count > 1, values.contains(where: { $0.trimming("/") != name }) {
      self = .ambiguous
    } else {
      self = name.isEmpty || name == "root" ? .root : .path(name + "/")
    }
  }
}

extension NamespaceTree {
  /// The path of a request that is not resolved yet, as seen from the root.
  package func completePath(of request: InboundRequest) -> String {
    guard isInUse, case .path(let prefix) = request.namespaceHeader else { return request.path }
    return prefix + request.path
  }

  /// The namespace that a header and a path name together, and the path relative to it.
  func resolve(_ path: String, header: NamespaceHeader) throws -> (namespace: Namespace, rest: String) {
    // Clients of servers without namespaces often send the header all the same.
    guard isInUse else { return (root, path) }
    switch header {
    case .root: return try resolve(path, below: root)
    case .ambiguous: throw EngineError.invalid("the request has several different headers X-Vault-Namespace")
    case .path(let text):
      // No namespace has an empty name, `.` or `..`, so such a segment remains.
      let (start, unknown): (Namespace, String) = try resolve(text, below: root)
      guard unknown.isEmpty else { throw Self.notFound }
      return try resolve(path, below: start)
    }
  }
}
