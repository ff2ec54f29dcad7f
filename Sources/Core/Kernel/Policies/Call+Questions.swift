package import EngineAPI
internal import Primitives
internal import Tokens

/// Lets a question about policies concern another namespace than that of its request. Use it only to read.
extension Call {
  /// Where a path in a question leads.
  package struct Destination {
    /// The question, as if it had addressed the namespace of the path. Nothing has authorised it there.
    package let call: Call
    /// The way to that namespace. Empty for the request's own.
    package let prefix: String
    package let path: String
  }

  /// Follows a path into the descendants of the request's namespace.
  package func destination(of path: String) throws -> Destination {
    let own = try namespace
    let (target, rest): (Namespace, String) = try active.state.namespaces.resolve(path, below: own)
    return Destination(
      call: try moved(to: target), prefix: target.path.relative(to: own.path)?.description ?? "", path: rest)
  }

  /// - Throws: unless the caller could also ask the question in the namespace of the path.
  package func authorisedDestination(of path: String) throws -> Destination {
    let destination = try destination(of: path)
    let target = try destination.call.namespace
    try active.state.namespaces.requireUnlocked(target.path)
    guard try repeated(in: target.id) != nil else { throw Failures.denied }
    return destination
  }

  /// The same question in another namespace. Nil unless the caller could ask it there.
  package func repeated(in id: NamespaceID) throws -> Call? {
    if try id == namespace.id { return self }
    let tree = try active.state.namespaces
    guard let caller = try session.token, tree.isAvailable(id), tree.isWithin(id, caller.namespaceID),
      let other = try tree.namespace(id)
    else { return nil }
    return try isAllowed(in: other) ? moved(to: other) : nil
  }

  /// The question in each namespace above, from the bottom up. Nil for those in which the caller could not ask it.
  package func repeatedAbove() throws -> [Call?] { try namespace.lineage.dropFirst().map { try repeated(in: $0.id) } }

  package func moved(to other: Namespace) throws -> Call {
    if try other.id == namespace.id { return self }
    return Call(
      id: id, operation: operation, mountPoint: mountPoint, path: path, captures: captures, fields: fields, rawBody: [],
      headers: [:], remoteAddress: remoteAddress, now: now, principal: principal, wrapTTL: wrapTTL,
      origin: try session.moved(to: other))
  }
}

extension NamespaceTree {
  /// Whether both exist, and `top` contains the other. This loads nothing.
  func isWithin(_ id: NamespaceID, _ top: NamespaceID) -> Bool {
    path(of: id).flatMap { path(of: top)?.contains($0) } ?? false
  }
}
