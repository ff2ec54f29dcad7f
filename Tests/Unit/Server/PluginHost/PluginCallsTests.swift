import EngineAPI
import Primitives
import Testing

struct PluginCallsTests {
  private let now: Deadline = Deadline(nanoseconds: 0)

  @Test func aPauseAdmitsCallsOnlyWhileAnOperationRuns() throws {
    let calls = PluginCalls()
    let operation = try calls.beginOperation()
    #expect(!calls.pause(waitingUntil: now))
    #expect(throws: EngineError.self) { try calls.beginOperation() }
    let call = try #require(calls.beginCall())
    operation.end()
    #expect(calls.beginCall() == nil)
    #expect(!calls.pause(waitingUntil: now))
    call.end()
    call.end()
    #expect(calls.pause(waitingUntil: now))
  }

  @Test func workResumesAfterTheLastPause() {
    let calls = PluginCalls()
    for _ in 0..<2 { calls.pause(waitingUntil: now) }
    calls.resume()
    #expect(calls.beginCall() == nil)
    calls.resume()
    #expect(calls.beginCall() != nil)
  }

  @Test func aFormerLeaderBeginsNoOperation() {
    #expect(throws: EngineError.self) { try PluginCalls(isLeading: { false }).beginOperation() }
  }

  @Test func theLimitFollowsOnlyALongerDuration() {
    #expect([5, 300].map { PluginCalls(longestRequest: .seconds($0)).limit.seconds } == [90, 300])
  }
}
