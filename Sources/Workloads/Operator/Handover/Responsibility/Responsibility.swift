internal import ExternalSecrets
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
package import ResourceDefinitions

/// Decides which operator serves an object. Nothing else does, and the operator asks before any write.
package struct Responsibility: Sendable {
  /// Whether the original operator of a family runs. When that changes, all its objects need another attempt.
  package let isOriginalRunning: @Sendable (ResourceFamily) -> Bool

  package init(isOriginalRunning: @escaping @Sendable (ResourceFamily) -> Bool = { _ in false }) {
    self.isOriginalRunning = isOriginalRunning
  }

  enum Party {
    case coffer
    /// A store or generator names Coffer, so the original operator leaves the object alone even while it runs.
    case cofferByName
    case other
  }

  func party(for object: KubernetesObject, _ type: ResourceType, _ attempt: Attempt) throws(Interruption) -> Party {
    guard let family = type.family else { return .coffer }
    let classes = family == .eso ? try ControllerClass.all(of: object, type, attempt) : []
    if classes.contains(.coffer) { return .cofferByName }
    if isOriginalRunning(family) { return .other }
    // These need no store to be deleted, and nobody else is left to release their finalizers.
    if object.isBeingDeleted, type == .externalSecret || type == .clusterExternalSecret { return .coffer }
    return classes.contains(.foreign) ? .other : .coffer
  }
}

extension ResourceType {
  private static let families: [ResourceType: ResourceFamily] = Dictionary(
    uniqueKeysWithValues: ResourceKind.all.map { ($0.type, $0.family) })
  private static let delivering: Set<ResourceType> = Set(ResourceKind.types(.writesSecret) + [.pushSecret])

  /// Nil for the kinds of Kubernetes itself.
  var family: ResourceFamily? { Self.families[self] }

  /// Whether its objects move secrets, as opposed to settings for those that do.
  var deliversSecrets: Bool { Self.delivering.contains(self) }
}
