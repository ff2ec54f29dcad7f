internal import Identity
internal import Primitives

extension ActiveState {
  /// The present name of the entity or group whose ID ends a complete path. Empty for other paths, and after a
  /// deletion.
  package func nameOfObject(at path: String) -> String {
    guard let (namespace, rest) = try? namespaces.resolve(path, below: rootNamespace) else { return "" }
    let segments = rest.split(separator: "/").map { String($0) }
    guard segments.count == 4, segments[0] == "identity", segments[2] == "id" else { return "" }
    if segments[1] == "group" { return namespace.identity.group(id: segments[3])?.name ?? "" }
    return segments[1] == "entity" ? namespace.identity.personName(of: segments[3]) : ""
  }
}
