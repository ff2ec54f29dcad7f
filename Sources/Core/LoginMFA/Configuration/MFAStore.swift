import EngineAPI
internal import Primitives
package import StorageAPI

/// Stores MFA methods and login enforcements, one record each. All of them are also in memory, so a login without a
/// second factor needs no storage access.
package final class MFAStore: Sendable {
  private struct Table: Sendable {
    var methods: StringMap<MFAMethod> = [:]
    var enforcements: StringMap<LoginEnforcement> = [:]
  }

  private static let methodFolder = "identity/mfa/method/"
  private static let enforcementFolder = "identity/mfa/enforcement/"

  private let store: any LogicalStore
  private let table = Locked(Table())
  private let changing = FiberMutex(())

  package init(store: any LogicalStore) { self.store = store }

  /// Reads everything from storage.
  /// - Throws: `StoreError`. `.damaged` if a record cannot be read, because a missing enforcement would let logins pass
  ///   without a second factor.
  package func load() throws {
    var loaded = Table()
    for name in try store.list(Self.methodFolder, after: nil, limit: .max) {
      guard let stored = try store.get(Self.methodFolder + name) else { continue }
      let method = try MFAMethod(encoded: stored.bytes)
      loaded.methods[method.id] = method
    }
    for name in try store.list(Self.enforcementFolder, after: nil, limit: .max) {
      guard let stored = try store.get(Self.enforcementFolder + name) else { continue }
      let enforcement = try LoginEnforcement(encoded: stored.bytes)
      loaded.enforcements[enforcement.name] = enforcement
    }
    table.withLock { $0 = loaded }
  }

  // MARK: Looking up

  package func method(id: String) -> MFAMethod? { table.withLock { $0.methods[id] } }
  /// Sorted by id.
  package var methods: [MFAMethod] { table.withLock { Array($0.methods.values) }.sorted { $0.id < $1.id } }

  package func enforcement(name: String) -> LoginEnforcement? { table.withLock { $0.enforcements[name] } }
  /// Sorted by name.
  package var enforcements: [LoginEnforcement] {
    table.withLock { Array($0.enforcements.values) }.sorted { $0.name < $1.name }
  }

  /// The enforcements that apply to a login, sorted by name.
  /// - Parameter subject: called only if there are enforcements.
  package func enforcements(for subject: () -> LoginSubject) -> [LoginEnforcement] {
    if table.withLock({ $0.enforcements.isEmpty }) { return [] }
    let subject = subject()
    return enforcements.filter { $0.applies(to: subject) }
  }

  // MARK: Changing

  /// Stores a method.
  /// - Throws: `EngineError` if another method has the same name.
  package func put(_ method: MFAMethod) throws {
    try changing.withLock { (_) throws in
      if !method.name.isEmpty, methods.contains(where: { $0.name == method.name && $0.id != method.id }) {
        throw EngineError.list(
          status: 400, ["a login MFA method configuration with the method name \(method.name) already exists"])
      }
      var batch = WriteBatch()
      batch.put(Self.methodFolder + method.id, method.encoded)
      _ = try store.commit(batch)
      table.withLock { $0.methods[method.id] = method }
    }
  }

  /// Deletes a method and all its enrolments.
  /// - Throws: `EngineError` if an enforcement uses the method.
  package func deleteMethod(id: String) throws {
    try changing.withLock { (_) throws in
      if let user = enforcements.first(where: { $0.methodIDs.contains(id) }) {
        throw EngineError.list(
          status: 400, ["methodID is still used by an enforcement configuration with ID: \(user.id)"])
      }
      var batch = WriteBatch()
      batch.delete(Self.methodFolder + id)
      batch.writes.append(.deletePrefix(EnrolmentStore.folder(methodID: id)))
      _ = try store.commit(batch)
      table.withLock { $0.methods[id] = nil }
    }
  }

  /// Stores an enforcement.
  /// - Throws: `EngineError` if one of its methods does not exist.
  package func put(_ enforcement: LoginEnforcement) throws {
    try changing.withLock { (_) throws in
      for id in enforcement.methodIDs where method(id: id) == nil {
        throw EngineError.invalid("there is no MFA method with the id \"\(id)\"")
      }
      var batch = WriteBatch()
      batch.put(Self.enforcementFolder + enforcement.id, enforcement.encoded)
      _ = try store.commit(batch)
      table.withLock { $0.enforcements[enforcement.name] = enforcement }
    }
  }

  /// Lets all enforcements name `target` instead of the entities that were merged into it.
  package func replace(entityIDs merged: [String], by target: String) throws {
    try changing.withLock { (_) throws in
      var batch = WriteBatch()
      var changed: [LoginEnforcement] = []
      for var enforcement in enforcements where enforcement.entityIDs.contains(where: { merged.contains($0) }) {
        enforcement.entityIDs = enforcement.entityIDs.filter { $0 != target && !merged.contains($0) } + [target]
        batch.put(Self.enforcementFolder + enforcement.id, enforcement.encoded)
        changed.append(enforcement)
      }
      if changed.isEmpty { return }
      _ = try store.commit(batch)
      table.withLock { table in for enforcement in changed { table.enforcements[enforcement.name] = enforcement } }
    }
  }

  package func deleteEnforcement(name: String) throws {
    try changing.withLock { (_) throws in
      guard let enforcement = enforcement(name: name) else { return }
      var batch = WriteBatch()
      batch.delete(Self.enforcementFolder + enforcement.id)
      _ = try store.commit(batch)
      table.withLock { $0.enforcements[name] = nil }
    }
  }
}
