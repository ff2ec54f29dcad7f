package import Primitives

/// The route of a path below a mount, and the normal form of that path. It is a class, because a request passes it on
/// several times.
package final class RouteMatch: Sendable {
  package let route: MountedEngine.BoundRoute
  package let form: NameForm
  /// The normal form. For a list it ends with a slash.
  package let path: String
  /// The names in the path, in their normal form.
  package let captures: StringMap<String>
  /// The same names in the letter case that the client used.
  package let spellings: StringMap<String>

  fileprivate init(
    route: MountedEngine.BoundRoute, form: NameForm, path: String, captures: StringMap<String>,
    spellings: StringMap<String>
  ) {
    self.route = route
    self.form = form
    self.path = path
    self.captures = captures
    self.spellings = spellings
  }

  /// The same path under the other names of its route.
  package var otherNames: [String] {
    route.otherNames.map { $0.path(with: captures) + (path.hasSuffix("/") ? "/" : "") }
  }
}

extension MountedEngine {
  /// Finds the route for the normal form of a path.
  /// - Throws: if the form depends on settings that cannot be read.
  package func match(_ sent: String, isList: Bool) throws -> RouteMatch? {
    var path = sent
    var spellings: StringMap<String>?
    // The normal form can belong to another route: `mounts/auth/a/tune/` does. Each round shortens the path or lowers
    // its case, so this ends.
    while let (route, found) = route(path) {
      let form = try route.keepsCase() ? route.names.subtracting(.lowercased) : route.names
      var normal = path
      var captures = found
      if form != .exact, !found.isEmpty {
        for (name, value) in found { captures[name] = form.normalized(value) }
        normal = route.pattern.path(with: captures)
        if isList, !normal.isEmpty, !normal.hasSuffix("/") { normal += "/" }
      } else if route.pattern.slashIsOptional, !isList, path.hasSuffix("/") {
        normal = route.pattern.path(with: captures)
      }
      if normal == path {
        return RouteMatch(route: route, form: form, path: path, captures: captures, spellings: spellings ?? captures)
      }
      if spellings == nil {
        spellings = found
        for (name, value) in found { spellings?[name] = form.subtracting(.lowercased).normalized(value) }
      }
      path = normal
    }
    return nil
  }
}
