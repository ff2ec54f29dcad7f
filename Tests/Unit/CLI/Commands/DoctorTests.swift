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
        == "[failure] server: it is sealed\n    → coffer operator unseal, with 3 keys\n\nBegin with the first one.\n")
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
    let text = #"{"tidy_last_run":[{"status_code":4}],"too_many_certs":[{"status_code":\#(other)}]}"#
    let findings = DoctorFinding.ofAuthority("pki", healthCheck: try JSONParser.parse(Array(text.utf8)).objectValue)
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
    #expect(fixture.output.hasPrefix("[failure] damaged: this node has damaged data\n"), "\(fixture.output)")
  }

  @Test func prefersTheCausesThatAutopilotKnows() {
    let problem = #"{"healthy":false,"problems":[{"kind":"volume_full","cause":"0 bytes are free"}]}"#
    fixture.on("GET /v1/sys/seal-status", 200, #"{"initialized":true,"sealed":false}"#)
      .on("GET /v1/auth/token/lookup-self", 200, #"{"request_id":"r","data":{"policies":["ops"]}}"#)
      .onOthers(403, #"{"errors":["permission denied"]}"#)
      .on("GET /v1/sys/storage/raft/autopilot/state", 200, #"{"request_id":"r","data":{"servers":{"n1":\#(problem)}}}"#)
      .on(Self.health, 200, #"{"problems":["volume_full"]}"#)
    #expect(run() == 2)
    #expect(fixture.output.hasPrefix("[failure] volume_full: n1 has a full data volume: 0 bytes are free\n"))
    #expect(!fixture.output.contains("this node") && !fixture.output.contains("remove-peer"), "\(fixture.output)")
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

  @Test func asksTheSchedulesForSnapshots() {
    let folder = "GET /v1/sys/storage/raft/snapshot-auto/"
    // A standby's status has no `last_snapshot`.
    fixture.on("GET /v1/sys/seal-status", 200, #"{"initialized":true,"sealed":false,"storage_type":"raft"}"#)
      .on("GET /v1/auth/token/lookup-self", 200, #"{"request_id":"r","data":{"policies":["ops"]}}"#)
      .onOthers(403, #"{"errors":["permission denied"]}"#)
      .on(folder + "config?list=true", 200, #"{"request_id":"r","data":{"keys":["disk","s3"]}}"#)
      .on(
        folder + "status/disk", 200,
        #"{"request_id":"r","data":{"last_snapshot_url":"file:///a","last_snapshot_end":"2023-09-01T00:00:00Z","#
          + #""last_snapshot_error":"not deleted"}}"#
      )
      .on(
        folder + "status/s3", 200,
        #"{"request_id":"r","data":{"consecutive_errors":1,"last_snapshot_error":"no bucket","last_snapshot_url":""}}"#)
    #expect(run() == 2)
    #expect(fixture.output.contains("[failure] snapshots: the schedule s3 fails: no bucket"), "\(fixture.output)")
    #expect(fixture.output.contains("[warning] snapshots: the schedule disk: not deleted"), "\(fixture.output)")
    #expect(fixture.output.contains("[failure] snapshots: the last good one is "), "\(fixture.output)")
  }

  /// A server that refuses every request for which the test adds no response.
  private func onUnsealedServer() -> CommandFixture {
    fixture.on("GET /v1/sys/seal-status", 200, #"{"initialized":true,"sealed":false}"#)
      .on("GET /v1/auth/token/lookup-self", 200, #"{"request_id":"r","data":{"policies":["ops"]}}"#)
      .onOthers(403, #"{"errors":["permission denied"]}"#)
  }

  @Test(arguments: [
    ("failing", 1, "[failure] audit: the device b/ cannot write its entries"),
    ("failing", 0, "[ok] audit: a/, b/"),
    ("seconds_until_full", 3600, "[failure] audit: the volume of the device b/ will be full within a day"),
    ("seconds_until_full", 100_000, "[ok] audit: a/, b/"),
  ])
  func looksAtEachAuditDevice(gauge: String, value: Int, finding: String) {
    onUnsealedServer().on("GET /v1/sys/audit", 200, #"{"request_id":"r","data":{"a/":{},"b/":{}}}"#)
      .on(
        "GET /v1/sys/metrics", 200,
        #"{"Gauges":[{"Name":"vault.audit.device.\#(gauge)","Value":\#(value),"Labels":{"device":"b/"}}]}"#)
    #expect(run("-all") == (finding.hasPrefix("[ok]") ? 0 : 2))
    #expect(fixture.output.contains(finding), "\(fixture.output)")
  }

  @Test(arguments: [
    (89, "No problem found"), (90, "[warning] leases: the quota ci has 90 of 100 leases\n"),
    (100, "[failure] leases: the quota ci has 100 of 100 leases, so it refuses new ones\n"),
  ])
  func reportsLeaseQuotasThatAreNearlyFull(count: Int, finding: String) {
    onUnsealedServer().on(
      "GET /v1/sys/quotas/lease-count?list=true", 200, #"{"request_id":"r","data":{"keys":["ci"]}}"#
    )
    .on("GET /v1/sys/quotas/lease-count/ci", 200, #"{"request_id":"r","data":{"counter":\#(count),"max_leases":100}}"#)
    #expect(run() == (count == 100 ? 2 : 0))
    #expect(fixture.output.contains(finding), "\(fixture.output)")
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
      .on("GET /v1/auth/token/inherited-entities", status, #"{"errors":[]}"#)
    #expect(run() == 0)
    #expect(fixture.output.contains("[skipped] policies: ") && fixture.output.contains("[skipped] tokens: "))
  }

  private func onTwoPagesOfOrphans() {
    let path = "GET /v1/auth/token/inherited-entities"
    fixture.on(path, 200, #"{"request_id":"r","data":{"tokens":[{"accessor":"one","doubt":"why"}],"next":"k"}}"#)
      .on(path + "?after=k", 200, #"{"request_id":"r","data":{"tokens":[{"accessor":"two","doubt":""}],"next":""}}"#)
  }

  @Test func listsOrphansWithTheEntityOfTheirMaker() {
    _ = onUnsealedServer()
    onTwoPagesOfOrphans()
    #expect(run() == 0)
    #expect(fixture.output.hasPrefix("[warning] tokens: orphans"), "\(fixture.output)")
    #expect(fixture.output.contains("(2): one, two\n    → coffer token detach-entity -dry-run"))
  }

  @Test(arguments: [([], ["two"]), (["-dry-run"], []), (["one"], ["one"])] as [([String], [String])])
  func detachesOnlyCertainOrNamedTokens(arguments: [String], sent: [String]) {
    if arguments != ["one"] { onTwoPagesOfOrphans() }
    fixture.on("POST /v1/auth/token/inherited-entities", 200, #"{"request_id":"r","data":{"changed":1}}"#)
    #expect(fixture.runAll(["token", "detach-entity"] + arguments, name: "coffer", additional: []) == 0)
    let writes = fixture.requests.indices.filter { fixture.requests[$0].method == "POST" }
    #expect(writes.map { fixture.body($0) } == sent.map { #"{"accessors":["\#($0)"]}"# })
  }

  @Test func checksARunningServer() {
    fixture.on(
      "GET /v1/sys/seal-status", 200,
      #"{"initialized":true,"sealed":false,"version":"1.21.0+coffer.0.0.9","storage_type":"raft","warnings":["w"]}"#
    )
    .on("GET /v1/auth/token/lookup-self", 200, #"{"request_id":"r","data":{"policies":["ops"]}}"#)
    .on("GET /v1/sys/namespaces?list=true", 404, #"{"errors":[]}"#)
    .on("GET /v1/sys/audit", 200, #"{"request_id":"r","data":{}}"#)
    .on(
      "GET /v1/sys/storage/raft/autopilot/state", 200,
      #"{"request_id":"r","data":{"servers":{"a":{"healthy":true},"b":{"healthy":false}}}}"#
    )
    .on("GET /v1/sys/leases/count?type=irrevocable", 403, #"{"errors":["permission denied"]}"#)
    .on("GET /v1/sys/quotas/lease-count?list=true", 404, #"{"errors":[]}"#)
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
