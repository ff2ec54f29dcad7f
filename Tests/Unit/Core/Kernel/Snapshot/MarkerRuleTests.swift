import Primitives
import Testing

@testable import Kernel

@Suite struct MarkerRuleTests {
  private struct Server {
    var rule: MarkerRule
    var own = LeaderMarker()

    init(restoredAt seconds: Int64 = 0, term: Int = 1, mayHaveOriginal: Bool = false) {
      rule = MarkerRule(mayHaveOriginal: mayHaveOriginal)
      own.restoreID = seconds == 0 ? "" : "\(seconds)"
      own.restoreTime = Timestamp(seconds: seconds)
      own.term = term
    }

    var yields: Bool { rule.yields(restoreTime: own.restoreTime) }

    mutating func renew(_ stored: inout LeaderMarker?, at seconds: Int64) {
      own.time = Timestamp(seconds: seconds)
      if rule.observe(stored, own: own) { stored = own }
    }
  }

  @Test(arguments: [false, true]) func bothSeeEachOtherAndOnlyTheRestoredOneYields(mayHaveOriginal: Bool) {
    var (original, copy) = (Server(), Server(restoredAt: 1000, mayHaveOriginal: mayHaveOriginal))
    var stored: LeaderMarker?
    for round in 0..<3 as Range<Int64> {
      original.renew(&stored, at: 1000 + 30 * round)
      copy.renew(&stored, at: 1001 + 30 * round)
      #expect(copy.yields == (mayHaveOriginal || round > 0) && !original.yields)
    }
    #expect(original.rule.rival != nil && copy.rule.rival != nil)
    for round in 3..<6 as Range<Int64> { original.renew(&stored, at: 1000 + 30 * round) }
    #expect(original.rule.rival == nil)
  }

  @Test(arguments: [10, 1000] as [Int64]) func anOriginalThatReturnsSeesALivingSuccessorAtOnce(silence: Int64) {
    var (original, copy) = (Server(), Server(restoredAt: 1000))
    var stored: LeaderMarker?
    copy.renew(&stored, at: 2000)
    original.renew(&stored, at: 2000 + silence)
    #expect((original.rule.rival != nil) == (silence < 90) && !original.yields)
  }

  @Test func aDeadPredecessorAndItsLastWriteAreNoRival() {
    var (original, copy) = (Server(), Server(restoredAt: 1000, mayHaveOriginal: true))
    var stored: LeaderMarker?
    original.renew(&stored, at: 990)
    copy.renew(&stored, at: 1000)
    original.renew(&stored, at: 1001)
    for round in 1...3 as ClosedRange<Int64> {
      copy.renew(&stored, at: 1000 + 30 * round)
      #expect(copy.rule.rival == nil)
    }
    #expect(!copy.yields)
  }

  @Test func aReplacedLeaderLeavesTheMarkerToItsSuccessor() {
    var (old, new) = (Server(term: 1), Server(term: 2))
    var stored: LeaderMarker?
    for round in 0..<4 as Range<Int64> {
      new.renew(&stored, at: 30 * round)
      old.renew(&stored, at: 30 * round + 1)
      #expect(stored?.term == 2 && new.rule.rival == nil && old.rule.rival == nil)
    }
    // As after a restore of volumes, whose terms are lower.
    old.renew(&stored, at: 200)
    #expect(stored?.term == 1)
  }

  @Test func snapshotsDoNotWaitForAMarkerThatCannotBeRead() {
    var copy = Server(restoredAt: 1000, mayHaveOriginal: true)
    #expect(copy.yields)
    copy.rule.noteFailure()
    #expect(!copy.yields)
  }
}
