import Primitives
import Testing

@Suite struct EmergencyCommandTests {
  let fixture = CommandFixture()

  private func read(
    _ accessor: String, _ time: String, path: String = "secret/data/app", type: String = "service", version: Int = 3,
    id: String = ""
  ) -> String {
    #"{"time":"\#(time)","type":"response","auth":{"accessor":"\#(accessor)","display_name":"eve","#
      + #""token_type":"\#(type)"},"#
      + #""request":{"id":"\#(id)","operation":"read","path":"\#(path)","remote_address":"192.0.2.1"},"#
      + #""response":{"data":{"metadata":{"version":\#(version)}}}}"# + "\n"
  }

  private func revoke(_ arguments: String...) -> Int32 {
    fixture.runAll(["emergency", "revoke", "-log=/log/audit.log"] + arguments)
  }

  private func data(_ key: String, _ version: Int, id: String = "r") -> String {
    #"{"request_id":"\#(id)","data":{"data":{"key":"\#(key)"},"metadata":{"version":\#(version)}}}"#
  }

  /// The responses until the report is complete. The version is from 2023-11-01.
  private func reporting(own: String = "own", comparesField: Bool = false) {
    fixture.onPreflight("secret/app")
      .on(
        "GET /v1/secret/metadata/app", 200,
        #"{"request_id":"r","data":{"current_version":3,"versions":{"3":{"created_time":"2023-11-01T00:00:00Z"}}}}"#
      )
    if comparesField { fixture.on("GET /v1/secret/data/app?version=3", 200, data("old", 3)) }
    findingTokens(own: own)
    fixture.files["/log/audit.log"] = Array(
      (read("h0", "2023-10-31T00:00:00Z") + read("h1", "2023-11-02T00:00:00Z") + read("h1", "2023-11-03T00:00:00Z")
        + read("h2", "2023-11-04T00:00:00Z") + read("", "2023-11-05T00:00:00Z", type: "batch")
        + read("h3", "2023-11-05T00:00:00Z", path: "secret/data/other")).utf8)
  }

  private func findingTokens(own: String = "own") {
    fixture.on(
      "GET /v1/sys/audit", 200,
      #"{"request_id":"r","data":{"file/":{"type":"file","options":{"file_path":"/log/audit.log"}}}}"#
    )
    .on("GET /v1/auth/token/lookup-self", 200, #"{"request_id":"r","data":{"accessor":"\#(own)"}}"#)
    .on(
      "PUT /v1/sys/audit-accessors/file", 200,
      #"{"request_id":"r","data":{"tokens":{"h1":{"accessor":"plain1","root":false}}}}"#
    )
    .on("GET /v1/sys/storage/raft/configuration", 404, #"{"errors":[]}"#)
  }

  /// Versions 1 and 3 have the same key, version 2 has another one.
  private func threeVersions() {
    fixture.onPreflight("secret/app")
      .on(
        "GET /v1/secret/metadata/app", 200,
        #"{"request_id":"r","data":{"current_version":3,"created_time":"2023-11-01T00:00:00Z","versions":{"#
          + #""1":{"created_time":"2023-11-01T00:00:00Z"},"2":{"created_time":"2023-11-02T00:00:00Z"},"#
          + #""3":{"created_time":"2023-11-03T00:00:00Z"}}}}"#)
    fixture.files["/log/audit.log"] = Array(
      (read("h0", "2023-10-31T00:00:00Z") + read("h1", "2023-11-01T12:00:00Z", version: 1)
        + read("h2", "2023-11-02T12:00:00Z", version: 2)
        + read("h3", "2023-11-04T00:00:00Z", id: "compared")).utf8)
  }

  @Test func coversAllVersionsWithTheSameValue() {
    threeVersions()
    fixture.on("GET /v1/secret/data/app?version=3", 200, data("old", 3, id: "compared"))
      .on("GET /v1/secret/data/app?version=1", 200, data("old", 1))
      .on("GET /v1/secret/data/app?version=2", 200, data("other", 2))
    findingTokens()
    fixture.on("PUT /v1/auth/token/revoke-accessor", 204)
      .on("PUT /v1/secret/rotation-journal/app", 404, #"{"errors":[]}"#)
      .on("GET /v1/secret/data/app", 200, data("old", 3))
      .on("GET /v1/secret/data/app", 200, data("old", 3))
      .on("PUT /v1/secret/data/app", 200, #"{"request_id":"r","data":{"version":4}}"#)
      .on("GET /v1/secret/data/app", 200, data("new", 4))
      .on("PUT /v1/secret/destroy/app", 204)
    fixture.programs["make"] = { _, _ in "new" }
    #expect(revoke("-field=key", "secret/app", "--", "make") == 0, "\(fixture.errors)")
    #expect(fixture.body(7) == #"{"hashes":["h1"]}"#)
    #expect(fixture.body(15) == #"{"versions":[1,3]}"#)
  }

  @Test func withoutAFieldItCoversAllVersions() {
    threeVersions()
    findingTokens()
    #expect(revoke("-dry-run", "secret/app") == 0, "\(fixture.errors)")
    #expect(fixture.output.contains("in versions 1, 2, 3, since 2023-11-01T00:00:00Z"))
    #expect(fixture.body(4) == #"{"hashes":["h3","h2","h1"]}"#)
  }

  @Test func theNameOfAReaderCannotHideOtherLines() {
    reporting()
    let entry = read("h1", "2023-11-02T00:00:00Z").replacing("eve", with: #"eve\u001b[2J\nann"#)
    fixture.files["/log/audit.log", default: []] = Array((read("h0", "2023-10-31T00:00:00Z") + entry).utf8)
    #expect(revoke("-dry-run", "secret/app") == 0, "\(fixture.errors)")
    #expect(fixture.output.contains("eve [2J ann"))
    #expect(!fixture.output.utf8.contains(0x1B))
  }

  @Test func namesVersionsThatItCannotCompare() {
    threeVersions()
    fixture.on("GET /v1/secret/data/app?version=3", 200, data("old", 3))
      .on(
        "GET /v1/secret/data/app?version=1", 404, #"{"request_id":"r","data":{"data":null,"metadata":{"version":1}}}"#
      )
      .on("GET /v1/secret/data/app?version=2", 200, data("old", 2))
    findingTokens()
    #expect(revoke("-dry-run", "-field=key", "secret/app") == 0, "\(fixture.errors)")
    #expect(fixture.output.contains("in versions 2, 3, since 2023-11-02T00:00:00Z"))
    #expect(fixture.errors.contains("because their data is deleted: 1. Without -field"))
  }

  @Test func anUnknownFieldChangesNothing() {
    threeVersions()
    fixture.on("GET /v1/secret/data/app?version=3", 200, data("old", 3))
    #expect(revoke("-field=kye", "secret/app", "--", "make") == 2)
    #expect(fixture.errors.contains("Version 3 has no field kye") && fixture.requests.count == 3)
  }

  @Test func aDryRunOnlyLists() {
    reporting()
    #expect(revoke("-dry-run", "secret/app", "--", "make") == 0, "\(fixture.errors)")
    let lines = fixture.output.split(separator: "\n")
    #expect(lines.count == 6, "\(fixture.output)")
    #expect(fixture.output.contains("batch: cannot be revoked"))
    #expect(fixture.output.contains("expired or revoked") && fixture.output.contains("will be revoked"))
    #expect(fixture.body(4) == #"{"hashes":["h2","h1"]}"#)
    #expect(fixture.requests.count == 9)
  }

  @Test func theOwnTokenIsKept() {
    reporting(own: "plain1")
    #expect(revoke("-dry-run", "secret/app") == 0, "\(fixture.errors)")
    #expect(fixture.output.contains("your own, will be kept") && !fixture.output.contains("will be revoked"))
  }

  @Test func aFailingCommandDoesNotHideTheRevocation() {
    reporting(comparesField: true)
    fixture.on("PUT /v1/auth/token/revoke-accessor", 204)
      .on("PUT /v1/secret/rotation-journal/app", 404, #"{"errors":[]}"#)
      .on("GET /v1/secret/data/app", 200, #"{"request_id":"r","data":{"data":{"key":"old"},"metadata":{"version":3}}}"#)
    #expect(revoke("-field=key", "secret/app", "--", "absent") == 1)
    #expect(fixture.output.contains("Revoked the token with the accessor plain1"))
    #expect(fixture.errors.contains("the secret was not changed") && !fixture.errors.contains("nothing was changed"))
  }

  @Test func namesTimesWithoutLogs() {
    reporting()
    fixture.files["/log/audit.log"] = Array(read("h1", "2023-11-02T00:00:00Z").utf8)
    #expect(revoke("-dry-run", "secret/app") == 2)
    #expect(fixture.errors.contains("there are no logs from 2023-11-01T00:00:00Z to 2023-11-02T00:00:00Z"))
  }

  @Test func replacesBeforeItDestroys() {
    reporting(comparesField: true)
    fixture.on("PUT /v1/auth/token/revoke-accessor", 204)
      .on("PUT /v1/secret/rotation-journal/app", 404, #"{"errors":[]}"#)
      .on("GET /v1/secret/data/app", 200, data("old", 3))
      .on("GET /v1/secret/data/app", 200, data("old", 3))
      .on("PUT /v1/secret/data/app", 200, #"{"request_id":"r","data":{"version":4}}"#)
      .on("GET /v1/secret/data/app", 200, data("new", 4))
      .on("PUT /v1/secret/destroy/app", 204)
    fixture.programs["make"] = { _, _ in "new" }
    #expect(revoke("-field=key", "secret/app", "--", "make") == 0, "\(fixture.errors)")
    #expect(fixture.body(7) == #"{"accessor":"plain1"}"#)
    #expect(fixture.body(13) == #"{"versions":[3]}"#)
  }

  @Test func namesAVersionThatSomebodyWroteInTheMeantime() {
    reporting(comparesField: true)
    fixture.on("PUT /v1/auth/token/revoke-accessor", 204)
      .on("PUT /v1/secret/rotation-journal/app", 404, #"{"errors":[]}"#)
      .on("GET /v1/secret/data/app", 200, data("old", 4))
      .on("GET /v1/secret/data/app", 200, data("old", 4))
      .on("PUT /v1/secret/data/app", 200, #"{"request_id":"r","data":{"version":5}}"#)
      .on("GET /v1/secret/data/app", 200, data("new", 5))
      .on("PUT /v1/secret/destroy/app", 204)
    fixture.programs["make"] = { _, _ in "new" }
    #expect(revoke("-field=key", "secret/app", "--", "make") == 0, "\(fixture.errors)")
    #expect(fixture.errors.contains("coffer kv destroy -versions=4 secret/app"))
  }

  @Test func theCodeComesFromStandardInput() {
    fixture.lines = ["ABCD-EFGH"]
    fixture.on("PUT /v1/sys/emergency-login", 200, #"{"request_id":"r","auth":{"client_token":"t","policies":["p"]}}"#)
    #expect(fixture.run("emergency", "login", "-field=token") == 0, "\(fixture.errors)")
    #expect(fixture.output == "t" && fixture.body(0) == #"{"code":"ABCD-EFGH"}"#)
    #expect(fixture.header("X-Vault-Token") == nil)
  }

  @Test func namesEachReaderWithABatchToken() {
    reporting()
    let line = read("", "2023-11-05T00:00:00Z", type: "batch")
    fixture.files["/log/audit.log", default: []] += line.replacing("eve", with: "mallory").utf8
    #expect(revoke("-dry-run", "secret/app") == 0, "\(fixture.errors)")
    #expect(fixture.output.contains("mallory"))
  }

  @Test func refusesAPathThatTheLogsWouldNotHave() {
    fixture.onPreflight("secret")
    #expect(revoke("-mount=secret", "a//pp") == 1)
    #expect(fixture.errors.contains("without empty segments"))
  }

  @Test func failsIfATokenStays() {
    reporting()
    fixture.on("PUT /v1/auth/token/revoke-accessor", 403, refusal("permission denied"))
    #expect(revoke("secret/app") == 2)
    #expect(fixture.errors.contains("could not be revoked"))
  }
}
