internal import EngineAPI
internal import Primitives
internal import Tokens

/// Which requests a namespace admits.
extension Exchange {
  private static let rootOnly: EngineError = .invalid("operation only available in root namespace")

  /// The namespace that the header and the path name together, and the path relative to it.
  func addressedNamespace() throws -> (namespace: Namespace, rest: String) {
    let isProbe = request.namespaceHeader != .root && node.probePaths.contains(request.path)
    return try state.namespaces.resolve(request.path, header: isProbe ? .root : request.namespaceHeader)
  }

  /// Before the first namespace exists, a program that works for a tenant must not read or write the root instead.
  func checkIgnoredHeader() throws {
    if request.headers.values("x-coffer-require-namespace").isEmpty { return }
    throw NamespaceTree.notFound
  }

  /// While a program copies the keys of a tenant's mount `kv/`, the tenant can replace it with a namespace `kv`. The key
  /// `auth/token/lookup-self` would then hold the program's own token.
  func checkUntrustedPath() throws(EngineError) {
    guard let found = mountSnapshot, BuiltinMounts.isOfTenant(found.entry),
      !request.headers.values("x-coffer-untrusted-path").isEmpty
    else { return }
    throw .invalid("the path leads to \(found.requestPath) of the namespace \(namespace.path), and not to an engine")
  }

  /// - Throws: if the namespace is locked, or does not have the route.
  func checkNamespace() throws(EngineError) {
    if namespace.id.isRoot { return }
    if !worksWhileLocked { try state.namespaces.requireUnlocked(namespace.path) }
    if let mount, let route, !namespace.offers(route, of: mount) { throw Self.rootOnly }
  }

  /// A lock or a deletion stops the tokens of a namespace, whichever namespace they address.
  func checkNamespace(ofToken id: NamespaceID) throws(EngineError) {
    if id.isRoot || id == namespace.id { return }
    guard let record = state.namespaces.index({ $0.records[id] }), !record.isTainted else {
      throw Failures.invalidToken
    }
    try state.namespaces.requireUnlocked(record.path)
  }

  /// A token works in its own namespace and below it, also on routes that no policy guards.
  func isInReach(from home: NamespaceID) -> Bool {
    if namespace.isWithin(home) { return true }
    guard operation != .help else { return false }
    // The path in a preflight can lead into the token's namespace, so its handler asks the policies.
    if traits.contains(.preflight) { return true }
    guard traits.contains(.tokensFromBelow) else { return false }
    return state.namespaces.path(of: home).map(namespace.path.contains) ?? false
  }

  private var worksWhileLocked: Bool { traits.contains(.whileLocked) }

  var ignoredHeaderWarnings: [String] {
    request.namespaceHeader == .root || state.namespaces.isInUse ? [] : [NamespaceHeader.ignoredWarning]
  }
}
