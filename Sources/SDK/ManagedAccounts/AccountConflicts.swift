package import EngineAPI
internal import Primitives

/// A cache of the roles of a mount that share an account with another role, or with the engine itself.
///
/// The search for conflicts reads all roles, so its result is kept until a role changes. A counter of changes keeps the
/// result of a search that overlapped with a change out of the cache.
package final class AccountConflicts: Sendable {
  private let state: Locked<(changes: Int, found: [EngineProblem]?)> = Locked((0, nil))

  package init() {}

  package func invalidate() { state.withLock { $0 = ($0.changes &+ 1, nil) } }

  package func problems(search: () throws -> [EngineProblem]) rethrows -> [EngineProblem] {
    let (changes, known): (Int, [EngineProblem]?) = state.withLock { $0 }
    if let known { return known }
    let found = try search()
    state.withLock { if $0.changes == changes { $0.found = found } }
    return found
  }
}
