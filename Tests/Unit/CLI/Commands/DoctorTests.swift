import JSONText
import Testing

@testable import CommandFramework
@testable import Commands

/// Takes the place of `operator diagnose`, which belongs to another module.
private struct Diagnose: Command {
  let words = ["operator", "diagnose"]
  let synopsis = ""
  let sharedFlags: SharedFlags = [.format]
  let flags: [any AnyFlag] = [Flag<[String]>("config", "")]
  func run(_ call: Invocation) throws(CommandFailure) {
    call.print(
      #"{"children":[{"name":"storage","status":"ok","message":"can be used"},"#
        + #"{"name":"listener 1","status":"fail","message":"the address is taken","cause":"address_in_use"}]}"#)
    throw CommandFailure(status: 1)
  }
}

@Suite struct DoctorTests {
  let fixture = CommandFixture()

  private func run(_ words: String...) -> Int32 {
    fixture.runAll(["doctor"] + words, name: "coffer", additional: [DoctorCommand(), Diagnose()])
  }

  @Test func worksWithoutAServer() {
    fixture.files["/etc/coffer/coffer.hcl"] = []
    #expect(run() == 2)
    #expect(fixture.output.hasPrefix("[failure] listener 1: the address is taken\n"))
    #expect(fixture.output.contains("[failure] server: no server responds at http://127.0.0.1:8200\n"))
    #expect(fixture.output.hasSuffix("\nBegin with the first one.\n"))
  }

  @Test func aSealedServerComesFirst() {
    fixture.files["/etc/coffer/coffer.hcl"] = []
    fixture.on("GET /v1/sys/seal-status", 200, #"{"initialized":true,"sealed":true,"t":3}"#)
    #expect(run() == 2)
    // The server itself uses the address.
    #expect(
      fixture.output
        == "[failure] server: it is sealed [sealed]\n    → coffer operator unseal, with 3 keys\n"
    )
  }

  @Test(arguments: [
    (500, "", "[failure] cluster: it has no leader"),
    (500, "https://b:8200", "[failure] server: it refuses requests with status 500: refused"),
    (403, "", "[skipped] token: there is no valid token"),
  ])
  func tellsAnOutageFromAMissingToken(status: Int, leader: String, finding: String) {
    fixture.on("GET /v1/sys/seal-status", 200, #"{"initialized":true,"sealed":false}"#)
      .on("GET /v1/auth/token/lookup-self", status, #"{"errors":["refused"]}"#)
      .on("GET /v1/sys/leader", 200, #"{"ha_enabled":true,"is_self":false,"leader_address":"\#(leader)"}"#)
    #expect(run() == (status == 403 ? 0 : 2))
    #expect(fixture.output.hasPrefix(finding), "\(fixture.output)")
  }

  @Test(arguments: [
    (1, ["ok", "info"]), (3, ["warning", "info"]), (4, ["failure", "info"]), (6, ["skipped", "info"]),
  ])
  func anAuthorityThatWasNeverTidiedIsNoFailure(other: Int, results: [String]) throws {
    let status = try #require(HealthFinding.Status(rawValue: Int64(other)))
    let report = HealthReport(results: [
      ("tidy_last_run", [HealthFinding(.critical, "", "")]), ("too_many_certs", [HealthFinding(status, "", "")]),
    ])
    let findings = DoctorFinding.ofAuthority("pki", report)
    #expect(findings.map(\.severity.text) == results)
    #expect(findings.first?.message.hasSuffix(": too_many_certs") == (other == 3 || other == 4))
  }

  static let health =
    "GET /v1/sys/health?standbycode=200&haunhealthycode=200&sealedcode=200&uninitcode=200&removedcode=200"
    + "&stoppedcode=200"

  @Test func namesTheProblemsOfANodeThatServesNothing() {
    fixture.on("GET /v1/sys/seal-status", 500, #"{"errors":["internal error"]}"#)
      .on(Self.health, 200, #"{"problems":["damaged"]}"#)
    #expect(run() == 2)
    #expect(fixture.output.hasPrefix("[failure] damaged: the node has damaged data\n"), "\(fixture.output)")
  }

  @Test func prefersTheCausesOfTheList() {
    let problem =
      #"{"id":"audit_failing:b/","kind":"audit_failing","severity":"failure","cause":"no space","node":"n1"}"#
    onUnsealedServer().on("GET /v1/sys/problems", 200, #"{"request_id":"r","data":{"problems":[\#(problem)]}}"#)
      .on("GET /v1/sys/audit", 200, #"{"request_id":"r","data":{"a/":{},"b/":{}}}"#)
      .on(Self.health, 200, #"{"problems":["audit_failing"]}"#)
    #expect(run("-all") == 2)
    #expect(fixture.output.hasPrefix("[failure] audit: no space (on n1) [audit_failing:b/]\n"), "\(fixture.output)")
    #expect(!fixture.output.contains("loses entries") && !fixture.output.contains("[ok] audit"), "\(fixture.output)")
  }

  @Test(arguments: ["sys/problems", "sys/audit", "sys/policies/review", "sys/internal/ui/mounts"])
  func aCheckThatCannotRunIsAFailure(path: String) {
    onUnsealedServer().on("GET /v1/" + path, 500, #"{"errors":["no audit"]}"#)
    #expect(run() == 2)
    #expect(fixture.output.contains("the check could not read \(path): status 500: no audit"), "\(fixture.output)")
  }

  @Test(arguments: [("aabbbabbbbbb", true), ("aaa--bbbbbbb", false), ("aaaaaaaaaaaa", false)])
  func tellsSeveralLeadersFromAnElection(leaders: String, isSplit: Bool) {
    fixture.on("GET /v1/sys/seal-status", 200, #"{"initialized":true,"sealed":false,"storage_type":"raft"}"#)
      .onOthers(403, #"{"errors":["permission denied"]}"#)
    for leader in leaders {
      fixture.on("GET /v1/sys/leader", 200, #"{"leader_cluster_address":"\#(leader == "-" ? "" : String(leader))"}"#)
    }
    #expect(run() == (isSplit ? 2 : 0))
    #expect(fixture.output.contains("several leaders with separate data: a, b") == isSplit, "\(fixture.output)")
    #expect(fixture.requests.filter(\.closesConnection).count == leaders.count)
  }

  /// A server that refuses every request for which the test adds no response.
  private func onUnsealedServer() -> CommandFixture {
    fixture.on("GET /v1/sys/seal-status", 200, #"{"initialized":true,"sealed":false}"#)
      .on("GET /v1/auth/token/lookup-self", 200, #"{"request_id":"r","data":{"policies":["ops"]}}"#)
      .onOthers(403, #"{"errors":["permission denied"]}"#)
  }

  @Test(arguments: [("changed", "[info]", true), ("unenforceable", "[warning]", false)])
  func showsTheReviewOfPolicies(kind: String, mark: String, isHealthy: Bool) {
    let rule = #"{"policy":"dev","line":3,"path":"a/B","kind":"\#(kind)","text":"Why."}"#
    onUnsealedServer().on("GET /v1/sys/policies/review", 200, #"{"request_id":"r","data":{"findings":[\#(rule)]}}"#)
    #expect(run() == 0)
    #expect(fixture.output.contains("\(mark) policies: dev, line 3, a/B: Why.\n"), "\(fixture.output)")
    #expect(fixture.output.contains("No problem found") == isHealthy)
  }

  @Test(arguments: [403, 404])
  func skipsTheChecksOfRightsThatItCannotRead(status: Int) {
    onUnsealedServer().on("GET /v1/sys/policies/review", status, #"{"errors":[]}"#)
    #expect(run() == 0)
    #expect(fixture.output.contains("[skipped] policies: "))
  }

  @Test func checksARunningServer() {
    fixture.on(
      "GET /v1/sys/seal-status", 200,
      #"{"initialized":true,"sealed":false,"version":"1.21.0+coffer.0.0.9","storage_type":"raft","warnings":["w"]}"#
    )
    .on("GET /v1/auth/token/lookup-self", 200, #"{"request_id":"r","data":{"policies":["ops"]}}"#)
    .on("GET /v1/sys/namespaces?list=true", 404, #"{"errors":[]}"#)
    .onOthers(403, #"{"errors":["permission denied"]}"#)
    .on("GET /v1/sys/audit", 200, #"{"request_id":"r","data":{}}"#)
    .on(
      "GET /v1/sys/storage/raft/autopilot/state", 200,
      #"{"request_id":"r","data":{"servers":{"a":{"healthy":true},"b":{"healthy":false}}}}"#
    )
    .on("GET /v1/sys/storage/raft/snapshot-auto/config?list=true", 404, #"{"errors":[]}"#)
    .on("GET /v1/sys/internal/ui/mounts", 200, #"{"request_id":"r","data":{"auth":{},"secret":{}}}"#)
    #expect(run("-format=json") == 2, "\(fixture.errors)")
    for text in [
      "these nodes are sealed, silent or behind: b", "no audit device is enabled", "may not read sys/leases/count",
      "no regular snapshots", "restart the server",
    ] {
      #expect(fixture.output.contains(text), "\(text)")
    }
  }
}
