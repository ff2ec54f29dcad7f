internal import JSONText
internal import Primitives

/// A request to the API server, without what all requests have in common.
struct APICall: Sendable {
  var method: String
  var path: String
  var query: [(name: String, value: String)] = []
  var body: JSONValue?
  var contentType = "application/json"
  var accept = "application/json"

  var target: String {
    query.enumerated().reduce(path) { target, field in
      let (index, (name, value)) = field
      return target + (index == 0 ? "?" : "&") + name + "=" + PercentEncoding.encode(value)
    }
  }
}

extension JSONLimits {
  /// For responses of the API server. Secrets have up to 1 MiB, and lists come in pages.
  static let apiServer = JSONLimits(
    depth: 300, stringBytes: 16 << 20, objectEntries: 1_000_000, arrayElements: 1_000_000, tokens: 10_000_000)
}

extension ResourceType {
  /// The path of the whole collection. `namespace` nil means all namespaces.
  func path(namespace: String?) throws(KubernetesError) -> String {
    var path = group.isEmpty ? "/api/\(version)" : "/apis/\(group)/\(version)"
    if isNamespaced, let namespace { path += "/namespaces/" + (try Self.segment(namespace)) }
    return path + "/" + plural
  }

  func path(_ name: ObjectName, subresource: String = "") throws(KubernetesError) -> String {
    let path = try path(namespace: isNamespaced ? name.namespace : nil) + "/" + Self.segment(name.name)
    return subresource.isEmpty ? path : "\(path)/\(subresource)"
  }

  /// Names often come from objects that anybody may write. An empty one would address the collection, and one of dots
  /// another object.
  private static func segment(_ name: String) throws(KubernetesError) -> String {
    let isValid =
      !name.isEmpty && name != "." && name != ".." && name.utf8.allSatisfy { $0 > 0x20 && $0 != 0x7F }
      && !name.utf8.contains(UInt8(ascii: "/")) && !name.utf8.contains(UInt8(ascii: "%"))
    if !isValid { throw KubernetesError(status: 400, reason: "BadRequest", "\"\(name)\" is not a valid name") }
    return PercentEncoding.encode(name, keeping: ":")
  }
}
