import JSONText
import Primitives
import Testing

@testable import EngineAPI

struct RoleHistoryTests {
  private func keepsFailing(after success: JSONObject, _ request: JSONObject, at seconds: [Int64] = [0, 20, 40]) -> Bool
  {
    var history = RoleHistory()
    history.noteSuccess(of: success)
    return seconds.map { history.noteFailure(of: request, now: Timestamp(seconds: $0)) }.contains { $0 != nil }
  }

  @Test func oneCommandWithItsRetriesIsNotEnough() {
    #expect(!keepsFailing(after: [:], [:], at: [0, 1, 4]))
    #expect(!keepsFailing(after: [:], [:], at: [0, 600]))
    #expect(keepsFailing(after: [:], [:], at: [0, 1, 10]))
  }

  @Test func onlyFieldsThatHaveWorkedCount() {
    #expect(keepsFailing(after: ["ttl": "1h", "namespace": "a"], ["namespace": "a", "ttl": "1h"]))
    #expect(!keepsFailing(after: ["ttl": "1h"], ["ttl": "1s"]))
    #expect(!keepsFailing(after: ["mfa_code": "1"], ["mfa_code": "1"]))
  }
}
