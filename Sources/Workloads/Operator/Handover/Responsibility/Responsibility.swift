internal import ExternalSecrets
internal import JSONText
package import KubernetesClient
internal import Primitives
internal import Reconciliation
package import ResourceDefinitions

/// Decides which operator serves an object. Nothing else does, and the operator asks before any write.
///
/// A pod alone proves little: it may never start, or serve other namespaces. So beside an original operator, the API
/// server's record of who has written the object decides. It outlasts restarts, and commands can read it, too.
package struct Responsibility: Sendable {
  /// When the state of a family's original operator changes, all its objects need another attempt.
  package let original: @Sendable (ResourceFamily) -> OriginalState

  package init(original: @escaping @Sendable (ResourceFamily) -> OriginalState = { _ in .gone }) {
    self.original = original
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
    let state = original(family)
    if classes.contains(.coffer) {
      attempt.memory.hasNamedCoffer = true
      return .cofferByName
    }
    if state == .gone {
      attempt.memory.hasNamedCoffer = false
      // These need no store to be deleted, and nobody else is left to release their finalizers.
      if object.isBeingDeleted, type == .externalSecret || type == .clusterExternalSecret { return .coffer }
      return classes.contains(.foreign) ? .other : .coffer
    }
    let isGivenBack = state.isGivenBack || (state.isReady && attempt.memory.hasNamedCoffer)
    guard state != .unknown, !isGivenBack, !classes.contains(.foreign), !object.status.isEmpty,
      let live = try attempt.get(type, object.name)
    else { return .other }
    return Self.keeps(live, from: family, state) ? .coffer : .other
  }

  /// Whether Coffer goes on with an object although the original operator has a pod.
  private static func keeps(_ object: KubernetesObject, from family: ResourceFamily, _ state: OriginalState) -> Bool {
    let managers = object.fieldManagers
    guard let own = managers.filter({ $0.isCoffer && $0.manages(["status"]) }).compactMap(\.time).max() else {
      return false
    }
    guard let other = managers.filter(family.isOperator).compactMap(\.time).max() else { return true }
    // The times have whole seconds. Within one, the later operator has the fields that each sync writes.
    let writers = managers.filter { ForeignWrites.bookkeeping(of: family).contains(where: $0.manages) }
    let isLast =
      own == other ? writers.contains(where: \.isCoffer) && !writers.contains(where: family.isOperator) : own > other
    // Without a take-over, Coffer has only stood in for the original.
    return isLast && state != .ready(after: nil)
  }

  /// For those who only look at the cluster.
  /// - Parameters:
  ///   - object: with its `managedFields`.
  ///   - find: returns a store or generator.
  package func serves(
    _ object: KubernetesObject, _ type: ResourceType, _ api: any KubernetesAPI,
    find: @escaping (ResourceType, ObjectName) -> KubernetesObject?
  ) -> Bool {
    let attempt = Attempt(
      now: Timestamp(seconds: 0), cache: { find($0.type, $0.name) },
      search: { (try? api.objects($0, namespace: $0.isNamespaced ? $1 : nil)) ?? [] })
    let party = attempt.result { attempt throws(Interruption) in
      try self.party(for: object, type, attempt)
    } perform: { action in
      guard case .get(let other, let name) = action else { return .done }
      return .object(other == type ? object : find(other, name))
    }
    guard case .success(let party) = party else { return false }
    return party != .other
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
