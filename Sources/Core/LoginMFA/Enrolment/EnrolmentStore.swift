internal import Primitives
package import StorageAPI

/// Stores enrolments, one record for each entity and method. They are read when a passcode is verified.
package struct EnrolmentStore: Sendable {
  private static let root = "identity/mfa/enrolment/"
  static func folder(methodID: String) -> String { root + methodID + "/" }
  private static func key(_ entityID: String, _ methodID: String) -> String { folder(methodID: methodID) + entityID }

  private let store: any LogicalStore

  package init(store: any LogicalStore) { self.store = store }

  /// A stored enrolment with its version, so that an update fails if it has changed since.
  package struct StoredEnrolment: Sendable {
    package let enrolment: Enrolment
    fileprivate let key: String
    fileprivate let index: CommitIndex
  }

  package func existing(entityID: String, methodID: String) throws -> StoredEnrolment? {
    let key = Self.key(entityID, methodID)
    guard let stored = try store.get(key) else { return nil }
    guard let enrolment = Enrolment(bytes: stored.bytes) else {
      throw StoreError.damaged(
        "an MFA enrolment cannot be read; delete it with admin-destroy and enrol the entity again")
    }
    return StoredEnrolment(enrolment: enrolment, key: key, index: stored.index)
  }

  package func entityIDs(methodID: String) throws -> [String] {
    try store.list(Self.folder(methodID: methodID), after: nil, limit: .max)
  }

  /// - Returns: false if the entity is already enrolled. The existing enrolment does not change.
  package func add(_ enrolment: Enrolment, entityID: String, methodID: String) throws -> Bool {
    let key = Self.key(entityID, methodID)
    var batch = WriteBatch()
    batch.put(key, enrolment.bytes)
    batch.preconditions.append(.absent(key: key))
    do { _ = try store.commit(batch) } catch {
      if (error as StoreError) == .conflict { return false }
      throw error
    }
    return true
  }

  /// Marks codes as used, all or none.
  /// - Returns: false if one of the enrolments has changed since it was read, because its code may have been used.
  package func markUsed(_ codes: [(existing: StoredEnrolment, next: Enrolment)]) throws -> Bool {
    var batch = WriteBatch()
    for code in codes {
      batch.put(code.existing.key, code.next.bytes)
      batch.preconditions.append(.unchanged(key: code.existing.key, since: code.existing.index))
    }
    if batch.isEmpty { return true }
    do { _ = try store.commit(batch) } catch {
      if (error as StoreError) == .conflict { return false }
      throw error
    }
    return true
  }

  /// Several entities of a merge are enrolled in the same method, but only one enrolment can be kept.
  package struct Conflict: Sendable, Equatable {
    package let entityID: String
    package let methodID: String
  }

  /// Moves enrolments from other entities to an entity.
  /// - Parameter keepsExisting: whether to keep an existing enrolment of the entity and leave the others' enrolments in
  ///   that method. Otherwise a conflict is returned, and nothing changes.
  package func transferEnrolments(
    from entityIDs: [String], to target: String, methodIDs: [String], keepsExisting: Bool
  ) throws -> Conflict? {
    while true {
      var batch = WriteBatch()
      for methodID in methodIDs {
        let targetKey = Self.key(target, methodID)
        var isEnrolled = try store.get(targetKey) != nil
        for entityID in entityIDs {
          let key = Self.key(entityID, methodID)
          guard let stored = try store.get(key) else { continue }
          if isEnrolled && !keepsExisting { return Conflict(entityID: entityID, methodID: methodID) }
          if !isEnrolled {
            batch.put(targetKey, stored.bytes)
            batch.delete(key)
            batch.preconditions += [.absent(key: targetKey), .unchanged(key: key, since: stored.index)]
          }
          isEnrolled = true
        }
      }
      if batch.isEmpty { return nil }
      // If a code was used in the meantime, read the enrolment again, so that the code stays marked as used.
      do { _ = try store.commit(batch) } catch {
        if (error as StoreError) == .conflict { continue } else { throw error }
      }
      return nil
    }
  }

  package func remove(entityIDs: [String], methodIDs: [String]) throws {
    var batch = WriteBatch()
    for methodID in methodIDs {
      for entityID in entityIDs where try store.get(Self.key(entityID, methodID)) != nil {
        batch.delete(Self.key(entityID, methodID))
      }
    }
    if !batch.isEmpty { _ = try store.commit(batch) }
  }
}
