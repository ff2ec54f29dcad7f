internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// Deletes the remote secrets that a PushSecret has written and no longer declares. It compares their actual locations
/// on the servers, because different stores and keys can name the same location.
struct PushCleanup {
  struct Declared {
    let entry: PushEntry
    let writer: RemoteWriter
  }

  private let object: KubernetesObject
  private let attempt: Attempt
  private let resolver: StoreResolver

  init(_ object: KubernetesObject, _ attempt: Attempt, _ selection: StoreSelection) {
    self.object = object
    self.attempt = attempt
    resolver = StoreResolver(attempt: attempt, selection: selection)
  }

  /// Deletes the remote secrets of entries that were removed from a PushSecret, unless this or another PushSecret still
  /// pushes to the same place.
  /// - Parameters:
  ///   - removed: the entries that are no longer declared, in the form of `status.syncedPushSecrets`.
  ///   - declared: the entries that this sync has written.
  func delete(_ removed: JSONObject, declared: [Declared]) throws(Interruption) {
    for store in removed.members where store.value != .object([:]) {
      do throws(Interruption) {
        for old in try entries(of: store) where try !isDeclared(old, in: declared) {
          if try !isPushedByOthers(old) { try old.writer.delete(old.entry) }
        }
      } catch {
        // Only warn: without the store, or the ServiceAccount or Secret for its login, nothing can be deleted. When a
        // namespace is deleted, those can go first, and the PushSecret would then block the deletion forever.
        guard case .failed(_, let text) = error else { throw error }
        try attempt.report(
          ObjectEvent(isWarning: true, reason: "Errored", message: "the pushed secrets stay in the store: \(text)"))
      }
    }
  }

  private func entries(of store: JSONObject.Member) throws(Interruption) -> [Declared] {
    guard let reference = StoreReference(statusKey: store.name) else { return [] }
    let writer = RemoteWriter(attempt: attempt, store: try resolver.access(reference, for: object.name.namespace))
    return (store.value.objectValue ?? [:]).members.compactMap { member in
      member.value.objectValue.flatMap { try? PushEntry($0) }.map { Declared(entry: $0, writer: writer) }
    }
  }

  /// Whether an entry that a PushSecret pushed earlier overlaps with one that it still declares. An entry for a whole
  /// secret overlaps with all its properties.
  private func isDeclared(_ old: Declared, in declared: [Declared]) throws(Interruption) -> Bool {
    for new in declared {
      let overlaps =
        old.entry.property == nil || new.entry.property == nil || old.entry.property == new.entry.property
      if overlaps, try old.writer.isSame(old.entry.remoteKey, as: new.entry.remoteKey, of: new.writer) { return true }
    }
    return false
  }

  /// Whether another PushSecret of the namespace pushes the same entry. A renamed PushSecret finds its predecessor's
  /// values and writes nothing, so deleting them would lose them.
  private func isPushedByOthers(_ old: Declared) throws(Interruption) -> Bool {
    for other in attempt.objects(.pushSecret, namespace: object.name.namespace)
    where other.uid != object.uid && !other.isBeingDeleted {
      for store in other.status.object("syncedPushSecrets")?.members ?? [] {
        do throws(Interruption) {
          let same = try entries(of: store).filter { $0.entry.property == old.entry.property }
          if try isDeclared(old, in: same) { return true }
        } catch { guard case .failed = error else { throw error } }
      }
    }
    return false
  }
}

extension StoreReference {
  /// The key under which a PushSecret's `status.syncedPushSecrets` lists this store.
  var statusKey: String { "\(kind.rawValue)/\(name)" }

  init?(statusKey: String) {
    let parts = statusKey.split(separator: "/", maxSplits: 1).map(String.init)
    guard parts.count == 2, let kind = Kind(rawValue: parts[0]) else { return nil }
    self.init(kind: kind, name: parts[1])
  }
}
