internal import Primitives

/// A CRD can belong to another operator, whose release decides which versions it serves.
extension APIServerClient {
  /// Runs a request with the version of the type that the API server served last. If the server does not know that
  /// version, it tries the type's other one, and keeps to it.
  func inServedVersion<Result>(
    of type: ResourceType, _ request: (ResourceType) throws(KubernetesError) -> Result
  ) throws(KubernetesError) -> Result {
    guard let version = type.olderVersion else { return try request(type) }
    let older = ResourceType(
      group: type.group, version: version, kind: type.kind, plural: type.plural, isNamespaced: type.isNamespaced)
    let usesOlder = typesInOlderVersion.withLock { $0.contains(type) }
    do throws(KubernetesError) { return try request(usesOlder ? older : type) } catch {
      guard error.isNotFound, !error.isMissingObject else { throw error }
    }
    let result = try request(usesOlder ? type : older)
    typesInOlderVersion.withLock { types in
      if usesOlder { types.remove(type) } else { types.insert(type) }
    }
    return result
  }
}
