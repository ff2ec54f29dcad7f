package import EngineAPI
internal import Primitives

/// The roles of a mount that share an account with another one, or with the engine. The search reads all roles, so its
/// result is kept until one changes.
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
