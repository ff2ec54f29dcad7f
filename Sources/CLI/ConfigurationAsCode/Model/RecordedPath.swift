internal import JSONText
internal import Primitives

/// The path of a policy or login role as the record of an owner has it: complete, in lower case, and without its kind.
package struct RecordedPath: Sendable {
  /// The names of the namespaces that lead to the object.
  let namespaces: [String]
  /// The path in the last of them.
  private let path: String

  /// Nil if the path cannot be that of a policy or login role.
  package init?(_ text: String) {
    let segments = text.split(separator: "/").map(String.init)
    // No namespace can have one of these names.
    guard let start = segments.firstIndex(where: { $0 == "sys" || $0 == "auth" }) else { return nil }
    namespaces = Array(segments[..<start])
    path = segments[start...].joined(separator: "/")
    let isRole = segments[start] == "auth" && (path.contains("/role/") || path.contains("/certs/"))
    guard ConfigurationObject.isPath(text), isRole || path.hasPrefix("sys/policies/acl/") else { return nil }
  }

  var isInAuthMethod: Bool { path.hasPrefix("auth/") }

  /// The objects that the path can stand for, without fields.
  /// - Parameter methods: the auth methods of the namespace.
  func objects(methods: [ConfigurationObject]) -> [ConfigurationObject] {
    ObjectKinds.all.filter(\.endsWithDeclaration).flatMap { kind in
      let mounts = kind.hasMount ? methods.filter { kind.owner.hasMethod($0.type) }.map(\.name) : [""]
      return mounts.compactMap { mount in
        path.after(prefix: kind.path(mount: mount, name: "").lowercased()).map {
          ConfigurationObject(kind, mount: mount, name: String($0), fields: [:])
        }
      }
    }
  }
}
