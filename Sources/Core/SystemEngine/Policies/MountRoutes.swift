internal import AccessPolicy
internal import EngineAPI
internal import Kernel
internal import Primitives

/// What a policy can usefully grant in a mount.
extension Mount {
  private static let areasWithoutList: StringSet = ["config", "data", "delete", "undelete", "destroy"]

  var isVersionedKV: Bool { entry.isVersionedKV }

  /// The operations that do something at the route. Some handlers only tell clients that their path is wrong.
  func operations(of route: MountedEngine.BoundRoute) -> Set<Operation> {
    if hasEngine, route.traits.isSuperset(of: [.hidden, .freeFields]) { return [] }
    var operations = route.operations
    if route.exists != nil { operations.insert(.create) }
    if isVersionedKV, case .literal(let area)? = route.pattern.segments.first, Self.areasWithoutList.contains(area) {
      operations.remove(.list)
    }
    return operations
  }

  /// - Parameter rest: the path below the mount.
  func supports(_ operation: Operation, at rest: String) throws -> Bool {
    let path = operation.listsNames && !rest.isEmpty && !rest.hasSuffix("/") ? rest + "/" : rest
    return try engine.match(path, isList: operation.listsNames).map { operations(of: $0.route).contains(operation) }
      ?? false
  }
}

extension MountEntry {
  var isVersionedKV: Bool { type == "kv" && options?["version"] == "2" }
}
