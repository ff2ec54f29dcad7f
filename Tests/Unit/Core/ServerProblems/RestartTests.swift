import Primitives
import Testing

@testable import ServerProblems

struct RestartTests {
  private let start = Timestamp(seconds: 1_800_000_000)

  /// The ledger of a server that has restarted after it had the problem for 20 seconds.
  private func restarted(with problem: ServerProblem) -> ProblemLedger {
    var ledger = ProblemLedger()
    for time in [TimeSpan.zero, .seconds(20)] {
      _ = ledger.record(.complete([problem]), of: .volume, now: start + time, uptime: time)
    }
    var next = ProblemLedger()
    next.load(ledger.stored(ofCluster: false, uptime: .seconds(20)), ofCluster: false)
    return next
  }

  @Test(arguments: [ProblemKind.volumeFull, .volumeLow]) func aNewProblemKeepsItsBeginning(kind: ProblemKind) {
    let problem = ServerProblem(kind, "")
    var ledger = restarted(with: problem)
    #expect(ledger.problems().isEmpty)
    _ = ledger.record(.complete([problem]), of: .volume, now: start + .seconds(40), uptime: .zero)
    #expect(ledger.problems().map(\.since) == [start])
    #expect(ledger.dueMessages(delay: .minutes(1), uptime: .seconds(19)).isEmpty)
    #expect(ledger.dueMessages(delay: .minutes(1), uptime: .seconds(20)).count == 1)
  }

  @Test func theMomentBeforeUnsealingSendsNothing() {
    let sealed = ServerProblem(.sealed, "")
    var ledger = restarted(with: sealed)
    #expect(ledger.record(.complete([sealed]), of: .volume, now: start + .hours(9), uptime: .zero).isEmpty)
    #expect(ledger.dueMessages(delay: .minutes(1), uptime: .seconds(1)).isEmpty)
    #expect(ledger.record(.complete([]), of: .volume, now: start + .hours(9), uptime: .seconds(2)).isEmpty)
    #expect(ledger.stored(ofCluster: false, uptime: .seconds(2)).isEmpty)
  }
}
