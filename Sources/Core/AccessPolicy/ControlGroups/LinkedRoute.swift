internal import Primitives

/// A route whose requests also get the factors of other paths.
package struct LinkedRoute: Sendable {
  private let paths: [PathShape]
  private let otherNames: [PathShape]
  private let otherPaths: PathShape?

  /// - Parameter otherPaths: where the other paths of its objects can be. Only a request tells which they are.
  package init(paths: [PathShape], otherNames: [PathShape], otherPaths: PathShape?) {
    self.paths = paths.map(\.lowercased)
    self.otherNames = otherNames.map(\.lowercased)
    self.otherPaths = otherPaths?.lowercased
  }

  /// Whether a request in `granted` can get the factors of a path in `controlled`.
  /// - Parameter nearby: other paths count only if they begin with a name of the route.
  func leads(from granted: PathShape, to controlled: PathShape, nearby: Bool) -> Bool {
    guard paths.contains(where: granted.overlaps) else { return false }
    guard let otherPaths else { return otherNames.contains(where: controlled.overlaps) }
    return (nearby ? (paths + otherNames).map { $0 + .anyText } : [otherPaths]).contains(where: controlled.overlaps)
  }
}
