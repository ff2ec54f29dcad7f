import Primitives
import Testing

@testable import Kernel

struct LoginRecordTests {
  @Test(arguments: [
    (#"invalid name "hunter""#, "hunter", #"invalid name "…""#),
    (#"invalid name "hunter2""#, " Hunter2\n", #"invalid name "…""#),
    ("no entry for s3cret-1 here", "s3cret-1", "no entry for … here"),
    (#"invalid name "a\"b""#, #"a"b"#, #"invalid name "…""#),
    ("invalid username or password", "password", "invalid username or password"),
    ("status 401", "1", "status 401"),
    ("2 errors occurred:\n\t* one\n\t* two\u{1B}[2J\n\n", "", "one; two [2J"),
  ])
  func reasonsDoNotQuoteTheRequest(message: String, value: String, expected: String) {
    #expect(RefusalText.reason(message, hiding: [value], masksWords: false) == expected)
  }

  @Test func theMessagesOfPluginsLoseWordsToo() {
    #expect(RefusalText.reason("user hunter not found", hiding: ["hunter"], masksWords: true) == "user … not found")
  }

  @Test func aValueThatIsCutOffStaysHidden() {
    let token = "eyJ" + String(repeating: "x1", count: 100_000)
    #expect(RefusalText.reason("bad token " + token, hiding: [token], masksWords: false) == "bad token …")
    let start = String(repeating: ".", count: 505)
    #expect(RefusalText.reason(start + token, hiding: [token], masksWords: false) == start + "…")
  }

  @Test func aFullTableOfLoginsBeginsAgainAndSaysSo() {
    let logins = LatestLogins(since: Timestamp(seconds: 0), capacity: 2)
    for (second, role) in ["a", "b", "A", "c"].enumerated() {
      #expect(logins.since == Timestamp(seconds: 0))
      let now = Timestamp(seconds: Int64(second))
      logins.change(role: role, mountAccessor: "m", now: now) {
        $0.login = LatestLogins.Success(time: now, remoteAddress: "", subject: "")
      }
    }
    #expect(logins.since == Timestamp(seconds: 3))
    #expect(logins.latest(ofRole: "a", mountAccessor: "m").login == nil)
    #expect(logins.latest(ofRole: "c", mountAccessor: "m").login?.time == logins.since)
  }
}
