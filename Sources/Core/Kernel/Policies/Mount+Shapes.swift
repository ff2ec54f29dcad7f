package import AccessPolicy
package import EngineAPI
internal import Primitives

/// The routes of a mount as sets of paths, to compare them with rules.
extension Mount {
  /// The paths with which a rule can name the route: with and without a final slash.
  package func shapes(of pattern: RoutePattern) -> [PathShape] {
    let slash = PathShape("/")
    var shape = PathShape(String(entry.requestPath.dropLast()))
    for segment in pattern.segments {
      switch segment {
      case .literal(let text): shape = shape + slash + PathShape(text)
      case .name, .any: shape = shape + slash + .anySegment
      case .rest(_, let mayBeEmpty): return [shape + slash + .anyText] + (mayBeEmpty ? [shape] : [])
      }
    }
    return [shape, shape + slash]
  }

  /// - Parameter way: from the token's namespace to that of the mount.
  func linkedRoutes(after way: PathShape) -> [LinkedRoute] {
    engine.routes.filter { !$0.otherNames.isEmpty || $0.otherPaths != nil }.map { route in
      LinkedRoute(
        paths: shapes(of: route.pattern).map { way + $0 },
        otherNames: route.otherNames.flatMap(shapes).map { way + $0 },
        otherPaths: route.otherPaths == nil ? nil : way + PathShape(entry.requestPath) + .anyText)
    }
  }
}
