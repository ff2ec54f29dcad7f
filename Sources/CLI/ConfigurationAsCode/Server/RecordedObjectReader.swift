package import Client
internal import Primitives

/// Finds the policies and login roles that the record of an owner names. The files may no longer declare their auth
/// method or namespace, so the server has to tell the type and the spelling of these.
package struct RecordedObjectReader {
  private let client: APIClient
  /// The namespaces and auth methods that were read, by their kind and the namespace that has them.
  private var tables: StringMap<[ConfigurationObject]> = [:]
  private let knownNamespaces: [String]

  /// - Parameter existing: namespaces that are known to exist, such as `a/b/`. Finding others needs more rights.
  package init(_ client: APIClient, existing: [String]) {
    self.client = client
    knownNamespaces = existing
  }

  /// The policies and login roles that can be at the path, without fields. None for an AppRole or a built-in policy.
  package mutating func meanings(of path: RecordedPath) throws(APIError) -> [ConfigurationObject] {
    var all: [ConfigurationObject] = []
    for namespace in try namespaces(path.namespaces) {
      let methods = path.isInAuthMethod ? try table("auth_method", in: namespace) : []
      for var object in path.objects(methods: methods) where !object.kind.builtinNames.contains(object.name) {
        object.namespace = namespace
        all.append(object)
      }
    }
    return all
  }

  /// Nil if the server has no policy or login role there.
  package mutating func object(at path: RecordedPath) throws(APIError) -> ConfigurationObject? {
    let meanings = try meanings(of: path)
    var found: [ConfigurationObject] = []
    for object in meanings {
      guard var stored = try ServerReader(client, namespace: object.namespace).stored(object) else { continue }
      stored.namespace = object.namespace
      found.append(stored)
    }
    guard found.isEmpty || meanings.count == 1 else {
      throw .malformed("the names of several namespaces or auth methods differ only in case. Delete it yourself")
    }
    return found.first
  }

  private mutating func namespaces(_ names: [String]) throws(APIError) -> [String] {
    var parents = [""]
    for name in names {
      var children: [String] = []
      for parent in parents {
        let wanted = parent.lowercased() + name + "/"
        var known = knownNamespaces.filter { $0.hasPrefix(parent) && $0.lowercased() == wanted }
        if known.isEmpty {
          known = try table("namespace", in: parent).map { parent + $0.name + "/" }.filter { $0.lowercased() == wanted }
        }
        children += known
      }
      parents = children
    }
    return parents
  }

  private mutating func table(_ kind: String, in namespace: String) throws(APIError) -> [ConfigurationObject] {
    let key = "\(kind) \(namespace)"
    if let table = tables[key] { return table }
    let table = try ServerReader(client, namespace: namespace).read(ObjectKinds.all.filter { $0.name == kind }).objects
    tables[key] = table
    return table
  }
}
