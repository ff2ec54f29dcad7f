internal import EngineAPI
internal import Leases
internal import Primitives
internal import ServerLogging

/// Deletes the namespaces that are marked for it. Each step can be repeated, so the next leader simply begins again.
extension ActiveState {
  private static let pauseBetweenDeletionAttempts: TimeSpan = .seconds(30)
  private static let longestDeletionError: Int = 2048

  /// The deletion is the namespace's own background job, so no work of its mounts runs beside it.
  func scheduleDeletion(of id: NamespaceID) { mountWork.request(id.description, in: id, at: .init(nanoseconds: 0)) }

  /// - Returns: when to try again; nil if the namespace is gone.
  func continueDeletion(of namespace: Namespace, now: Timestamp, log: Logger) throws -> Timestamp? {
    guard let record = namespaces.index({ $0.records[namespace.id] }), record.isTainted else {
      return nil
    }
    let details: [(String, String)] = [("path", record.path.description), ("id", record.id.description)]
    do { try delete(namespace, force: record.isDeletionForced) } catch {
      let text = Failures.engineError(error, log: log).messages.joined(separator: "; ")
      let reason = String(decoding: text.utf8.prefix(Self.longestDeletionError), as: UTF8.self)
      _ = try namespaceEditor.change(at: record.path) { stored in
        if stored.deletionError.isEmpty {
          log.error("cannot delete a namespace; will retry", details + [("error", reason)])
        }
        stored.deletionError = reason
      }
      return now + Self.pauseBetweenDeletionAttempts
    }
    log.info("deleted a namespace", details)
    return nil
  }

  private func delete(_ namespace: Namespace, force: Bool) throws {
    // A running request could still issue a token or a lease, so there is no going on without it.
    guard namespace.requests.close(atMost: MountTable.timeout) else {
      throw EngineError.busy("requests in the namespace are still running")
    }
    try leases.revokeAll(in: namespace.id, force: force, now: clock.now())
    for mount in namespace.mounts.all(.secret) + namespace.mounts.all(.auth) {
      // The built-in mounts stay to the end, because a namespace without them cannot be used after a crash.
      if !mount.type.isSingleton { try namespace.mounts.remove(mount) {} }
      mountWork.cancel(mount.entry.uuid, in: namespace.id)
    }
    try removeQuotas(of: namespace.path)
    guard namespace.writes.close(atMost: MountTable.timeout) else {
      throw EngineError.busy("writes in the namespace are still running")
    }
    try namespaceEditor.erase(namespace)
  }
}
