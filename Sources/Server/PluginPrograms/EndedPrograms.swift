internal import Primitives

/// The process IDs of plugins that ended a short time ago. A connection that such a plugin made may still wait to be
/// accepted, while its ID already belongs to another process.
final class EndedPrograms: Sendable {
  /// An ID is forgotten in the end, or else a plugin that keeps crashing would make every ID suspect.
  private static let memory: TimeSpan = .hours(1)

  private let expiries: Locked<[Int32: Deadline]> = Locked([:])

  func add(_ id: Int32) {
    expiries.withLock {
      $0 = $0.filter { !$0.value.hasPassed }
      $0[id] = Deadline(after: Self.memory)
    }
  }

  func contains(_ id: Int32) -> Bool { expiries.withLock { $0[id]?.hasPassed == false } }
}
