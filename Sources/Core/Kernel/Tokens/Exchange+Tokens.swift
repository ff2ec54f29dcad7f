internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Tokens

extension Exchange {
  /// The namespace of the token or lease that the request is about; nil if there is none. The request then stays where
  /// it is, and its handler does not find the object.
  func namespaceOfObject() throws -> Namespace? {
    guard operation != .help,
      traits.contains(.followsCaller) || traits.contains(.followsToken) || traits.contains(.followsLease)
    else { return nil }
    let id: NamespaceID?
    if traits.contains(.followsLease) {
      id = (captures["url_lease_id"] ?? earlyField("lease_id")).map { NamespaceID(suffixOf: $0) }
    } else {
      let named = traits.contains(.followsToken) ? earlyField("token") : nil
      // A dry run has the token, but not its text.
      id = try (named == nil ? token?.namespaceID : nil) ?? state.wrapping.namespaceID(ofToken: named ?? request.token)
    }
    // What a deletion is about to revoke counts as gone already.
    return try id.flatMap { try state.namespaces.namespace($0) }.flatMap { $0.requests.isClosed ? nil : $0 }
  }

  /// Nil for an empty field, and for a body that a later stage refuses.
  private func earlyField(_ name: String) -> String? {
    guard !exceedsUnauthenticatedLimit, let raw = (try? readFields())?[name],
      let text = try? Coercion.string(raw), !text.isEmpty
    else { return nil }
    return text
  }

  /// Makes sure that what the request stores for its token is deleted with it.
  func registerCubbyhole() throws {
    guard !namespace.id.isRoot, operation.isWrite, traits.contains(.storesForToken), let mount, let token
    else { return }
    try state.tokens.addCubbyhole(at: namespace.id.storagePrefix + mount.entry.storagePrefix, to: token)
  }
}

extension Namespace {
  var wrappingPlace: Wrapping.Place {
    get throws(EngineError) {
      if id.isRoot { return .root }
      guard let mount = mounts.mount(.secret, "cubbyhole/") else { throw NamespaceTree.notFound }
      return Wrapping.Place(namespaceID: id, cubbyholeMounts: [id.storagePrefix + mount.entry.storagePrefix])
    }
  }
}
