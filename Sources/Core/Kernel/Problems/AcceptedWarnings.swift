package import EngineAPI
package import JSONText
package import Primitives
package import ServerProblems

/// The warnings that administrators have decided to live with for a time.
package struct AcceptedWarnings: Record {
  package struct Acceptance: Record {
    package var id: String = ""
    package var person: String = ""
    package var reason: String = ""
    package var time: Timestamp = Timestamp(seconds: 0)
    package var until: Timestamp = Timestamp(seconds: 0)

    package init() {}

    package static let schema: RecordSchema<Acceptance> = RecordSchema("an accepted warning") { acceptance in
      acceptance.state(\.id, "id")
      acceptance.state(\.person, "person")
      acceptance.state(\.reason, "reason")
      acceptance.state(\.time, "time")
      acceptance.state(\.until, "until")
    }

    package var json: JSONValue {
      ["id": .string(id), "by": .string(person), "reason": .string(reason), "until": .string(until.rfc3339)]
    }
  }

  private static let maximumCount: Int = 200

  private var all: [Acceptance] = []

  package init() {}

  package static let schema: RecordSchema<AcceptedWarnings> = RecordSchema("the accepted warnings") {
    $0.state(\.all, "accepted")
  }

  package func current(at now: Timestamp) -> [Acceptance] { all.filter { now < $0.until } }

  /// Returns the unexpired acceptance of a warning, if there is one. An acceptance does not cover a problem that has
  /// ended and begun again since it was given.
  package func acceptance(of problem: ServerProblem, at now: Timestamp) -> Acceptance? {
    guard problem.kind.isAcceptable, let since = problem.since else { return nil }
    return current(at: now).first { problem.matches(id: $0.id) && since <= $0.time }
  }

  package mutating func add(_ acceptance: Acceptance) throws(EngineError) {
    all = current(at: acceptance.time).filter { $0.id != acceptance.id } + [acceptance]
    if all.count > Self.maximumCount { throw .invalid("at most \(Self.maximumCount) warnings can be accepted") }
  }

  package mutating func remove(_ id: String) throws(EngineError) {
    guard all.contains(where: { $0.id == id }) else { throw .invalid("no warning with this ID is accepted") }
    all.removeAll { $0.id == id }
  }
}

extension ActiveState {
  package var acceptedWarnings: StoredRecord<AcceptedWarnings> {
    StoredRecord(StorageView(rootNamespace.store, prefix: StoragePaths.acceptedWarnings), "warnings")
  }
}

extension Node {
  /// Whether an administrator has accepted the problem as a known warning. False if the acceptances cannot be read.
  package func hasAccepted(_ problem: ServerProblem) -> Bool {
    guard problem.kind.isAcceptable, let state, state.gate.enter() else { return false }
    defer { state.gate.leave() }
    return (try? state.acceptedWarnings.get())?.acceptance(of: problem, at: composition.clock.now()) != nil
  }
}
