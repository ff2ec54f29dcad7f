package import JSONText
internal import Primitives

/// Visits a namespace and its descendants, breadth first. The caller lists each one, and picks its children.
package struct NamespaceWalk {
  private var waiting: ArraySlice<String>

  /// - Parameter path: empty, or with a slash at its end.
  package init(from path: String) { waiting = [path] }

  /// The number of namespaces that are found, but not yet visited.
  package var remainingCount: Int { waiting.count }

  package mutating func next() -> String? { waiting.popFirst() }

  /// Lists the children of `parent`, and plans a visit to those for which `enters` returns true.
  /// - Parameter client: addresses `parent`.
  package mutating func addChildren(
    of parent: String, _ client: APIClient,
    where enters: (_ path: String, _ details: JSONValue) -> Bool = { _, _ in true }
  ) throws(APIError) {
    let list = try client.list("sys/namespaces")?.data
    for name in (list?["keys"]?.arrayValue ?? []).compactMap(\.stringValue)
    where enters(parent + name, list?["key_info"]?[name] ?? .null) {
      waiting.append(parent + name)
    }
  }
}
