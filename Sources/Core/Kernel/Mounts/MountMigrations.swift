import Primitives

/// The status of mount moves, which clients query by ID. A move is a single commit, so it is complete when the request
/// ends.
package final class MountMigrations: Sendable {
  package struct Migration: Sendable {
    package let source: String
    package let target: String
    /// Why the move has failed. Nil after a success.
    package let error: String?

    package init(source: String, target: String, error: String?) {
      self.source = source
      self.target = target
      self.error = error
    }
  }

  private static let capacity = 1000
  private let state = Locked((order: [String](), byID: StringMap<Migration>()))

  package func record(_ id: String, _ migration: Migration) {
    state.withLock { state in
      state.order.append(id)
      state.byID[id] = migration
      if state.order.count > Self.capacity { state.byID[state.order.removeFirst()] = nil }
    }
  }

  package subscript(id: String) -> Migration? { state.withLock { $0.byID[id] } }
}
