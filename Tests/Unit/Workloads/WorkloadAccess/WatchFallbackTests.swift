import JSONText
import Primitives
import Testing
import WorkloadAccess

@Suite struct WatchFallbackTests {
  /// The seconds of the polls and of the warnings in five minutes without a watch.
  private func run(_ status: JSONObject, end: WatchRetry.End) -> (polls: [Int64], warnings: [Int64]) {
    var fallback = WatchFallback()
    fallback.down(after: end, at: Timestamp(seconds: 0))
    var result: (polls: [Int64], warnings: [Int64]) = ([], [])
    for second in Int64(0)..<300 where fallback.beginCheck(at: Timestamp(seconds: second)) {
      let action = fallback.checked(WatchFallback.Server(status: status), at: Timestamp(seconds: second))
      if action != .wait { result.polls.append(second) }
      if action == .warnAndPoll { result.warnings.append(second) }
    }
    return result
  }

  @Test(arguments: [("1.21.0+coffer.0.3.0", WatchRetry.End.forbidden), ("", .interrupted)])
  func cofferIsPolledEachMinuteWithOneWarning(version: String, end: WatchRetry.End) {
    let result = run(["sealed": false, "version": .string(version)], end: end)
    #expect(result.polls == [13, 63, 113, 163, 213, 263] && result.warnings == [13])
  }

  @Test(arguments: [("2.0.1", false), ("", false), ("1.21.0+coffer.0.3.0", true)])
  func otherServersAndSealedOnesAreNotPolled(version: String, isSealed: Bool) {
    #expect(run(["sealed": .bool(isSealed), "version": .string(version)], end: .declined).polls.isEmpty)
  }
}
