internal import Primitives
internal import Reconciliation

/// How the latest attempts for the objects that Coffer serves have ended. They are kept only while a take-over waits
/// for them.
package final class SyncResults: Sendable {
  struct Result: Sendable {
    /// Nil after a success.
    let failure: String?
  }

  private struct State: Sendable {
    var round: Int = 0
    var readers: Int = 0
    var results: [ObjectKey: Result] = [:]
  }

  private let state: Locked<State> = Locked(State())

  package init() {}

  /// How many take-overs this process has seen.
  var round: Int { state.withLock { $0.round } }
  var all: [ObjectKey: Result] { state.withLock { $0.results } }

  func record(_ key: ObjectKey, failure: String?) {
    state.withLock { if $0.readers > 0 { $0.results[key] = Result(failure: failure) } }
  }

  /// Keeps results while the closure runs.
  func recording<Failure>(_ body: () throws(Failure) -> Void) throws(Failure) {
    state.withLock { state in
      state.round += 1
      state.readers += 1
    }
    defer {
      state.withLock { state in
        state.readers -= 1
        if state.readers == 0 { state.results = [:] }
      }
    }
    try body()
  }
}
