import Primitives
import Testing

@testable import ServerProblems

@Suite struct ProblemMessageTests {
  private func text(_ problems: [ServerProblem], variables: StringMap<String> = [:]) throws -> String {
    var ledger = ProblemLedger()
    let now = Timestamp(seconds: 1_800_000_000)
    let message = ProblemMessage(ledger.record(.complete(problems), of: .audit, now: now, uptime: .zero), format: .text)
    return try #require(message).text(
      node: "one", Installation(variables: variables, initializesItself: true), now: now)
  }

  @Test func aNameCannotForgeALineOrALink() throws {
    let name = "a\"\n[ended] https://evil.example/" + String(repeating: "x", count: 500)
    let text = try text([ServerProblem(.auditFailing, "private cause", of: name)])
    #expect(!text.contains("[ended]") && !text.contains("://") && !text.contains("private") && text.count < 500)
  }

  @Test func problemsOfOneKindShareAMessage() throws {
    let text = try text((0..<7).map { ServerProblem(.auditFailing, "", of: "\($0)") })
    #expect(text.hasPrefix(#"[failure] audit_failing "0", "1", "2", "3", "4" and 2 more on one: "#))
    #expect(text.contains("Since 2027-01-15 08:00 UTC."))
  }

  @Test func aPodAdvisesCommandsThatWorkFromOutside() throws {
    let pod: StringMap<String> = ["VAULT_K8S_POD_NAME": "coffer-0", "VAULT_K8S_NAMESPACE": "safe"]
    #expect(try text([ServerProblem(.stopped, "")], variables: pod).contains("kubectl -n safe logs coffer-0"))
  }
}
